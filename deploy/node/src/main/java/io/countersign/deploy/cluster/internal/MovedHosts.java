package io.countersign.deploy.cluster.internal;

import akka.actor.ActorSystem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes outbound connections to a host that vanished and whose name has moved, so that Artery
 * connects to the new host. A host that vanished resets no connection, and TCP gives up only after
 * about 15 minutes.
 *
 * <p>A connection stays while one of its name's first addresses accepts connections. So neither a
 * rotating nor a forged DNS answer cuts a working link. Thread-safe.
 */
public final class MovedHosts {
  private static final Logger LOG = LoggerFactory.getLogger(MovedHosts.class);
  private static final String BLOCKING = "akka.actor.default-blocking-io-dispatcher";
  private static final int CONNECT_MILLIS = 5000;

  /** An IPv4 or IPv6 address, which cannot move. */
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

  /** Each probe costs the peer a connection, so they are rarer than lookups. */
  private static final int INTERVALS_PER_PROBE = 6;

  private final Network network;
  private final Duration interval;

  /** The lookups and probes, which may block. */
  public interface Network {
    /** Returns no address if the resolver fails. */
    List<InetAddress> resolve(String host);

    boolean accepts(InetAddress address, int port);
  }

  private record Link(TlsConnection connection, String host, int port) {}

  public MovedHosts(Network network, Duration interval) {
    this.network = network;
    this.interval = interval;
  }

  /** Uses the system's resolver, whose answers Java caches for 30 seconds. */
  public static MovedHosts bySystemResolver() {
    return new MovedHosts(new SystemNetwork(), Duration.ofSeconds(5));
  }

  /** Watches the connection for which Akka is creating a client engine, until it ends. */
  public void watch(String host, int port) {
    if (!ADDRESS.matcher(host).matches()) {
      TlsConnection.current()
          .ifPresent(one -> schedule(Duration.ZERO, new Link(one, host, port), List.of()));
    }
  }

  private void schedule(Duration delay, Link link, List<InetAddress> first) {
    ActorSystem system = link.connection().system();
    if (!link.connection().isClosed()) {
      var unused =
          system
              .scheduler()
              .scheduleOnce(delay, () -> check(link, first), system.dispatchers().lookup(BLOCKING));
    }
  }

  /**
   * @param first the addresses that the name first had, or none before the resolver has answered
   */
  private void check(Link link, List<InetAddress> first) {
    if (link.connection().isClosed()) {
      return;
    }
    List<InetAddress> now = network.resolve(link.host());
    if (first.isEmpty()) {
      schedule(interval, link, now);
    } else if (now.isEmpty() || !Collections.disjoint(first, now)) {
      schedule(interval, link, first);
    } else if (first.stream().anyMatch(address -> network.accepts(address, link.port()))) {
      schedule(interval.multipliedBy(INTERVALS_PER_PROBE), link, first);
    } else {
      LOG.info("{} is now at {}: connecting there", link.host(), now.get(0).getHostAddress());
      link.connection().abort(link.host() + " has another address now");
    }
  }

  private static final class SystemNetwork implements Network {
    @Override
    public List<InetAddress> resolve(String host) {
      try {
        return List.of(InetAddress.getAllByName(host));
      } catch (UnknownHostException e) {
        return List.of();
      }
    }

    @Override
    public boolean accepts(InetAddress address, int port) {
      try (Socket probe = new Socket()) {
        probe.connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
        return true;
      } catch (IOException e) {
        return false;
      }
    }
  }
}
