package io.countersign.protocol.ceremony;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERSequence;

/**
 * The certificates that the temporary administrator issues to devices and approvers before the
 * admin key exists. Nothing relies on them after the ceremony, when the administrator's key is
 * destroyed.
 */
final class TemporaryCertificates {
  /** Their validity, counted from the plan's issue time. */
  static final Duration VALIDITY = Duration.ofDays(1);

  private static final int COORDINATE_OCTETS = 32;

  private TemporaryCertificates() {}

  /** Returns the administrator's self-signed certificate. */
  static Octets administrator(Plan plan, IdentitySigner key) {
    Certificates.Holder holder = holder(plan, key.publicKey());
    return sign(toBeSigned(plan, holder, holder), key);
  }

  /** Issues certificates to all devices, then to all approvers, in the plan's order. */
  static List<Octets> issue(Plan plan, Members members, IdentitySigner key) {
    return subjects(plan, members).stream()
        .map(subject -> sign(toBeSigned(plan, holder(plan, key.publicKey()), subject), key))
        .toList();
  }

  /**
   * Verifies the administrator's certificate and returns its key.
   *
   * @throws EvidenceException {@code ceremony:certificate}
   */
  static IdentityPublicKey administratorKey(Plan plan, Octets certificate) {
    try {
      IdentityPublicKey key =
          IdentityPublicKey.fromSpki(Certificates.read(certificate).getPublicKey().getEncoded());
      Certificates.Holder holder = holder(plan, key);
      verify(holder.name(), toBeSigned(plan, holder, holder), key, certificate);
      return key;
    } catch (CertificateException | IllegalArgumentException e) {
      throw new EvidenceException(
          "ceremony:certificate",
          "the administrator's certificate cannot be read: "
              + Name.printable(String.valueOf(e.getMessage())));
    }
  }

  /**
   * Verifies that these are the certificates that {@link #issue} produces.
   *
   * @throws EvidenceException {@code ceremony:certificate}
   */
  static void check(
      Plan plan, Members members, IdentityPublicKey administrator, List<Octets> certificates) {
    List<Certificates.Holder> subjects = subjects(plan, members);
    if (subjects.size() != certificates.size()) {
      throw new EvidenceException(
          "ceremony:certificate",
          "%d temporary certificates, want %d".formatted(certificates.size(), subjects.size()));
    }
    for (int i = 0; i < subjects.size(); i++) {
      verify(
          subjects.get(i).name(),
          toBeSigned(plan, holder(plan, administrator), subjects.get(i)),
          administrator,
          certificates.get(i));
    }
  }

  /**
   * Lists the subjects. An existing ring has none, since its configuration record identifies its
   * parties.
   */
  private static List<Certificates.Holder> subjects(Plan plan, Members members) {
    List<Certificates.Holder> subjects = new ArrayList<>();
    if (plan.addsKeys()) {
      return subjects;
    }
    plan.seats(Role.DEVICE).forEach(seat -> subjects.add(members.deviceHolder(seat.name())));
    plan.agents().forEach(agent -> subjects.add(members.agentHolder(agent)));
    return subjects;
  }

  private static Certificates.Holder holder(Plan plan, IdentityPublicKey key) {
    return new Certificates.Holder(
        plan.ring(), "ceremony", "temporary administrator", Octets.of(key.spki()));
  }

  private static Octets toBeSigned(
      Plan plan, Certificates.Holder issuer, Certificates.Holder subject) {
    return Certificates.toBeSigned(
        issuer, subject, Certificates.ES256, plan.issued(), plan.issued() + VALIDITY.toSeconds());
  }

  private static Octets sign(Octets toBeSigned, IdentitySigner key) {
    byte[] raw = key.sign(toBeSigned.toByteArray());
    ASN1Integer r = coordinate(Arrays.copyOf(raw, COORDINATE_OCTETS));
    ASN1Integer s = coordinate(Arrays.copyOfRange(raw, COORDINATE_OCTETS, raw.length));
    try {
      return Certificates.signed(
          toBeSigned, Certificates.ES256, new DERSequence(r, s).getEncoded(ASN1Encoding.DER));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot encode a signature as DER", e);
    }
  }

  private static ASN1Integer coordinate(byte[] octets) {
    return new ASN1Integer(new BigInteger(1, octets));
  }

  private static void verify(
      String whose, Octets toBeSigned, IdentityPublicKey key, Octets certificate) {
    try {
      X509Certificate read = Certificates.read(certificate);
      if (Octets.of(read.getTBSCertificate()).equals(toBeSigned)) {
        read.verify(
            KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(key.spki())));
        return;
      }
    } catch (GeneralSecurityException e) {
      throw new EvidenceException(
          "ceremony:certificate",
          "the temporary certificate of " + whose + " does not verify: " + e.getMessage());
    }
    throw new EvidenceException(
        "ceremony:certificate",
        "the temporary certificate of " + whose + " does not match the hello message");
  }
}
