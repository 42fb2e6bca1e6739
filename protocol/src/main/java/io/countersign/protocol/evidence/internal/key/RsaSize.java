package io.countersign.protocol.evidence.internal.key;

import io.countersign.protocol.evidence.Ring;

/** Chooses the default size, in bits, of a new RSA key or lock. */
public final class RsaSize {
  /** As strong as Ed25519, by NIST SP 800-57. */
  private static final int LIKE_ED25519 = 3072;

  private RsaSize() {}

  /** Returns the size that is as strong as the ring's admin key. */
  public static int of(Ring ring) {
    return orElse(ring.swa(), LIKE_ED25519);
  }

  /** Returns the size of a key's lock: the key's own if it is RSA, and otherwise the ring's. */
  public static int ofLock(Ring ring, String key) {
    return orElse(ring.key(key).orElse(ring.swa()), of(ring));
  }

  private static int orElse(Ring.KeySet key, int otherwise) {
    return switch (KeyType.of(key)) {
      case RSA -> key.modulusBits();
      case ED25519 -> otherwise;
    };
  }
}
