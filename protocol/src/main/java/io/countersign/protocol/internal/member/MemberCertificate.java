package io.countersign.protocol.internal.member;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.key.AdminKey;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;
import org.bouncycastle.asn1.x509.Extension;
import org.jspecify.annotations.Nullable;

/**
 * The X.509 certificate of one approver or party under the admin key: besides records, the only
 * thing that this key signs. Every byte follows from the current record, so a requester chooses
 * nothing but the member, and the certificate states nothing that the record does not.
 *
 * @param member a name, or {@link #share} for the certificate of a device's verification keys
 * @param toBeSigned the TBSCertificate, DER
 */
public record MemberCertificate(String member, Octets toBeSigned, AdminKey issuer) {
  /** The purpose that a request for such a certificate names. */
  public static final String PURPOSE = "x509";

  /** The name of such a request is this prefix and the name of the member. */
  public static final String NAME_PREFIX = "certificate-of-";

  static final String CHECK = "content:certificate";

  private static final int SERIAL_DIGITS = 32;

  /**
   * Derives a member's certificate. It begins when the member's enrolment or TLS certificate was
   * made, and ends with their card or TLS certificate.
   *
   * @throws EvidenceException {@code content:certificate} if the ring's records are older than
   *     version 3, or there is no such active member
   */
  public static MemberCertificate of(Ring ring, String member) {
    require(
        Feature.POLICY.in(ring.formatVersion()),
        "the admin key issues certificates only once the ring has records of version 3: run 'countersign ring upgrade' first");
    int dot = member.indexOf('.');
    if (dot >= 0) {
      String device = member.substring(0, dot);
      Extension shares = ShareStatement.of(ring, device, member.substring(dot + 1));
      return ofParty(ring, ring.party(device).orElseThrow(), "share", member, shares);
    }
    Optional<Ring.Party> party = ring.party(member);
    if (party.isPresent()) {
      return ofParty(ring, party.get(), party.get().role().label(), member);
    }
    Optional<Ring.Agent> agent = ring.agent(member);
    require(
        agent.isPresent(),
        "there is no member '" + Name.printable(member) + "' in ring " + ring.name());
    Ring.Agent found = agent.orElseThrow();
    require(!ring.revokes(found), member + " is revoked and gets no certificate");
    return derive(
        ring,
        new Certificates.Holder(
            ring.name(), "agent", member, Octets.of(found.userKey().getEncoded())),
        enrolled(ring, member),
        found.notAfter());
  }

  /** Returns the name under which a device's shares of a key are certified. No member has a dot. */
  public static String share(String device, String key) {
    return device + "." + key;
  }

  private static MemberCertificate ofParty(
      Ring ring, Ring.Party party, String unit, String name, Extension... facts) {
    require(!ring.revokes(party.name()), party.name() + " is revoked and gets no certificate");
    return derive(
        ring,
        new Certificates.Holder(ring.name(), unit, name, Octets.of(party.identity().spki()))
            .stating(facts),
        party.tls().getNotBefore().toInstant().getEpochSecond(),
        party.tls().getNotAfter().toInstant().getEpochSecond());
  }

  /**
   * Returns when a card was enrolled, or the current record's date if that is earlier or unknown.
   */
  private static long enrolled(Ring ring, String agent) {
    AccessPolicy policy = ring.policy();
    long issued = ring.record().issued();
    return policy
        .person(agent)
        .map(AccessPolicy.Person::enrolment)
        .or(() -> policy.machine(agent).map(AccessPolicy.Machine::enrolment))
        .filter(enrolment -> !enrolment.isEmpty())
        .map(enrolment -> Math.min(issued, Enrolment.verified(enrolment).created()))
        .orElse(issued);
  }

  private static MemberCertificate derive(
      Ring ring, Certificates.Holder subject, long from, long to) {
    require(
        from < to && to <= SigningRequest.LAST_SECOND,
        "the validity of " + subject.name() + " has no usable end: renew it first");
    AdminKey admin = AdminKey.of(ring);
    Certificates.Holder issuer =
        new Certificates.Holder(
            ring.name(), "authority", RingRecord.SWA, Octets.of(admin.key().getEncoded()));
    // One key may get several certificates, and no two may share a serial number (RFC 5280,
    // 4.1.2.2).
    String content =
        Certificates.toBeSigned(issuer, subject, admin.certificateAlgorithm(), from, to)
            .sha256()
            .hex();
    Octets serial = Octets.ofHex(content.substring(0, SERIAL_DIGITS));
    return new MemberCertificate(
        subject.name(),
        Certificates.toBeSigned(issuer, subject, admin.certificateAlgorithm(), from, to, serial),
        admin);
  }

  /** Returns the only name that the request may have. */
  public String requestName() {
    return NAME_PREFIX + member;
  }

  /** Returns the certificate, DER, given the admin key's signature. */
  public Octets signed(Octets signature) {
    return Certificates.signed(toBeSigned, issuer.certificateAlgorithm(), signature.toByteArray());
  }

  /**
   * Returns true if a request asks the admin key for a certificate. {@link #require} must then
   * pass.
   */
  public static boolean isRequested(SigningRequest request) {
    return request.key().equals(RingRecord.SWA) && RequestKind.of(request) == RequestKind.X509;
  }

  /**
   * Returns true if a request is for exactly a member's certificate. It compares digests, for
   * verifiers who do not have the document.
   */
  public static boolean isRequested(Ring ring, SigningRequest request) {
    try {
      requireRequest(ring, request);
      return true;
    } catch (EvidenceException e) {
      return false;
    }
  }

  /**
   * Requires that a request encloses exactly the certificate of the member that it names.
   *
   * @throws EvidenceException {@code content:certificate}, {@code request:digest}
   */
  public static void require(Ring ring, SignedRequest signed, @Nullable Octets content) {
    Octets expected = requireRequest(ring, signed.request()).toBeSigned();
    require(
        content != null
            && expected.equals(content)
            && signed.request().form().equals(SigningRequest.FORM_CONTENT),
        "the certificate must be enclosed with its request");
    signed.requireContent(expected.toByteArray());
  }

  private static MemberCertificate requireRequest(Ring ring, SigningRequest request) {
    require(
        isRequested(request)
            && request.name().startsWith(NAME_PREFIX)
            && request.algorithm() == AdminKey.of(ring).algorithm(),
        "the admin key certifies only members of its ring: use 'countersign member certificate'");
    MemberCertificate certificate = of(ring, request.name().substring(NAME_PREFIX.length()));
    require(
        certificate.issuer().digest(certificate.toBeSigned()).hex().equals(request.digest()),
        "it is not the certificate that the current record gives %s: run 'countersign member certificate' again"
            .formatted(certificate.member()));
    return certificate;
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException(CHECK, detail);
    }
  }
}
