package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.security.cert.CertPath;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;

/**
 * A verified manufacturer's attestation of a device or card. Its key is certified by the
 * manufacturer, directly or through a factory-certified key of the same hardware, as cards do for
 * keys that they generate later. In the certificate that the manufacturer signed, the subject's
 * common name is the model and the subject's serial number identifies the unit.
 *
 * @param manufacturer the manufacturer's name in the plan
 * @param model a model that the plan approves
 * @param serial the unit's serial number; empty if the certificate has none
 * @param unitKeyHash SHA-256 of the key that the manufacturer certified; no two parties or
 *     approvers may share it
 */
record Attestation(String manufacturer, String model, String serial, Octets unitKeyHash) {
  /** The longest accepted certificate chain. */
  static final int MAX_CHAIN = 4;

  /** The kinds of hardware that can be attested. */
  enum Kind {
    DEVICE,
    CARD;

    boolean isDevice() {
      return this == DEVICE;
    }

    /** Returns the plural noun used in messages. */
    String label() {
      return isDevice() ? "devices" : "cards";
    }

    List<String> models(Plan.Manufacturer manufacturer) {
      return isDevice() ? manufacturer.devices() : manufacturer.cards();
    }
  }

  /** Returns true if the plan requires attestation for this kind of hardware. */
  static boolean isWanted(Plan plan, Kind kind) {
    return plan.manufacturers().stream().anyMatch(one -> !kind.models(one).isEmpty());
  }

  /**
   * Verifies a key's certificate chain against the plan's manufacturers.
   *
   * @param whose the owner's name, for messages
   * @param spki SubjectPublicKeyInfo of the key
   * @param chain certificates as DER in hex, from the key's own to the one that the manufacturer
   *     signed
   * @return empty if the plan requires no attestation and none is presented
   * @throws EvidenceException {@code ceremony:manufacturer}
   */
  static Optional<Attestation> check(
      Plan plan, Kind kind, String whose, Octets spki, List<String> chain) {
    if (!isWanted(plan, kind)) {
      require(chain.isEmpty(), whose + " shows a manufacturer's certificate, and none is wanted");
      return Optional.empty();
    }
    require(
        !chain.isEmpty() && chain.size() <= MAX_CHAIN,
        "%s shows %d certificates of its manufacturer, want 1 to %d"
            .formatted(whose, chain.size(), MAX_CHAIN));
    try {
      List<X509Certificate> certificates = new ArrayList<>();
      for (String one : chain) {
        certificates.add(Certificates.read(Octets.ofHex(one)));
      }
      require(
          Octets.of(certificates.get(0).getPublicKey().getEncoded()).equals(spki),
          "the manufacturer's certificate that " + whose + " shows is of another key");
      return Optional.of(certified(plan, kind, whose, certificates));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw refused(
          "a certificate of the manufacturer of %s cannot be read: %s"
              .formatted(whose, Name.printable(String.valueOf(e.getMessage()))));
    }
  }

  private static Attestation certified(
      Plan plan, Kind kind, String whose, List<X509Certificate> chain)
      throws GeneralSecurityException {
    X509Certificate named = chain.get(chain.size() - 1);
    String model = subject(named, BCStyle.CN);
    List<String> reasons = new ArrayList<>();
    for (Plan.Manufacturer one : plan.manufacturers()) {
      Optional<String> wrong = wrong(plan, one, chain);
      if (wrong.isPresent()) {
        reasons.add("not by " + one.name() + ": " + wrong.get());
      } else if (!isApproved(model, kind.models(one))) {
        reasons.add(
            "by %s, but its model is '%s'; approved are %s"
                .formatted(one.name(), Name.printable(model), kind.models(one)));
      } else {
        return new Attestation(
            one.name(),
            model,
            subject(named, BCStyle.SERIALNUMBER),
            Octets.of(named.getPublicKey().getEncoded()).sha256());
      }
    }
    throw refused(whose + " was made by no approved manufacturer: " + String.join("; ", reasons));
  }

  /**
   * Records the owner, and rejects hardware that already has one, so that one card cannot count as
   * several people.
   *
   * @param made attestations by device or approver name
   * @throws EvidenceException {@code ceremony:manufacturer}
   */
  void addTo(Map<String, Attestation> made, String whose) {
    made.forEach(
        (other, known) ->
            require(
                !known.unitKeyHash().equals(unitKeyHash),
                "%s and %s present the same %s".formatted(other, whose, this)));
    made.put(whose, this);
  }

  /** Returns the reason why a chain does not lead to this manufacturer, or empty if it does. */
  private static Optional<String> wrong(
      Plan plan, Plan.Manufacturer manufacturer, List<X509Certificate> chain)
      throws GeneralSecurityException {
    CertPath path = CertificateFactory.getInstance("X.509").generateCertPath(chain);
    TrustAnchor anchor =
        new TrustAnchor(Certificates.read(Octets.ofHex(manufacturer.certificate())), null);
    PKIXParameters rules = new PKIXParameters(Set.of(anchor));
    rules.setRevocationEnabled(false);
    rules.setDate(Date.from(Instant.ofEpochSecond(plan.issued())));
    try {
      CertPathValidator.getInstance("PKIX").validate(path, rules);
      return Optional.empty();
    } catch (java.security.cert.CertPathValidatorException e) {
      return Optional.of(Name.printable(String.valueOf(e.getMessage())));
    }
  }

  /** A plan may also spell a model with the escapes of RFC 4514, as stored plans had to. */
  private static boolean isApproved(String model, List<String> approved) {
    return approved.contains(model)
        || approved.contains(IETFUtils.valueToString(new DERUTF8String(model)));
  }

  private static String subject(X509Certificate certificate, ASN1ObjectIdentifier attribute) {
    List<ASN1Encodable> found =
        Stream.of(
                X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded()).getRDNs())
            .flatMap(rdn -> Stream.of(rdn.getTypesAndValues()))
            .filter(pair -> pair.getType().equals(attribute))
            .map(AttributeTypeAndValue::getValue)
            .toList();
    return found.size() == 1 && found.get(0) instanceof ASN1String text ? text.getString() : "";
  }

  /** Returns a text such as {@code Acme HSM 2 (serial 17)}. */
  @Override
  public String toString() {
    String number = serial.isEmpty() ? "" : " (serial " + Name.printable(serial) + ")";
    return manufacturer + " " + Name.printable(model) + number;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw refused(otherwise);
    }
  }

  private static EvidenceException refused(String detail) {
    return new EvidenceException("ceremony:manufacturer", detail);
  }
}
