package io.countersign.protocol.evidence;

import io.countersign.protocol.internal.ssh.SshCertificate;
import java.util.Optional;

/**
 * The type of a document's bytes. An RSA signature over the contents of a certificate makes a
 * certificate, so the type decides which keys may sign them.
 */
public enum ContentKind {
  DOCUMENT("document"),
  /** A TBSCertificate, or a certificate (RFC 5280). */
  X509("x509"),
  /** A TBSCertList, or a CRL (RFC 5280). */
  CRL("crl"),
  /** Signed attributes, or a ContentInfo (RFC 5652). */
  CMS("cms"),
  /** A JWS signing input, or a compact JWS (RFC 7515, RFC 7797). */
  JWS("jws"),
  /** A TSTInfo (RFC 3161), or signed attributes that carry a copy of one. */
  TIMESTAMP("timestamp"),
  /** A JWS of one of Countersign's own types, such as a ring record. */
  ADMIN("admin"),
  /** Malformed content with the outline of one of the other kinds. No typed purpose allows it. */
  UNREADABLE("unreadable"),
  /** The ResponseData of an OCSP response (RFC 6960). */
  OCSP("ocsp"),
  /** A CertificationRequestInfo (RFC 2986). */
  CSR("csr"),
  /** A JWS of the type of a software licence or a latest statement. */
  LICENCE("licence"),
  /** The signed part of an OpenSSH certificate. */
  SSH("ssh");

  private final String purpose;

  ContentKind(String purpose) {
    this.purpose = purpose;
  }

  /** Returns the purpose that allows this kind. */
  public String purpose() {
    return purpose;
  }

  /** Returns the kind that the content parses as, or {@link #DOCUMENT} if none matches. */
  public static ContentKind of(byte[] content) {
    if (SshCertificate.resembles(content)) {
      try {
        var _ = SshCertificate.parse(content);
        return SSH;
      } catch (IllegalArgumentException malformed) {
        return UNREADABLE;
      }
    }
    return Asn1Content.kind(content)
        .or(() -> JwsContent.of(content).map(JwsContent::kind))
        .orElse(DOCUMENT);
  }

  /**
   * Returns the kind of object that signing the content would produce, for a verifier that
   * tolerates malformed fields. Empty for ordinary documents and for objects that are already
   * signed.
   */
  public static Optional<ContentKind> ofSigningInput(byte[] content) {
    if (SshCertificate.resembles(content)) {
      return Optional.of(SSH);
    }
    return Asn1Content.signingInput(content)
        .or(() -> JwsContent.of(content).flatMap(JwsContent::signingInput));
  }
}
