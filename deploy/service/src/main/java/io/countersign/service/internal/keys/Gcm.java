package io.countersign.service.internal.keys;

import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.Provider;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/** AES-GCM with a random nonce, which precedes the ciphertext. */
final class Gcm {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int NONCE = 12;
  private static final int TAG = 16;

  private Gcm() {}

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  static byte[] seal(Key key, @Nullable Provider provider, Octets associated, byte[] clear)
      throws GeneralSecurityException {
    byte[] nonce = random(NONCE);
    byte[] sealed = cipher(Cipher.ENCRYPT_MODE, key, provider, nonce, associated).doFinal(clear);
    return ByteBuffer.allocate(NONCE + sealed.length).put(nonce).put(sealed).array();
  }

  static byte[] open(Key key, @Nullable Provider provider, Octets associated, byte[] sealed)
      throws GeneralSecurityException {
    if (sealed.length < NONCE + TAG) {
      throw new GeneralSecurityException("the ciphertext is too short");
    }
    return cipher(Cipher.DECRYPT_MODE, key, provider, sealed, associated)
        .doFinal(sealed, NONCE, sealed.length - NONCE);
  }

  private static Cipher cipher(
      int mode, Key key, @Nullable Provider provider, byte[] nonce, Octets associated)
      throws GeneralSecurityException {
    String name = "AES/GCM/NoPadding";
    Cipher cipher =
        provider == null ? Cipher.getInstance(name) : Cipher.getInstance(name, provider);
    cipher.init(mode, key, new GCMParameterSpec(8 * TAG, nonce, 0, NONCE));
    cipher.updateAAD(associated.toByteArray());
    return cipher;
  }
}
