package io.countersign.protocol.thresholdrsa;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Hash functions of the platform, which every Java runtime has. */
public final class Digests {
  /** To look one up and make it costs more than to hash a message. */
  private static final ThreadLocal<MessageDigest> SHA_256 =
      ThreadLocal.withInitial(Digests::sha256);

  private Digests() {}

  /** SHA-256 of public octets: 32 octets. */
  public static byte[] sha256(byte[] octets) {
    return SHA_256.get().digest(octets);
  }

  static MessageDigest sha256() {
    return of("SHA-256");
  }

  static MessageDigest of(String name) {
    try {
      return MessageDigest.getInstance(name);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime lacks " + name, e);
    }
  }
}
