package io.countersign.protocol.engine.internal.token;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/**
 * The public part of an RSA key on a PKCS#11 token, to which a node's secrets are encrypted.
 *
 * @param description the token's manufacturer and model, label and serial number
 * @param hash the hash of RSA-OAEP that the token accepts
 * @param publicKey the SubjectPublicKeyInfo, in hex
 */
public record TokenKey(Token token, String description, String hash, String publicKey) {
  static final String SHA1 = "SHA-1";
  static final String SHA256 = "SHA-256";
  static final int ID_BYTES = 8;

  public TokenKey {
    if (!List.of(SHA1, SHA256).contains(hash) || HexFormat.of().parseHex(publicKey).length == 0) {
      throw new IllegalArgumentException("a key needs a known hash and a public key");
    }
  }

  /** Returns the start of the public key's SHA-256, in hex. */
  public String id() {
    return idOf(HexFormat.of().parseHex(publicKey));
  }

  static String idOf(byte[] spki) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance(SHA256).digest(spki), 0, ID_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
