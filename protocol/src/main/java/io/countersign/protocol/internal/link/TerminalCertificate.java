package io.countersign.protocol.internal.link;

import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.internal.x509.SubjectAttributes;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.x500.style.BCStyle;

/** A terminal's certificate with a valid path to one of the product's manufacturers. */
public final class TerminalCertificate {
  /** The longest accepted chain. */
  public static final int MAX_CHAIN = 4;

  private final X509Certificate certificate;
  private final String serial;

  private TerminalCertificate(X509Certificate certificate, String serial) {
    this.certificate = certificate;
    this.serial = serial;
  }

  /**
   * Checks path, dates, key and serial. Revocation is not checked, nor that the sender has the key.
   *
   * @param chain the terminal's own certificate first; the manufacturer's may be left out
   * @throws LinkException {@code link:certificate}
   */
  public static TerminalCertificate verify(
      List<X509Certificate> chain, List<X509Certificate> manufacturers, Instant now) {
    if (chain.isEmpty() || chain.size() > MAX_CHAIN) {
      throw refused("must come in a chain of 1 to " + MAX_CHAIN + " certificates");
    }
    X509Certificate own = chain.get(0);
    if (own.getBasicConstraints() >= 0 || manufacturers.contains(own)) {
      throw refused("is that of a certificate authority");
    }
    List<X509Certificate> path = chain.stream().takeWhile(c -> !manufacturers.contains(c)).toList();
    for (X509Certificate one : path) {
      if (!isCurrent(one, now)) {
        throw refused(
            "%sis valid only from %s to %s"
                .formatted(
                    one.equals(own) ? "" : "has an issuer that ",
                    one.getNotBefore().toInstant(),
                    one.getNotAfter().toInstant()));
      }
    }
    requirePath(path, manufacturers, now);
    boolean[] usage = own.getKeyUsage();
    if (usage != null && !usage[0]) {
      throw refused("lacks the key usage digitalSignature");
    }
    if (!Primitives.isSupported(own.getPublicKey())) {
      throw refused("needs a key of P-256, or of RSA with 2048 to 4096 bits");
    }
    return new TerminalCertificate(own, serialOf(own));
  }

  /**
   * Returns the serialNumber attribute of the subject, which licences name as their recipient.
   *
   * @throws LinkException unless there is exactly one, of 1 to 64 printable ASCII characters
   */
  public static String serialOf(X509Certificate certificate) {
    try {
      String serial = SubjectAttributes.only(certificate, BCStyle.SERIALNUMBER);
      if (serial.matches("\\p{Print}{1,64}")) {
        return serial;
      }
    } catch (CertificateException e) {
      throw refused("has a malformed subject");
    }
    throw refused("needs one serialNumber of 1 to 64 ASCII characters in its subject");
  }

  private static void requirePath(
      List<X509Certificate> path, List<X509Certificate> manufacturers, Instant now) {
    Set<TrustAnchor> anchors =
        manufacturers.stream()
            .filter(manufacturer -> isCurrent(manufacturer, now))
            .map(manufacturer -> new TrustAnchor(manufacturer, null))
            .collect(Collectors.toSet());
    if (anchors.isEmpty()) {
      throw new LinkException(
          "link:certificate",
          "the product has no manufacturer's certificate that is valid now; add one to the policy");
    }
    try {
      PKIXParameters rules = new PKIXParameters(anchors);
      rules.setRevocationEnabled(false);
      rules.setDate(Date.from(now));
      CertPathValidator.getInstance("PKIX")
          .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), rules);
    } catch (GeneralSecurityException e) {
      throw refused(
          "was not issued by a manufacturer of this product (%s)".formatted(Printable.cause(e)));
    }
  }

  private static boolean isCurrent(X509Certificate certificate, Instant now) {
    return !now.isBefore(certificate.getNotBefore().toInstant())
        && !now.isAfter(certificate.getNotAfter().toInstant());
  }

  static LinkException refused(String reason) {
    return new LinkException(
        "link:certificate",
        "the terminal's certificate " + reason + "; ask the manufacturer for a valid one");
  }

  public PublicKey publicKey() {
    return certificate.getPublicKey();
  }

  /** Returns the serialNumber attribute of the subject. */
  public String serial() {
    return serial;
  }
}
