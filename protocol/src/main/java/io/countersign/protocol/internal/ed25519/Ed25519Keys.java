package io.countersign.protocol.internal.ed25519;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** Ed25519 public keys in the JDK's form and as 32 bytes, and verification under them. */
public final class Ed25519Keys {
  public static final int SIGNATURE_BYTES = 64;

  /** The SubjectPublicKeyInfo up to the key (RFC 8410). */
  private static final byte[] PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

  private Ed25519Keys() {}

  public static boolean isEd25519(PublicKey key) {
    return !(key instanceof RSAPublicKey) && isEd25519(key.getEncoded());
  }

  public static boolean isEd25519(byte[] spki) {
    return spki.length == PREFIX.length + Point.BYTES
        && Arrays.equals(PREFIX, Arrays.copyOf(spki, PREFIX.length));
  }

  /**
   * @throws IllegalArgumentException unless there are 32 bytes
   */
  public static PublicKey of(byte[] raw) {
    if (raw.length != Point.BYTES) {
      throw new IllegalArgumentException("an Ed25519 key has 32 bytes, got " + raw.length);
    }
    byte[] spki = ByteBuffer.allocate(PREFIX.length + raw.length).put(PREFIX).put(raw).array();
    try {
      return KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(spki));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("not an Ed25519 key: " + e.getMessage(), e);
    }
  }

  public static byte[] raw(PublicKey key) {
    return raw(key.getEncoded());
  }

  public static byte[] raw(byte[] spki) {
    return Arrays.copyOfRange(spki, PREFIX.length, spki.length);
  }

  /** Verifies with Bouncy Castle, which shares no code with the signers. */
  public static boolean verify(byte[] key, byte[] message, byte[] signature) {
    return signature.length == SIGNATURE_BYTES
        && Ed25519.verify(signature, 0, key, 0, message, 0, message.length);
  }
}
