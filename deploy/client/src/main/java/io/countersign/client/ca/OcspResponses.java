package io.countersign.client.ca;

import io.countersign.client.internal.DocumentDigests;
import java.math.BigInteger;
import java.text.ParseException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERGeneralizedTime;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.ocsp.BasicOCSPResponse;
import org.bouncycastle.asn1.ocsp.CertID;
import org.bouncycastle.asn1.ocsp.CertStatus;
import org.bouncycastle.asn1.ocsp.OCSPObjectIdentifiers;
import org.bouncycastle.asn1.ocsp.OCSPResponse;
import org.bouncycastle.asn1.ocsp.OCSPResponseStatus;
import org.bouncycastle.asn1.ocsp.ResponderID;
import org.bouncycastle.asn1.ocsp.ResponseBytes;
import org.bouncycastle.asn1.ocsp.ResponseData;
import org.bouncycastle.asn1.ocsp.RevokedInfo;
import org.bouncycastle.asn1.ocsp.SingleResponse;
import org.bouncycastle.asn1.oiw.OIWObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extensions;
import org.jspecify.annotations.Nullable;

/** Encodes pre-signed OCSP responses (RFC 5019): one certificate each, signed by the CA itself. */
final class OcspResponses {
  private static final AlgorithmIdentifier SHA1 =
      new AlgorithmIdentifier(OIWObjectIdentifiers.idSHA1, DERNull.INSTANCE);
  private static final @Nullable Extensions NO_EXTENSIONS = null;

  private OcspResponses() {}

  static byte[] toBeSigned(
      Issuer issuer,
      BigInteger serial,
      Optional<Revocation> revocation,
      Instant thisUpdate,
      Instant nextUpdate) {
    DEROctetString keyHash = new DEROctetString(CaKey.identifier(issuer.key().info()));
    DEROctetString nameHash =
        new DEROctetString(DocumentDigests.hash("SHA-1", Der.of(issuer.name())).toByteArray());
    SingleResponse answer =
        new SingleResponse(
            new CertID(SHA1, nameHash, keyHash, new ASN1Integer(serial)),
            revocation.map(OcspResponses::revoked).orElseGet(CertStatus::new),
            time(thisUpdate),
            time(nextUpdate),
            NO_EXTENSIONS);
    return Der.of(
        new ResponseData(
            new ResponderID(keyHash), time(thisUpdate), new DERSequence(answer), NO_EXTENSIONS));
  }

  /**
   * Encloses no certificate: Go's x/crypto/ocsp takes one for a delegated responder's, and demands
   * that the CA signed it. A verifier has the CA's certificate anyway.
   */
  static byte[] signed(byte[] toBeSigned, byte[] signature) {
    BasicOCSPResponse basic =
        new BasicOCSPResponse(
            ResponseData.getInstance(toBeSigned),
            Der.algorithmOf(signature),
            new DERBitString(signature),
            /* certs= */ null);
    return Der.of(
        new OCSPResponse(
            new OCSPResponseStatus(OCSPResponseStatus.SUCCESSFUL),
            new ResponseBytes(
                OCSPObjectIdentifiers.id_pkix_ocsp_basic, new DEROctetString(Der.of(basic)))));
  }

  /**
   * Returns true if the bytes are what {@link #toBeSigned} makes for this status, with a next
   * update after the given time.
   */
  static boolean isCurrent(
      Issuer issuer,
      byte[] toBeSigned,
      BigInteger serial,
      Optional<Revocation> revocation,
      Instant until) {
    try {
      SingleResponse answer =
          SingleResponse.getInstance(
              ResponseData.getInstance(toBeSigned).getResponses().getObjectAt(0));
      Instant thisUpdate = answer.getThisUpdate().getDate().toInstant();
      Instant nextUpdate = answer.getNextUpdate().getDate().toInstant();
      return nextUpdate.isAfter(until)
          && Arrays.equals(
              toBeSigned, toBeSigned(issuer, serial, revocation, thisUpdate, nextUpdate));
    } catch (ParseException | RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types.
      return false;
    }
  }

  /** Returns the signed part of a response, if the key signed it. */
  static Optional<byte[]> verified(CaKey key, byte[] response) {
    try {
      byte[] basic =
          OCSPResponse.getInstance(response).getResponseBytes().getResponse().getOctets();
      return key.signed(basic)
          ? Optional.of(Der.of(BasicOCSPResponse.getInstance(basic).getTbsResponseData()))
          : Optional.empty();
    } catch (RuntimeException e) {
      // As above.
      return Optional.empty();
    }
  }

  private static CertStatus revoked(Revocation entry) {
    return new CertStatus(
        entry.reason() == RevocationReason.UNSPECIFIED
            ? new RevokedInfo(time(entry.time()))
            : new RevokedInfo(time(entry.time()), CRLReason.lookup(entry.reason().code())));
  }

  private static ASN1GeneralizedTime time(Instant instant) {
    return new DERGeneralizedTime(Date.from(instant));
  }
}
