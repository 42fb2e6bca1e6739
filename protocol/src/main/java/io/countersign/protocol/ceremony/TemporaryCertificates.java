package io.countersign.protocol.ceremony;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.internal.x509.Certificates;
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
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERSequence;

/**
 * The certificates that the temporary administrator issues to devices and approvers before the
 * admin key exists. Nothing relies on them after the ceremony, when the administrator's key is
 * destroyed.
 *
 * <p>If the plan names an administrator's card, that card signs them all, and also certifies the
 * key with which the table signs its messages. Otherwise the table's key is the administrator's.
 */
final class TemporaryCertificates {
  /** Their usual validity, counted from the plan's issue time. */
  static final Duration VALIDITY = Duration.ofDays(1);

  private static final int COORDINATE_OCTETS = 32;

  private TemporaryCertificates() {}

  /**
   * The issuer of the temporary certificates.
   *
   * @param isCard true for the plan's card, false for the table's key
   */
  private record Issuer(Certificates.Holder holder, boolean isCard) {
    static Issuer of(Plan plan, IdentityPublicKey table) {
      Optional<Enrolment> card = plan.access().administratorCard();
      Octets key =
          card.map(one -> Octets.ofHex(one.userKey())).orElseGet(() -> Octets.of(table.spki()));
      return new Issuer(
          new Certificates.Holder(plan.ring(), "ceremony", "temporary administrator", key),
          card.isPresent());
    }

    Certificates.Holder table(IdentityPublicKey key) {
      return isCard
          ? new Certificates.Holder(holder.ring(), "ceremony", Plan.TABLE, Octets.of(key.spki()))
          : holder;
    }

    Octets toBeSigned(Plan plan, Certificates.Holder subject) {
      return Certificates.toBeSigned(
          holder,
          subject,
          isCard ? Certificates.RS256 : Certificates.ES256,
          plan.issued(),
          plan.access().temporaryEnd(plan).getEpochSecond());
    }

    Octets issue(
        Plan plan, Certificates.Holder subject, IdentitySigner table, Optional<Jws.Signer> card) {
      Octets toBeSigned = toBeSigned(plan, subject);
      if (!isCard) {
        return sign(toBeSigned, table);
      }
      Jws.Signer signer =
          card.orElseThrow(() -> new IllegalStateException("the administrator's card is not open"));
      return Certificates.signed(
          toBeSigned, Certificates.RS256, signer.sign(toBeSigned.toByteArray()));
    }
  }

  /** Returns the certificate of the table's key. */
  static Octets administrator(Plan plan, IdentitySigner key, Optional<Jws.Signer> card) {
    Issuer issuer = Issuer.of(plan, key.publicKey());
    return issuer.issue(plan, issuer.table(key.publicKey()), key, card);
  }

  /**
   * Issues certificates to all devices, then to all approvers, in the plan's order. An
   * administrator's card adds its own.
   */
  static List<Octets> issue(
      Plan plan, Members members, IdentitySigner key, Optional<Jws.Signer> card) {
    Issuer issuer = Issuer.of(plan, key.publicKey());
    return subjects(plan, members, issuer).stream()
        .map(subject -> issuer.issue(plan, subject, key, card))
        .toList();
  }

  /**
   * Verifies the certificate of the table's key and returns that key.
   *
   * @throws EvidenceException {@code ceremony:certificate}
   */
  static IdentityPublicKey administratorKey(Plan plan, Octets certificate) {
    try {
      IdentityPublicKey key =
          IdentityPublicKey.fromSpki(Certificates.read(certificate).getPublicKey().getEncoded());
      Issuer issuer = Issuer.of(plan, key);
      verify(plan, issuer, issuer.table(key), certificate);
      return key;
    } catch (CertificateException | IllegalArgumentException e) {
      throw new EvidenceException(
          "ceremony:certificate",
          "the administrator's certificate cannot be read: " + Printable.cause(e));
    }
  }

  /**
   * Verifies that these are the certificates that {@link #issue} produces.
   *
   * @throws EvidenceException {@code ceremony:certificate}
   */
  static void check(
      Plan plan, Members members, IdentityPublicKey table, List<Octets> certificates) {
    Issuer issuer = Issuer.of(plan, table);
    List<Certificates.Holder> subjects = subjects(plan, members, issuer);
    if (subjects.size() != certificates.size()) {
      throw new EvidenceException(
          "ceremony:certificate",
          "%d temporary certificates, want %d".formatted(certificates.size(), subjects.size()));
    }
    for (int i = 0; i < subjects.size(); i++) {
      verify(plan, issuer, subjects.get(i), certificates.get(i));
    }
  }

  /**
   * Lists the subjects. An existing ring has none, since its configuration record identifies its
   * parties.
   */
  private static List<Certificates.Holder> subjects(Plan plan, Members members, Issuer issuer) {
    List<Certificates.Holder> subjects = new ArrayList<>();
    if (plan.addsKeys()) {
      return subjects;
    }
    plan.seats(Role.DEVICE).forEach(seat -> subjects.add(members.deviceHolder(seat.name())));
    plan.distinctAgents().forEach(agent -> subjects.add(members.agentHolder(agent)));
    subjects.replaceAll(subject ->
        Optional.ofNullable(members.made().get(subject.name()))
            .map(unit -> subject.stating(unit.extension()))
            .orElse(subject));
    if (issuer.isCard()) {
      subjects.add(issuer.holder());
    }
    return subjects;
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
      Plan plan, Issuer issuer, Certificates.Holder subject, Octets certificate) {
    String whose = subject.name();
    try {
      X509Certificate read = Certificates.read(certificate);
      Octets signed = Octets.of(read.getTBSCertificate());
      // The transcripts of releases up to 0.2.0 have certificates that name no hardware.
      if (signed.equals(issuer.toBeSigned(plan, subject))
          || signed.equals(issuer.toBeSigned(plan, subject.stating()))) {
        read.verify(
            KeyFactory.getInstance(issuer.isCard() ? "RSA" : "EC")
                .generatePublic(new X509EncodedKeySpec(issuer.holder().spki().toByteArray())));
        return;
      }
    } catch (GeneralSecurityException e) {
      throw new EvidenceException(
          "ceremony:certificate",
          "the temporary certificate of " + whose + " does not verify: " + e.getMessage());
    }
    throw new EvidenceException(
        "ceremony:certificate",
        "the temporary certificate of " + whose + " does not match the plan and the hello message");
  }
}
