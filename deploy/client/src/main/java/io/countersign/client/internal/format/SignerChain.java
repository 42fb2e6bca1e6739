package io.countersign.client.internal.format;

import io.countersign.client.FormatException;
import io.countersign.client.internal.CrlAnswer;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Printable;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x509.KeyPurposeId;

/**
 * Refuses X.509 certificates under which verifiers would reject a signature.
 *
 * @param certificates the signer's first; empty for a signature without one
 */
public record SignerChain(List<X509Certificate> certificates) {
  private static final int DIGITAL_SIGNATURE = 0;
  private static final int NON_REPUDIATION = 1;

  /** Fetches the coordinator's answer with a key's newest CRL, if there is one. */
  @FunctionalInterface
  public interface Crls {
    Optional<byte[]> of(String key) throws InterruptedException;
  }

  /** Refuses a signer's or an issuer's certificate that is not valid at this time. */
  public void requireValidAt(Instant time) {
    for (X509Certificate one : path(time)) {
      if (!isValid(one, time)) {
        throw new FormatException(
            "%s is valid from %s until %s, so not now: give a current one"
                .formatted(
                    name(one), one.getNotBefore().toInstant(), one.getNotAfter().toInstant()));
      }
    }
  }

  /** Refuses a certificate whose key usage allows no signature of data. */
  public void requireSigning() {
    boolean[] usage = certificates.get(0).getKeyUsage();
    if (usage != null && !usage[DIGITAL_SIGNATURE] && !usage[NON_REPUDIATION]) {
      throw new FormatException(
          "the certificate's key usage lacks digitalSignature: get a certificate for signing");
    }
  }

  /** Refuses a certificate that lists extended key usages, and not code signing. */
  public void requireCodeSigning() {
    List<String> purposes;
    try {
      purposes = certificates.get(0).getExtendedKeyUsage();
    } catch (CertificateParsingException malformed) {
      purposes = List.of();
    }
    if (purposes != null && !purposes.contains(KeyPurposeId.id_kp_codeSigning.getId())) {
      throw new FormatException(
          "the certificate's extended key usage lacks codeSigning: get a certificate for code signing");
    }
  }

  /** Refuses a signer's or an issuer's certificate that a CA of this ring has revoked. */
  public void requireUnrevoked(Ring ring, Crls crls, Instant now) throws InterruptedException {
    for (X509Certificate one : path(now)) {
      for (Ring.KeySet key : ring.keys()) {
        Optional<X509CRLEntry> entry =
            isSignedBy(one, key)
                ? crls.of(key.name())
                    .map(answer -> crl(key, answer).getRevokedCertificate(one.getSerialNumber()))
                : Optional.empty();
        if (entry.isPresent()) {
          throw new FormatException(
              "%s was revoked at %s by the CA %s: get a new certificate"
                  .formatted(name(one), entry.get().getRevocationDate().toInstant(), key.name()));
        }
      }
    }
  }

  /** Returns the signer's certificate and its issuers. Of an issuer's several, a valid one. */
  private List<X509Certificate> path(Instant time) {
    List<X509Certificate> path = new ArrayList<>();
    Optional<X509Certificate> next = certificates.stream().findFirst();
    while (next.isPresent() && !path.contains(next.get())) {
      X509Certificate last = next.get();
      path.add(last);
      next =
          certificates.stream()
              .filter(one -> one.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
              .max(Comparator.comparing(one -> isValid(one, time)));
    }
    return path;
  }

  private static boolean isValid(X509Certificate one, Instant time) {
    return !time.isBefore(one.getNotBefore().toInstant())
        && !time.isAfter(one.getNotAfter().toInstant());
  }

  private static boolean isSignedBy(X509Certificate one, Ring.KeySet key) {
    try {
      one.verify(key.verificationKey());
      return true;
    } catch (GeneralSecurityException anotherKey) {
      return false;
    }
  }

  private static X509CRL crl(Ring.KeySet key, byte[] answer) {
    try {
      X509CRL crl =
          (X509CRL)
              CertificateFactory.getInstance("X.509")
                  .generateCRL(new ByteArrayInputStream(CrlAnswer.read(answer).toByteArray()));
      crl.verify(key.verificationKey());
      return crl;
    } catch (GeneralSecurityException e) {
      throw new FormatException(
          "the coordinator's CRL of the CA %s does not verify, so the certificate may be revoked: tell its operator"
              .formatted(key.name()));
    }
  }

  private String name(X509Certificate one) {
    return one.equals(certificates.get(0))
        ? "the certificate"
        : "the issuer's certificate '"
            + Printable.of(one.getSubjectX500Principal().getName())
            + "'";
  }
}
