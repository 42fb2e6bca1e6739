package io.countersign.service.internal.keys;

import io.countersign.protocol.thresholdrsa.Octets;
import java.security.KeyPair;
import java.util.Arrays;

/** A key in clear, until it is closed: raw bytes, or PKCS#8 with a SubjectPublicKeyInfo. */
final class Material implements AutoCloseable {
  private final byte[] secret;
  private final Octets publicKey;

  /** Takes ownership of the array. */
  Material(byte[] secret, Octets publicKey) {
    this.secret = secret;
    this.publicKey = publicKey;
  }

  static Material of(KeyPair pair) {
    return new Material(pair.getPrivate().getEncoded(), Octets.of(pair.getPublic().getEncoded()));
  }

  /** Returns the array itself, which {@link #close} wipes. */
  byte[] secret() {
    return secret;
  }

  Octets publicKey() {
    return publicKey;
  }

  @Override
  public void close() {
    Arrays.fill(secret, (byte) 0);
  }
}
