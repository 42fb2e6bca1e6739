package io.countersign.client.ca;

import io.countersign.client.ca.internal.Signatures;
import io.countersign.client.internal.DocumentDigests;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/** A CA's public key, taken from the ring's verified configuration record. */
record CaKey(String name, RSAPublicKey publicKey) {
  SubjectPublicKeyInfo info() {
    return SubjectPublicKeyInfo.getInstance(publicKey.getEncoded());
  }

  boolean isSubjectOf(X509Certificate certificate) {
    return certificate.getPublicKey() instanceof RSAPublicKey other
        && other.getModulus().equals(publicKey.getModulus())
        && other.getPublicExponent().equals(publicKey.getPublicExponent());
  }

  boolean signed(byte[] der) {
    return Signatures.isSignedBy(publicKey, der);
  }

  /** Returns the SHA-1 hash that identifies a key (RFC 5280, section 4.2.1.2, and RFC 6960). */
  static byte[] identifier(SubjectPublicKeyInfo key) {
    return DocumentDigests.hash("SHA-1", key.getPublicKeyData().getBytes()).toByteArray();
  }
}
