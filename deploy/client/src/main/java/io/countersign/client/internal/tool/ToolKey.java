package io.countersign.client.internal.tool;

import io.countersign.protocol.evidence.internal.key.KeyType;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.util.List;

/**
 * A ring's key as a tool sees it.
 *
 * @param chain the key's certificate and then its issuers; empty if the user gave none
 */
public record ToolKey(String name, PublicKey publicKey, List<X509Certificate> chain) {
  /** Returns the public key, which must be of that type. */
  public RSAPublicKey rsa() {
    return (RSAPublicKey) publicKey;
  }

  /** Returns the length of a signature in bytes. */
  public int signatureLength() {
    return switch (KeyType.of(publicKey)) {
      case RSA -> (rsa().getModulus().bitLength() + 7) / 8;
      case ED25519 -> 64;
    };
  }
}
