package io.countersign.coordinator.http.internal;

import akka.util.ByteString;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.net.UnknownHostException;
import java.util.Optional;
import org.bouncycastle.util.IPAddress;

/**
 * The header of the PROXY protocol, version 1 or 2, in which a proxy names its client.
 *
 * @param length in bytes; 0 if the connection has no header
 * @param client empty if the proxy names none, as in a health check
 */
record ProxyHeader(int length, Optional<InetAddress> client) {
  static final ProxyHeader NONE = new ProxyHeader(0, Optional.empty());

  private static final ByteString TEXT = ByteString.fromString("PROXY ");
  private static final ByteString BINARY = ByteString.fromString("\r\n\r\n\0\r\nQUIT\n");
  private static final int MOST_TEXT = 107;
  private static final int MOST_BINARY = 4096;
  private static final int FIXED = 16;
  private static final byte LOCAL = 0x20;
  private static final byte PROXY = 0x21;
  private static final byte TCP4 = 0x11;
  private static final byte TCP6 = 0x21;

  /** Parses the first bytes of a connection. Returns empty if it needs more. */
  static Optional<ProxyHeader> parse(ByteString bytes)
      throws ProtocolException, UnknownHostException {
    if (mayBegin(bytes, TEXT)) {
      return text(bytes);
    }
    return mayBegin(bytes, BINARY) ? binary(bytes) : Optional.of(NONE);
  }

  private static boolean mayBegin(ByteString bytes, ByteString signature) {
    return bytes.take(signature.size()).equals(signature.take(bytes.size()));
  }

  private static Optional<ProxyHeader> text(ByteString bytes)
      throws ProtocolException, UnknownHostException {
    String text = bytes.take(MOST_TEXT).decodeString("ISO-8859-1");
    int end = text.indexOf("\r\n");
    if (end < 0) {
      require(text.length() < MOST_TEXT);
      return Optional.empty();
    }
    String[] words = text.substring(0, end).split(" ", -1);
    if (words[1].equals("UNKNOWN")) {
      return Optional.of(new ProxyHeader(end + 2, Optional.empty()));
    }
    require(words.length == 6 && words[1].matches("TCP[46]") && IPAddress.isValid(words[2]));
    return Optional.of(new ProxyHeader(end + 2, Optional.of(InetAddress.getByName(words[2]))));
  }

  private static Optional<ProxyHeader> binary(ByteString bytes)
      throws ProtocolException, UnknownHostException {
    if (bytes.size() < FIXED) {
      return Optional.empty();
    }
    var fields = bytes.slice(BINARY.size(), FIXED).toByteBuffer();
    byte command = fields.get();
    byte family = fields.get();
    int length = FIXED + Short.toUnsignedInt(fields.getShort());
    require((command == LOCAL || command == PROXY) && length <= MOST_BINARY);
    if (bytes.size() < length) {
      return Optional.empty();
    }
    if (command == LOCAL || (family != TCP4 && family != TCP6)) {
      return Optional.of(new ProxyHeader(length, Optional.empty()));
    }
    int size = family == TCP4 ? 4 : 16;
    require(length >= FIXED + 2 * (size + Short.BYTES));
    InetAddress client = InetAddress.getByAddress(bytes.slice(FIXED, FIXED + size).toArray());
    return Optional.of(new ProxyHeader(length, Optional.of(client)));
  }

  private static void require(boolean valid) throws ProtocolException {
    if (!valid) {
      throw new ProtocolException("the PROXY header is malformed");
    }
  }
}
