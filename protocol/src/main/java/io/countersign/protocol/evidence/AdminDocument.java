package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.key.AdminKey;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A proposed configuration record, parsed from a request to the admin key. That key signs only the
 * signing input of the ring's next record (I3). Approvers and devices validate it with this class.
 *
 * @param sequence number of the record
 * @param previous hash of the preceding record
 * @param further the keys that it adds
 */
public record AdminDocument(long sequence, Octets previous, List<Ring.KeySet> further) {
  /** The only algorithm with which an RSA admin key signs records. */
  public static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;

  /**
   * Maximum validity of a request for a record, and so the longest that one vote blocks competing
   * records.
   */
  public static final long MAX_VALIDITY_SECONDS = 7L * 24 * 3600;

  public AdminDocument {
    further = List.copyOf(further);
  }

  /**
   * Parses and validates a proposed record.
   *
   * @param octets the document
   * @throws EvidenceException {@code content:admin} if it is not a record's signing input for the
   *     admin key, or the request's algorithm or validity is not allowed; {@code ring-record},
   *     {@code ring-record:sequence} or {@code ring-record:change} if it is not a valid successor
   *     of the current record
   */
  public static AdminDocument read(SigningRequest request, byte[] octets, Ring ring) {
    AdminKey admin = AdminKey.of(ring);
    if (request.algorithm() != admin.algorithm()) {
      throw new EvidenceException(
          "content:admin",
          "a ring's record is signed with " + admin.algorithm().label() + " alone");
    }
    if (request.notAfter() - request.notBefore() > MAX_VALIDITY_SECONDS) {
      throw new EvidenceException(
          "content:admin",
          "a request for a ring's record is valid for " + MAX_VALIDITY_SECONDS + " s at most");
    }
    Jws jws;
    try {
      jws = parse(octets);
    } catch (EvidenceException e) {
      throw new EvidenceException(
          "content:admin", "is not a ring's configuration record: " + e.getMessage());
    }
    if (!admin.isNamedBy(jws)) {
      throw new EvidenceException("content:admin", "is not for the swa key of this ring");
    }
    RingView now = ring.view();
    RingView next = now.nextUnsigned(jws);
    List<Ring.KeySet> further = RingSuccession.checkProposed(now, next);
    GuardRules.requireEraseMajority(next.record.guards());
    return new AdminDocument(next.record.sequence(), now.hash, further);
  }

  /**
   * Returns the configuration that a document of any version would produce. A record that carries
   * an incomplete change leaves the configuration as it is.
   *
   * @throws EvidenceException if it is not a valid next record
   */
  public static Configuration proposedConfiguration(byte[] octets, Ring ring) {
    return ring.view().nextUnsigned(parse(octets)).configuration();
  }

  /**
   * Returns the owner consents that must follow a document's signature, in the order of the keys.
   *
   * @throws EvidenceException if it is not a valid next record
   */
  public static List<OwnerConsent> attachedConsents(byte[] octets, Ring ring) {
    return ring.view().nextUnsigned(parse(octets)).attachedConsents;
  }

  /**
   * Returns the format version that the ring has once a document is applied.
   *
   * @throws EvidenceException if it is not a valid next record
   */
  public static int proposedVersion(byte[] octets, Ring ring) {
    return ring.view().nextUnsigned(parse(octets)).formatVersion;
  }

  /**
   * One record's part of a change that spans several records.
   *
   * @param number counted from 1
   * @param from where the part begins in the text of the change
   * @param to where it ends
   * @param length of the whole text
   */
  public record Part(int number, int from, int to, int length) {
    /** Returns true for the part with which the whole change takes effect. */
    public boolean isLast() {
      return to == length;
    }
  }

  /**
   * Returns which part of a larger change a document is, or empty if it holds a whole change.
   *
   * @throws EvidenceException if it is not a record, or does not continue the earlier parts
   */
  public static Optional<Part> part(byte[] octets, Ring ring) {
    byte[] payload = parse(octets).payload().toByteArray();
    if (Json.version("ring-record", payload, Versions.RECORDS) == RingRecord.VERSION) {
      return Optional.empty();
    }
    ChangeRecord record = Json.read("ring-record", payload, ChangeRecord.class);
    PendingChanges carried = ring.view().pending.plus(record);
    return record.offset() == 0 && record.completesChanges()
        ? Optional.empty()
        : Optional.of(
            new Part(carried.parts(), record.offset(), carried.text().length(), record.length()));
  }

  /** Parses a signing input, adding the dummy signature that the parser requires. */
  private static Jws parse(byte[] octets) {
    String text = new String(octets, StandardCharsets.ISO_8859_1) + ".AA";
    return Jws.parse(text, RingRecord.TYPE, Jws.MAX_CHARS);
  }

  /**
   * Returns the serial of the key that is to sign a document, or empty if it is not a record's
   * signing input.
   */
  public static Optional<String> signer(byte[] octets) {
    try {
      return Optional.of(parse(octets).keyId());
    } catch (EvidenceException e) {
      return Optional.empty();
    }
  }

  /** Returns true if this is still the successor of the current record. */
  public boolean isNext(Ring ring) {
    return sequence == ring.sequence() + 1 && previous.equals(ring.hash());
  }

  /** Joins a document and its signature into a compact JWS, for {@link Ring#next} to verify. */
  public static String signed(byte[] octets, byte[] signature) {
    return new String(octets, StandardCharsets.ISO_8859_1)
        + "."
        + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
  }
}
