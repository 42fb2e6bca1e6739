package io.countersign.protocol.internal.net;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Chooses the address at which this machine reaches a host. Java and Akka take a name's IPv4
 * address even where no route leads to it. Methods may block. Thread-safe.
 */
public final class HostRoutes {
  /** The shared instance, which uses the real network and clock. */
  public static final HostRoutes SYSTEM = new HostRoutes(new Network(), System::nanoTime);

  static final Duration RECHECK = Duration.ofMinutes(5);

  /**
   * The time after which a failed hairpin probe is repeated if another machine may share the public
   * address. It is short, because the failure may have been an outage.
   */
  static final Duration RECHECK_SHARED = Duration.ofSeconds(10);

  private final Network network;
  private final LongSupplier nanos;
  private final Map<String, Supplier<List<Integer>>> ownPorts = new ConcurrentHashMap<>();
  private final Map<InetAddress, Hairpin> hairpins = new ConcurrentHashMap<>();

  /**
   * A cached probe result. {@code works} is true if NAT routes this machine's connections to its
   * own public address back to it. {@code until} is the expiry, in nanoseconds.
   */
  private record Hairpin(boolean works, long until) {}

  public HostRoutes(Network network, LongSupplier nanos) {
    this.network = network;
    this.nanos = nanos;
  }

  /**
   * Declares a host by which others know this machine. It leads to the loopback address once one of
   * its TCP ports is seen to answer only there. The name alone proves nothing, because several
   * machines may share one public address.
   */
  public void own(String host, Supplier<List<Integer>> ports) {
    ownPorts.put(host, ports);
  }

  /** Returns the host's first address that has a route, or else its first. */
  public InetAddress to(String host) throws UnknownHostException {
    return choose(host, network.addresses(host));
  }

  /** Returns a socket address, which is unresolved if the host is unknown. */
  public InetSocketAddress to(String host, int port) {
    try {
      return new InetSocketAddress(to(host), port);
    } catch (UnknownHostException e) {
      return InetSocketAddress.createUnresolved(host, port);
    }
  }

  /**
   * Returns the host's address to use from a socket that is bound to {@code bound}. Prefers the
   * socket's IP version, unless the socket has bound a wildcard.
   */
  public InetAddress between(String bound, String host) throws UnknownHostException {
    List<InetAddress> all = network.addresses(host);
    if (all.size() == 1) {
      return choose(host, all);
    }
    InetAddress local = network.addresses(bound).get(0);
    List<InetAddress> alike =
        all.stream().filter(one -> one.getClass() == local.getClass()).toList();
    return choose(host, local.isAnyLocalAddress() || alike.isEmpty() ? all : alike);
  }

  private InetAddress choose(String host, List<InetAddress> all) {
    InetAddress chosen =
        all.size() == 1
            ? all.get(0)
            : all.stream()
                .filter(one -> network.sourceFor(one).isPresent())
                .findFirst()
                .orElse(all.get(0));
    Supplier<List<Integer>> ports = ownPorts.get(host);
    return ports != null && !network.isLocal(chosen) && lacksHairpin(chosen, ports)
        ? InetAddress.getLoopbackAddress()
        : chosen;
  }

  private boolean lacksHairpin(InetAddress outside, Supplier<List<Integer>> ports) {
    long now = nanos.getAsLong();
    Hairpin known = hairpins.get(outside);
    if (known == null || now - known.until() >= 0) {
      List<Integer> all = ports.get();
      List<Integer> here =
          all.stream()
              .filter(port -> network.accepts(InetAddress.getLoopbackAddress(), port))
              .toList();
      if (!here.isEmpty()) {
        boolean works = network.accepts(outside, here.get(0));
        known =
            new Hairpin(
                works, now + (works || here.equals(all) ? RECHECK : RECHECK_SHARED).toNanos());
        hairpins.put(outside, known);
      }
    }
    return known != null && !known.works();
  }

  /** Returns an address as the host of a URL. */
  public static String literal(InetAddress address) {
    return address instanceof Inet6Address
        ? "[" + address.getHostAddress() + "]"
        : address.getHostAddress();
  }
}
