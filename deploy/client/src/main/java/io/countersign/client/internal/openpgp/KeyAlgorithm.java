package io.countersign.client.internal.openpgp;

import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * The algorithm and size of an OpenPGP key, read from its packet (RFC 9580, sections 9.1 and 9.2,
 * and Kyber as GnuPG writes it).
 *
 * @param name such as {@code RSA-3072}, {@code Ed25519} or {@code ECDH Curve25519}
 * @param isWeak true for RSA, DSA and ElGamal below 2048 bits, which sq and apt reject
 */
record KeyAlgorithm(String name, boolean isWeak) {
  static final int LEAST_BITS = 2048;

  /** The names of curves, by the hex digits of their object identifiers. */
  private static final Map<String, String> CURVES =
      Map.ofEntries(
          Map.entry("2a8648ce3d030107", "NIST P-256"),
          Map.entry("2b81040022", "NIST P-384"),
          Map.entry("2b81040023", "NIST P-521"),
          Map.entry("2b8104000a", "secp256k1"),
          Map.entry("2b2403030208010107", "brainpoolP256r1"),
          Map.entry("2b240303020801010b", "brainpoolP384r1"),
          Map.entry("2b240303020801010d", "brainpoolP512r1"),
          Map.entry("2b06010401da470f01", "Ed25519"),
          Map.entry("2b060104019755010501", "Curve25519"),
          Map.entry("2b656e", "Curve25519"),
          Map.entry("2b656f", "Curve448"),
          Map.entry("2b6570", "Ed25519"),
          Map.entry("2b6571", "Ed448"));

  /** Kyber's parameter sets, by the length of the public key in bytes. */
  private static final Map<Integer, String> KYBER = Map.of(1184, "Kyber-768", 1568, "Kyber-1024");

  /** Reads the body of a key packet of version 4, 5 or 6. */
  static KeyAlgorithm of(Octets body) {
    try {
      ByteBuffer in = body.asBuffer();
      int version = in.get();
      int algorithm = in.position(5).get() & 0xff;
      return read(algorithm, in.position(version == 4 ? 6 : 10));
    } catch (BufferUnderflowException | IllegalArgumentException cut) {
      return named("a malformed key");
    }
  }

  private static KeyAlgorithm read(int algorithm, ByteBuffer in) {
    return switch (algorithm) {
      case 1, 2, 3 -> sized("RSA", in);
      case 16, 20 -> sized("ElGamal", in);
      case 17 -> sized("DSA", in);
      case 18 -> named("ECDH " + curve(in));
      case 19 -> named("ECDSA " + curve(in));
      case 22 -> {
        String curve = curve(in);
        yield named(curve.startsWith("Ed") ? curve : "EdDSA " + curve);
      }
      case 8 -> {
        String curve = curve(in);
        var _ = number(in);
        yield named(KYBER.getOrDefault(in.getInt(), "Kyber") + " with " + curve);
      }
      case 25 -> named("X25519");
      case 26 -> named("X448");
      case 27 -> named("Ed25519");
      case 28 -> named("Ed448");
      default -> named("unknown algorithm " + algorithm);
    };
  }

  private static KeyAlgorithm named(String name) {
    return new KeyAlgorithm(name, /* isWeak= */ false);
  }

  /** Measures the first number itself, because its stated length may count leading zeros. */
  private static KeyAlgorithm sized(String name, ByteBuffer in) {
    int bits = number(in).bitLength();
    return new KeyAlgorithm(name + "-" + bits, bits < LEAST_BITS);
  }

  private static BigInteger number(ByteBuffer in) {
    return new BigInteger(1, take(in, Math.ceilDiv(in.getChar(), Byte.SIZE)));
  }

  private static String curve(ByteBuffer in) {
    return CURVES.getOrDefault(Octets.of(take(in, in.get() & 0xff)).hex(), "on an unknown curve");
  }

  private static byte[] take(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
