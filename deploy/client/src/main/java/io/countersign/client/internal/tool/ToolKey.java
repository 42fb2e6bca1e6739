package io.countersign.client.internal.tool;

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
  /** Returns the key for a tool that is offered only RSA keys. */
  public RSAPublicKey rsa() {
    return (RSAPublicKey) publicKey;
  }

  /** Returns the length of an RSA signature in bytes. */
  public int signatureLength() {
    return (rsa().getModulus().bitLength() + 7) / 8;
  }
}
