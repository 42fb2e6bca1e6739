package io.countersign.service.internal.keys;

import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The algorithm and size of a key. The names are stored. */
public enum KeyType {
  AES_128("AES", 128),
  AES_256("AES", 256),
  HMAC_256("HmacSHA256", 256),

  HMAC_512("HmacSHA512", 512),
  EC_P256("EC", 256),

  RSA_2048("RSA", 2048),
  RSA_3072("RSA", 3072);

  private final String algorithm;
  private final int bits;

  KeyType(String algorithm, int bits) {
    this.algorithm = algorithm;
    this.bits = bits;
  }

  /** Returns the JCA name of the key's algorithm. */
  public String algorithm() {
    return algorithm;
  }

  public int bits() {
    return bits;
  }

  /** Returns true for a symmetric key. */
  public boolean isSecret() {
    return algorithm.equals("AES") || algorithm.startsWith("Hmac");
  }

  Material generate() {
    if (isSecret()) {
      return new Material(Gcm.random(bits / 8), Octets.EMPTY);
    }
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
      generator.initialize(bits);
      return Material.of(generator.generateKeyPair());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime cannot generate " + this, e);
    }
  }

  /** Decodes raw bytes or PKCS#8. */
  Key decode(byte[] secret) throws GeneralSecurityException {
    return isSecret()
        ? new SecretKeySpec(secret, algorithm)
        : KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(secret));
  }

  PublicKey decodePublic(Octets encoded) {
    try {
      return KeyFactory.getInstance(algorithm)
          .generatePublic(new X509EncodedKeySpec(encoded.toByteArray()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime cannot read a public " + this, e);
    }
  }
}
