package io.countersign.service.internal.keys;

import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** A 32-byte key that can be wiped while other threads use it; they then fail. */
final class MasterKey implements AutoCloseable {
  static final int LENGTH = 32;

  private final byte[] bytes;
  private boolean wiped;

  /** Takes ownership of the array. */
  MasterKey(byte[] bytes) {
    if (bytes.length != LENGTH) {
      throw new IllegalArgumentException("the key must have " + LENGTH + " bytes");
    }
    this.bytes = bytes;
  }

  synchronized SecretKey as(String algorithm) {
    if (wiped) {
      throw KeyException.sealed();
    }
    return new SecretKeySpec(bytes, algorithm);
  }

  /** Returns the AES key HMAC-SHA256(this key, context). */
  SecretKey derive(Enc context) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(as("HmacSHA256"));
    try (Material derived =
        new Material(mac.doFinal(context.toOctets().toByteArray()), Octets.EMPTY)) {
      return new SecretKeySpec(derived.secret(), "AES");
    }
  }

  @Override
  public synchronized void close() {
    wiped = true;
    Arrays.fill(bytes, (byte) 0);
  }
}
