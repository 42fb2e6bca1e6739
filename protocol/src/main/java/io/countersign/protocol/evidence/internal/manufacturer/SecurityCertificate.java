package io.countersign.protocol.evidence.internal.manufacturer;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.internal.x509.SubjectAttributes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.bouncycastle.asn1.x500.style.BCStyle;

/**
 * A manufacturer's X.509 certificate that a model, the subject's common name, meets a security
 * standard, the subject's description. It carries the manufacturer's own key, so that nobody else
 * can present it as the certificate of a unit.
 *
 * @param der in hex
 */
public record SecurityCertificate(String model, String standard, String der) {
  private static final String CHECK = "ring-record:manufacturer";

  /** Parses a certificate without verifying it. */
  public static SecurityCertificate read(String der) {
    X509Certificate read = parse(der);
    String model;
    String standard;
    try {
      model = SubjectAttributes.only(read, BCStyle.CN);
      standard = SubjectAttributes.only(read, BCStyle.DESCRIPTION);
    } catch (CertificateException e) {
      throw unreadable(e);
    }
    if (model.isEmpty() || standard.isEmpty()) {
      throw new EvidenceException(
          CHECK,
          "a security certificate needs the subject CN=MODEL, description=STANDARD: ask the manufacturer for one");
    }
    return new SecurityCertificate(model, standard, der);
  }

  /**
   * Requires that a model's certificate states its name and standard, and is its manufacturer's and
   * valid.
   */
  public static void verify(AccessPolicy.Manufacturer maker, AccessPolicy.Model model, Instant at) {
    SecurityCertificate stated = read(model.certificate());
    String what = "the security certificate of '" + Name.printable(model.name()) + "'";
    if (!stated.model.equals(model.name()) || !stated.standard.equals(model.standard())) {
      throw new EvidenceException(
          CHECK,
          "%s certifies '%s' to '%s': name that model and standard"
              .formatted(what, Name.printable(stated.model), Name.printable(stated.standard)));
    }
    Octets key = Octets.of(parse(maker.certificate()).getPublicKey().getEncoded());
    if (!ManufacturerChain.claims(List.of(stated.der), key.sha256())) {
      throw new EvidenceException(
          CHECK,
          "%s does not carry the key of %s: ask the manufacturer for one that does"
              .formatted(what, maker.name()));
    }
    var signer =
        new ManufacturerChain.Maker(maker.name(), maker.certificate(), List.of(model.name()));
    var _ =
        new ManufacturerChain(CHECK, List.of(signer), at).verify(what, key, List.of(stated.der));
  }

  private static X509Certificate parse(String der) {
    try {
      return Certificates.read(Octets.ofHex(der));
    } catch (CertificateException | IllegalArgumentException e) {
      throw unreadable(e);
    }
  }

  private static EvidenceException unreadable(Exception cause) {
    return new EvidenceException(CHECK, "a certificate cannot be read: " + Printable.cause(cause));
  }
}
