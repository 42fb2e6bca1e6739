package io.countersign.deploy.cluster.internal;

import akka.actor.ActorSystem;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.bouncycastle.util.IPAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes outbound connections whose host name now has other addresses, so that Artery connects to
 * the new host. A host that vanished resets no connection, and TCP gives up only after about 15
 * minutes. Thread-safe.
 */
public final class MovedHosts {
  private static final Logger LOG = LoggerFactory.getLogger(MovedHosts.class);
  private static final String BLOCKING = "akka.actor.default-blocking-io-dispatcher";

  private final Resolver resolver;
  private final Duration interval;

  /** A host name resolver, which may block. */
  @FunctionalInterface
  public interface Resolver {
    InetAddress[] addresses(String host) throws UnknownHostException;
  }

  public MovedHosts(Resolver resolver, Duration interval) {
    this.resolver = resolver;
    this.interval = interval;
  }

  /** Uses the system's resolver, whose answers Java caches for 30 seconds. */
  public static MovedHosts bySystemResolver() {
    return new MovedHosts(InetAddress::getAllByName, Duration.ofSeconds(5));
  }

  /** Watches the connection for which Akka is creating a client engine, until it ends. */
  public void watch(String host) {
    if (!host.startsWith("[") && !IPAddress.isValid(host)) {
      TlsConnection.current().ifPresent(one -> schedule(Duration.ZERO, one, host, List.of()));
    }
  }

  private void schedule(
      Duration delay, TlsConnection connection, String host, List<InetAddress> first) {
    ActorSystem system = connection.system();
    var unused =
        system
            .scheduler()
            .scheduleOnce(
                delay, () -> check(connection, host, first), system.dispatchers().lookup(BLOCKING));
  }

  /**
   * @param first the addresses that the name first had, or none before the resolver has answered
   */
  private void check(TlsConnection connection, String host, List<InetAddress> first) {
    List<InetAddress> now = resolve(host);
    if (connection.isClosed()) {
      return;
    }
    if (first.isEmpty()) {
      schedule(interval, connection, host, now);
    } else if (now.isEmpty() || !Collections.disjoint(first, now)) {
      schedule(interval, connection, host, first);
    } else {
      LOG.info("{} is now at {}: connecting there", host, now.get(0).getHostAddress());
      connection.abort(host + " has another address now");
    }
  }

  /** Returns no address if the resolver fails, which must not cost a working connection. */
  private List<InetAddress> resolve(String host) {
    try {
      return List.of(resolver.addresses(host));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }
}
