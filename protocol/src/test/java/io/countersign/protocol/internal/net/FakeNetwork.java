package io.countersign.protocol.internal.net;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A machine that opens no socket, and has routes for the IP versions of its own addresses. */
public final class FakeNetwork extends Network {
  /** The ports that accept connections, as {@code ADDRESS:PORT}. */
  public final Set<String> open = new HashSet<>();

  private final List<InetAddress> own;
  private final Map<String, List<InetAddress>> names = new HashMap<>();

  public FakeNetwork(String... own) {
    this.own = Stream.of(own).map(FakeNetwork::ip).toList();
  }

  public static InetAddress ip(String literal) {
    return new InetSocketAddress(literal, 0).getAddress();
  }

  public FakeNetwork name(String name, String... addresses) {
    names.put(name, Stream.of(addresses).map(FakeNetwork::ip).toList());
    return this;
  }

  @Override
  public List<InetAddress> addresses(String host) throws UnknownHostException {
    return Character.isDigit(host.charAt(0))
        ? List.of(ip(host))
        : Optional.ofNullable(names.get(host)).orElseThrow(() -> new UnknownHostException(host));
  }

  @Override
  public boolean isLocal(InetAddress address) {
    return address.isLoopbackAddress() || own.contains(address);
  }

  @Override
  public Optional<InetAddress> sourceFor(InetAddress address) {
    return own.stream().filter(one -> one.getClass() == address.getClass()).findFirst();
  }

  @Override
  public boolean accepts(InetAddress address, int port) {
    return open.contains(HostRoutes.literal(address) + ":" + port);
  }
}
