package io.countersign.protocol.evidence;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A document for the swa key: the signing input of the ring's next record, and nothing else (I3).
 * Whoever is asked to approve or sign one reads it with this.
 *
 * @param sequence number of the record
 * @param previous hash of the record before it
 * @param further keys that it brings (M26)
 */
public record AdminDocument(long sequence, Octets previous, List<Ring.KeySet> further) {
  /** The one algorithm of records: of another, a device would bind itself to what none can use. */
  public static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;

  /** Longest validity of a request for one: so long a device's vote keeps others waiting. */
  public static final long MAX_VALIDITY_SECONDS = 7L * 24 * 3600;

  public AdminDocument {
    further = List.copyOf(further);
  }

  /**
   * Reads one.
   *
   * @param octets the document
   * @throws EvidenceException {@code content:admin} if it is no signing input of a record under the
   *     swa key, or is to be signed otherwise than a record is; {@code ring-record}, {@code
   *     ring-record:sequence}, {@code ring-record:change} if the record is not the one after the
   *     one in force
   */
  public static AdminDocument read(SigningRequest request, byte[] octets, Ring ring) {
    if (request.algorithm() != ALGORITHM) {
      throw new EvidenceException(
          "content:admin", "a ring's record is signed with " + ALGORITHM.label() + " alone");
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
      throw new EvidenceException("content:admin", "is no record of a ring: " + e.getMessage());
    }
    String swa = Ring.serial(ring.swa().publicKey());
    if (!jws.algorithm().equals("RS256") || !jws.keyId().equals(swa)) {
      throw new EvidenceException("content:admin", "is not for the swa key of this ring");
    }
    RingView now = ring.view();
    RingView next = now.nextUnsigned(jws);
    List<Ring.KeySet> further = Ring.requireProposal(now, next);
    Guards.requireMany(next.record.guards());
    return new AdminDocument(next.record.sequence(), now.hash, further);
  }

  /**
   * The ring as a document would leave it, in whichever version the document is written. A record
   * that carries an unfinished part of a change leaves everything as it is.
   *
   * @throws EvidenceException if it is not a valid next record
   */
  public static RingRecord proposed(byte[] octets, Ring ring) {
    return ring.view().nextUnsigned(parse(octets)).record;
  }

  /** Nothing verifies here: the signature is what is asked for. The parser wants one. */
  private static Jws parse(byte[] octets) {
    String text = new String(octets, StandardCharsets.ISO_8859_1) + ".AA";
    return Jws.parse(text, RingRecord.TYPE, Jws.MAX_CHARS);
  }

  /** Serial of the key that a document is for; empty if it is no signing input of a record. */
  public static Optional<String> signer(byte[] octets) {
    try {
      return Optional.of(parse(octets).keyId());
    } catch (EvidenceException e) {
      return Optional.empty();
    }
  }

  /** Whether it comes after the record in force still. */
  public boolean isNext(Ring ring) {
    return sequence == ring.sequence() + 1 && previous.equals(ring.hash());
  }

  /** The document with its signature, for {@link Ring#next}, which verifies it. */
  public static String signed(byte[] octets, byte[] signature) {
    return new String(octets, StandardCharsets.ISO_8859_1)
        + "."
        + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
  }
}
