package io.countersign.web.internal;

import java.net.InetAddress;
import java.util.HexFormat;
import java.util.Set;

/**
 * The network that a connection comes from. Rate and connection limits count per origin.
 *
 * @param network an IPv4 address or an IPv6 prefix
 * @param proxied true if the connection came through a proxy
 */
public record Origin(String network, boolean proxied) {
  private static final Set<String> LOCALHOST = Set.of("127.0.0.1", "0:0:0:0:0:0:0:1");

  /** Groups IPv6 addresses by 56 bits, because one subscriber commonly has such a prefix. */
  public static Origin of(InetAddress address, boolean proxied) {
    byte[] bytes = address.getAddress();
    if (bytes.length == 4 || address.isLoopbackAddress()) {
      return new Origin(address.getHostAddress(), proxied);
    }
    String prefix = HexFormat.of().formatHex(bytes, 0, 7) + "00";
    return new Origin(prefix.replaceAll("....", "$0:") + ":/56", proxied);
  }

  boolean isLocalhost() {
    return !proxied && LOCALHOST.contains(network);
  }
}
