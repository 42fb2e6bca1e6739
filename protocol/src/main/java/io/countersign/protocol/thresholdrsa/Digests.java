package io.countersign.protocol.thresholdrsa;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Access to the hash functions that every Java runtime provides. */
public final class Digests {
  /** Cached per thread, because creating an instance costs more than hashing a message. */
  private static final ThreadLocal<MessageDigest> SHA_256 =
      ThreadLocal.withInitial(Digests::sha256);

  private Digests() {}

  /** Returns the 32-byte SHA-256 hash of public data. */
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
