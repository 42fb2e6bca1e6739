package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.x509.CrlContents;
import io.countersign.protocol.internal.x509.RevokedEntry;
import io.countersign.protocol.internal.x509.RevokedSet;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.text.ParseException;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.ocsp.CertID;
import org.bouncycastle.asn1.ocsp.CertStatus;
import org.bouncycastle.asn1.ocsp.ResponseData;
import org.bouncycastle.asn1.ocsp.RevokedInfo;
import org.bouncycastle.asn1.ocsp.SingleResponse;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/**
 * The devices' rule that no CRL or OCSP response undoes a revocation. One key is one CA: the
 * issuer's name does not matter, because a verifier may take two encodings for the same name.
 */
public final class RevocationRule {
  /** The check code. An honest coordinator fails it after a restore. */
  public static final String CHECK = "ca:behind";

  private static final int REVOKED = 1;

  private RevocationRule() {}

  /** Returns the next step after a refusal. */
  public static String remedy(String key) {
    return "run 'countersign ca crl --recover --key %s', with --ssh for an OpenSSH CA"
        .formatted(key);
  }

  /**
   * Requires that a CRL may follow those that are known.
   *
   * @throws EvidenceException {@code ca:behind}
   */
  public static void requireCrl(String key, KnownCrl known, CrlContents crl) {
    if (crl.digest().equals(known.digest())) {
      return;
    }
    if (crl.complete()
        && crl.number().signum() >= 0
        && crl.number().compareTo(known.number()) <= 0) {
      throw behind(
          key,
          "this CRL has number %s, and there is another with number %s"
              .formatted(crl.number(), known.number()));
    }
    boolean onlyChanges = known.number().signum() >= 0 && crl.base().compareTo(known.number()) >= 0;
    Stream<RevokedEntry> needed =
        known.revoked().entries().stream()
            .filter(entry -> !onlyChanges || crl.revoked().has(entry.serial()));
    Optional<BigInteger> undone =
        Stream.concat(
                crl.provisional().stream().filter(known.revoked()::has),
                needed.filter(crl.revoked()::lacks).map(RevokedEntry::serial))
            .findFirst();
    if (undone.isPresent()) {
      throw behind(
          key, "this CRL drops or weakens the revocation of serial " + undone.get().toString(16));
    }
  }

  /**
   * Requires that a CRL moves no known revocation into the future, since Java accepts a certificate
   * until then.
   *
   * @throws EvidenceException {@code ca:behind}
   */
  public static void requireDates(String key, KnownCrl known, CrlContents crl, Instant now) {
    for (RevokedEntry entry : crl.revoked().entries()) {
      if (known.revoked().isPostponed(entry.serial(), entry.time(), latest(now))) {
        throw behind(
            key, "this CRL postpones the revocation of serial " + entry.serial().toString(16));
      }
    }
  }

  private static long latest(Instant now) {
    return now.getEpochSecond() + SignedRequest.CLOCK_SKEW_SECONDS;
  }

  /**
   * Requires that a certificate does not have a revoked serial number. Once it had expired, it
   * would end the revocation of the other.
   *
   * @throws EvidenceException {@code ca:serial}
   */
  public static void requireCertificate(RevokedSet revoked, Octets content) {
    ASN1Sequence fields = ASN1Sequence.getInstance(content.toByteArray());
    int at = fields.getObjectAt(0) instanceof ASN1TaggedObject ? 1 : 0;
    if (fields.getObjectAt(at) instanceof ASN1Integer serial && revoked.has(serial.getValue())) {
      throw new EvidenceException(
          "ca:serial",
          "serial %s is revoked: issue the certificate under another"
              .formatted(serial.getValue().toString(16)));
    }
  }

  /**
   * Requires that an OCSP response gives no other status to what a CA has revoked.
   *
   * @param signer the CA's key, or that of a responder, whose answers name the CA by its key's hash
   * @throws EvidenceException {@code ca:behind}
   * @throws IllegalArgumentException if the response is malformed
   */
  public static void requireOcsp(
      String signer, Ring.KeySet ca, RevokedSet revoked, Octets content, Instant now) {
    for (ASN1Encodable element : ResponseData.getInstance(content.toByteArray()).getResponses()) {
      SingleResponse answer = SingleResponse.getInstance(element);
      BigInteger serial = answer.getCertID().getSerialNumber().getValue();
      if (revoked.has(serial)
          && (!isFinal(answer.getCertStatus())
              || revoked.isPostponed(serial, timeOf(answer.getCertStatus()), latest(now)))
          && (signer.equals(ca.name()) || names(answer.getCertID(), ca))) {
        throw behind(
            ca.name(), "this response undoes the revocation of serial " + serial.toString(16));
      }
    }
  }

  private static boolean isFinal(CertStatus status) {
    if (status.getTagNo() != REVOKED) {
      return false;
    }
    CRLReason reason = RevokedInfo.getInstance(status.getStatus()).getRevocationReason();
    return reason == null || RevokedEntry.isFinal(reason.getValue().intValue());
  }

  private static long timeOf(CertStatus revoked) {
    try {
      ASN1GeneralizedTime time = RevokedInfo.getInstance(revoked.getStatus()).getRevocationTime();
      return time.getDate().toInstant().getEpochSecond();
    } catch (ParseException unreadable) {
      return Long.MAX_VALUE;
    }
  }

  /** With an unknown hash function, an answer may be about any CA. */
  private static boolean names(CertID id, Ring.KeySet ca) {
    byte[] key =
        SubjectPublicKeyInfo.getInstance(ca.verificationKey().getEncoded())
            .getPublicKeyData()
            .getBytes();
    try {
      MessageDigest hash = MessageDigest.getInstance(id.getHashAlgorithm().getAlgorithm().getId());
      return MessageDigest.isEqual(hash.digest(key), id.getIssuerKeyHash().getOctets());
    } catch (NoSuchAlgorithmException unknown) {
      return true;
    }
  }

  private static EvidenceException behind(String key, String cause) {
    return new EvidenceException(CHECK, cause + ": " + remedy(key));
  }
}
