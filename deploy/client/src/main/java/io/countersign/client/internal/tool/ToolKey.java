package io.countersign.client.internal.tool;

import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.util.List;

/**
 * A ring's key as a tool sees it.
 *
 * @param chain the key's certificate and then its issuers; empty if the user gave none
 */
public record ToolKey(String name, RSAPublicKey publicKey, List<X509Certificate> chain) {
  /** Returns the length of a signature in bytes. */
  public int signatureLength() {
    return (publicKey.getModulus().bitLength() + 7) / 8;
  }
}
