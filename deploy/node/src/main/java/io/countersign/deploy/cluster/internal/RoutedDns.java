package io.countersign.deploy.cluster.internal;

import akka.actor.AbstractActor;
import akka.io.Dns;
import akka.io.SimpleDnsManager;
import akka.io.dns.AAAARecord;
import akka.io.dns.ARecord;
import akka.io.dns.CachePolicy;
import akka.io.dns.DnsProtocol;
import akka.io.dns.ResourceRecord;
import com.typesafe.config.Config;
import io.countersign.protocol.internal.net.HostRoutes;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Gives Akka's TCP connections the address that {@link HostRoutes} chooses. Only Java caches names.
 */
@SuppressWarnings("deprecation") // Artery has no other way to choose an address.
public final class RoutedDns implements akka.io.DnsProvider {
  @Override
  public Class<Resolver> actorClass() {
    return Resolver.class;
  }

  @Override
  public Class<SimpleDnsManager> managerClass() {
    return SimpleDnsManager.class;
  }

  /** Akka runs it on the dispatcher for blocking calls. */
  public static final class Resolver extends AbstractActor {
    public Resolver(Dns unusedCache, Config unusedSettings) {}

    @Override
    public Receive createReceive() {
      return receiveBuilder().match(DnsProtocol.Resolve.class, this::answer).build();
    }

    private void answer(DnsProtocol.Resolve question) {
      var records = CollectionConverters.asScala(records(question.name())).toList();
      getSender()
          .tell(new DnsProtocol.Resolved(question.name(), records, records.take(0)), getSelf());
    }

    private static List<ResourceRecord> records(String name) {
      CachePolicy.Ttl ttl = CachePolicy.Ttl$.MODULE$.fromPositive(Duration.ofSeconds(1));
      try {
        InetAddress address = HostRoutes.SYSTEM.to(name);
        return List.of(
            address instanceof Inet6Address six
                ? new AAAARecord(name, ttl, six)
                : new ARecord(name, ttl, address));
      } catch (UnknownHostException e) {
        return List.of();
      }
    }
  }
}
