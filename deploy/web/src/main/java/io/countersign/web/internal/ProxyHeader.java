package io.countersign.web.internal;

import io.countersign.protocol.internal.x509.IpAddresses;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A header of HAProxy's PROXY protocol, version 1 or 2. Jetty's reader is not used, because it lets
 * the header be absent and looks up host names in it.
 *
 * @param client empty if the proxy names no IP address, as in a health check
 */
record ProxyHeader(Optional<InetAddress> client) {
  private static final int MAX_BYTES = 4096;

  private static final String V1_START = "PROXY ";
  private static final int V1_MAX_BYTES = 107;
  private static final Pattern V1 =
      Pattern.compile("PROXY (?:UNKNOWN.*|TCP([46]) (\\S+) (\\S+) (\\d{1,5}) (\\d{1,5}))");

  private static final String V2_START = "\r\n\r\n\0\r\nQUIT\n";
  private static final int V2_FIXED_BYTES = 16;
  private static final int V2_LOCAL = 0x20;
  private static final int V2_PROXY = 0x21;
  private static final int V2_INET = 1;
  private static final int V2_INET6 = 2;
  private static final int V2_UNIX = 3;
  private static final int V2_DATAGRAM = 2;
  private static final int V2_PORTS_BYTES = 4;

  /**
   * Takes the header from the start of the bytes. Returns empty, and takes nothing, if it has not
   * all arrived.
   *
   * @throws ProtocolException if the bytes begin with anything else
   */
  static Optional<ProxyHeader> take(ByteBuffer bytes) throws IOException {
    String start =
        StandardCharsets.ISO_8859_1
            .decode(bytes.slice(bytes.position(), Math.min(bytes.remaining(), V1_MAX_BYTES)))
            .toString();
    if (start.startsWith(V1_START)) {
      return version1(start, bytes);
    }
    if (start.startsWith(V2_START)) {
      return version2(bytes);
    }
    if (V1_START.startsWith(start) || V2_START.startsWith(start)) {
      return Optional.empty();
    }
    throw new ProtocolException("no PROXY header");
  }

  private static Optional<ProxyHeader> version1(String start, ByteBuffer bytes) throws IOException {
    int end = start.indexOf("\r\n");
    if (end < 0) {
      require(start.length() < V1_MAX_BYTES);
      return Optional.empty();
    }
    Matcher line = V1.matcher(start.substring(0, end));
    require(line.matches());
    bytes.position(bytes.position() + end + 2);
    if (line.group(1) == null) {
      return Optional.of(new ProxyHeader(Optional.empty()));
    }
    int length = line.group(1).equals("4") ? 4 : 16;
    Optional<Octets> source = IpAddresses.parse(line.group(2)).filter(a -> a.length() == length);
    require(
        source.isPresent()
            && IpAddresses.parse(line.group(3)).filter(a -> a.length() == length).isPresent()
            && Integer.parseInt(line.group(4)) <= Character.MAX_VALUE
            && Integer.parseInt(line.group(5)) <= Character.MAX_VALUE);
    return naming(source.orElseThrow().toByteArray());
  }

  private static Optional<ProxyHeader> version2(ByteBuffer bytes) throws IOException {
    if (bytes.remaining() < V2_FIXED_BYTES) {
      return Optional.empty();
    }
    ByteBuffer header = bytes.slice().position(V2_START.length());
    int command = header.get();
    int protocol = Byte.toUnsignedInt(header.get());
    int length = header.getChar();
    require((command == V2_LOCAL || command == V2_PROXY) && V2_FIXED_BYTES + length <= MAX_BYTES);
    if (header.remaining() < length) {
      return Optional.empty();
    }
    bytes.position(bytes.position() + V2_FIXED_BYTES + length);
    int family = protocol >> 4;
    require(command == V2_LOCAL || (family <= V2_UNIX && (protocol & 0xf) <= V2_DATAGRAM));
    if (command == V2_LOCAL || (family != V2_INET && family != V2_INET6)) {
      return Optional.of(new ProxyHeader(Optional.empty()));
    }
    byte[] source = new byte[family == V2_INET ? 4 : 16];
    require(length >= 2 * source.length + V2_PORTS_BYTES);
    header.get(source);
    return naming(source);
  }

  private static Optional<ProxyHeader> naming(byte[] address) throws IOException {
    return Optional.of(new ProxyHeader(Optional.of(InetAddress.getByAddress(address))));
  }

  private static void require(boolean wellFormed) throws ProtocolException {
    if (!wellFormed) {
      throw new ProtocolException("a malformed PROXY header");
    }
  }
}
