package io.countersign.protocol.internal.ssh;

import static io.countersign.protocol.internal.ssh.SshEncoding.ascii;
import static io.countersign.protocol.internal.ssh.SshEncoding.string;
import static io.countersign.protocol.internal.ssh.SshEncoding.strings;
import static io.countersign.protocol.internal.ssh.SshEncoding.text;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The signed part of an OpenSSH certificate (PROTOCOL.certkeys). Whatever is malformed, or could be
 * read in two ways, is an {@link IllegalArgumentException}.
 *
 * @param key the subject's encoded public key
 * @param serial unsigned, as are the two times, which are in seconds since 1970
 * @param options the critical options; a flag has an empty value, also among the extensions
 * @param authority the CA's encoded public key
 */
public record SshCertificate(
    Octets nonce,
    Octets key,
    long serial,
    boolean host,
    String id,
    List<String> principals,
    long validAfter,
    long validBefore,
    Map<String, String> options,
    Map<String, String> extensions,
    Octets authority) {
  private static final String DOMAIN = "@openssh.com";
  private static final String SUFFIX = "-cert-v01" + DOMAIN;
  private static final int MAX_PRINCIPALS = 256;
  private static final int MAX_BYTES = 64 * 1024;
  private static final int LONGEST_TYPE = 100;

  /**
   * @param fields the number of strings after the type
   * @param strength the size of an RSA key that is as strong
   */
  private record Shape(int fields, int strength) {}

  private static final Map<String, Shape> KEYS =
      Map.of(
          SshEncoding.RSA,
          new Shape(2, 0),
          SshEncoding.ED25519,
          new Shape(1, 3072),
          "ecdsa-sha2-nistp256",
          new Shape(2, 3072),
          "ecdsa-sha2-nistp384",
          new Shape(2, 7680),
          "ecdsa-sha2-nistp521",
          new Shape(2, 15360),
          "sk-ssh-ed25519" + DOMAIN,
          new Shape(2, 3072),
          "sk-ecdsa-sha2-nistp256" + DOMAIN,
          new Shape(3, 3072));

  public SshCertificate {
    principals = List.copyOf(principals);
    options = Collections.unmodifiableMap(new TreeMap<>(options));
    extensions = Collections.unmodifiableMap(new TreeMap<>(extensions));
    require(
        !principals.isEmpty() && principals.size() <= MAX_PRINCIPALS,
        "an SSH certificate needs 1 to 256 principals; without any, it would be valid for everybody");
    require(
        principals.stream().allMatch(name -> name.matches("(?s)(?!\\s)[^,]+(?<!\\s)")),
        "a principal is empty, has a comma, or has a space at one end");
    require(serial != 0, "the serial number 0 could not be revoked");
    require(Long.compareUnsigned(validAfter, validBefore) < 0, "it ends before it begins");
    require(
        Stream.of(
                List.of(id),
                principals,
                options.keySet(),
                options.values(),
                extensions.keySet(),
                extensions.values())
            .flatMap(Collection::stream)
            .flatMapToInt(String::chars)
            .noneMatch(Character::isISOControl),
        "a name or option has a control character");
  }

  /** Returns true if the bytes begin like a certificate of any type of key. */
  public static boolean resembles(byte[] content) {
    int length = content.length < Integer.BYTES ? 0 : ByteBuffer.wrap(content).getInt();
    return length > 0
        && length <= Math.min(LONGEST_TYPE, content.length - Integer.BYTES)
        && text(ByteBuffer.wrap(content)).contains("-cert");
  }

  /** Reads exactly what {@link #encode} writes. */
  public static SshCertificate parse(byte[] content) {
    SshCertificate certificate = read(ByteBuffer.wrap(content));
    require(
        Arrays.equals(certificate.encode(), content), "the certificate is not canonically encoded");
    return certificate;
  }

  /** Reads up to the signature. */
  public static SshCertificate read(ByteBuffer in) {
    require(in.remaining() <= MAX_BYTES, "an SSH certificate has at most 64 KiB");
    try {
      String keyType = keyTypeOf(text(in));
      Octets nonce = Octets.of(string(in));
      byte[][] key = new byte[1 + fieldsOf(keyType)][];
      Arrays.setAll(key, field -> field == 0 ? ascii(keyType) : string(in));
      long serial = in.getLong();
      boolean host = in.getInt() == 2;
      String id = text(in);
      List<String> principals = new ArrayList<>();
      for (ByteBuffer list = ByteBuffer.wrap(string(in)); list.hasRemaining(); ) {
        principals.add(text(list));
      }
      long after = in.getLong();
      long before = in.getLong();
      Map<String, String> options = pairs(string(in));
      Map<String, String> extensions = pairs(string(in));
      byte[] unusedReserved = string(in);
      return new SshCertificate(
          nonce,
          Octets.of(strings(key)),
          serial,
          host,
          id,
          principals,
          after,
          before,
          options,
          extensions,
          Octets.of(string(in)));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("the SSH key or certificate is damaged or cut", e);
    }
  }

  /** Returns the type of the key in a certificate of this type. */
  public static String keyTypeOf(String type) {
    require(type.endsWith(SUFFIX), "it is a key, and no certificate");
    return type.replace(SUFFIX, type.startsWith("sk-") ? DOMAIN : "");
  }

  /** Returns the number of strings that a key has after its type. */
  public static int fieldsOf(String keyType) {
    return shape(keyType).fields();
  }

  private static Map<String, String> pairs(byte[] encoded) {
    Map<String, String> pairs = new TreeMap<>();
    for (ByteBuffer in = ByteBuffer.wrap(encoded); in.hasRemaining(); ) {
      String name = text(in);
      byte[] value = string(in);
      pairs.put(name, value.length == 0 ? "" : text(ByteBuffer.wrap(value)));
    }
    return pairs;
  }

  public byte[] encode() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(strings(ascii(keyType().replace(DOMAIN, "") + SUFFIX), nonce.toByteArray()));
    out.writeBytes(
        Arrays.copyOfRange(key.toByteArray(), Integer.BYTES + keyType().length(), key.length()));
    out.writeBytes(
        ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
            .putLong(serial)
            .putInt(host ? 2 : 1)
            .array());
    out.writeBytes(
        strings(
            utf8(id),
            strings(principals.stream().map(SshCertificate::utf8).toArray(byte[][]::new))));
    out.writeBytes(
        ByteBuffer.allocate(2 * Long.BYTES).putLong(validAfter).putLong(validBefore).array());
    out.writeBytes(
        strings(encoded(options), encoded(extensions), new byte[0], authority.toByteArray()));
    return out.toByteArray();
  }

  private static byte[] encoded(Map<String, String> pairs) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    pairs.forEach((name, value) ->
        out.writeBytes(strings(utf8(name), value.isEmpty() ? new byte[0] : strings(utf8(value)))));
    return out.toByteArray();
  }

  public String keyType() {
    return text(key.asBuffer());
  }

  /** Returns the size of an RSA key that is as strong as the subject's. */
  public int strength() {
    ByteBuffer in = key.asBuffer();
    String type = text(in);
    byte[] unusedExponent = string(in);
    return type.equals(SshEncoding.RSA)
        ? new BigInteger(1, string(in)).bitLength()
        : shape(type).strength();
  }

  /** Converts one of the two times. Whatever lies beyond the year 9999 counts as its end. */
  public static Instant time(long seconds) {
    Instant last = Instant.parse("9999-12-31T23:59:59Z");
    return seconds < 0 || seconds > last.getEpochSecond() ? last : Instant.ofEpochSecond(seconds);
  }

  private static Shape shape(String keyType) {
    Shape shape = KEYS.get(keyType);
    if (shape == null) {
      throw new IllegalArgumentException(
          "the subject is no Ed25519, ECDSA or RSA key: give the .pub file of such a key");
    }
    return shape;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
