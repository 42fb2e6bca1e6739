package io.countersign.protocol.internal.policy;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.time.internal.Durations;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Boolean;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.pkcs.Attribute;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;

/**
 * The signed attributes of a time-stamp token (RFC 3161). They hold only the digest of the TSTInfo,
 * so one more attribute carries a copy, from which each device checks the digest and the time.
 */
public final class TimeStampAttributes {
  /** The type of the attribute whose value is the TSTInfo: the identifier of that content type. */
  public static final ASN1ObjectIdentifier COPY = PKCSObjectIdentifiers.id_ct_TSTInfo;

  /** All that a token may have. Any other attribute could state another time. */
  private static final Set<ASN1ObjectIdentifier> TYPES =
      Set.of(
          PKCSObjectIdentifiers.pkcs_9_at_contentType,
          PKCSObjectIdentifiers.pkcs_9_at_messageDigest,
          PKCSObjectIdentifiers.id_aa_signingCertificateV2,
          COPY);

  private static final Map<Integer, String> HASHES =
      Map.of(32, "SHA-256", 48, "SHA-384", 64, "SHA-512");

  /** The position of genTime in a TSTInfo. Accuracy and ordering follow it. */
  private static final int TIME = 4;

  private TimeStampAttributes() {}

  static boolean isSet(Octets content) {
    return content.length() > 0 && content.toByteArray()[0] == (BERTags.SET | BERTags.CONSTRUCTED);
  }

  static void require(Octets content, Duration tolerance, Optional<Instant> now) {
    Map<ASN1ObjectIdentifier, ASN1Encodable> values = new HashMap<>();
    for (ASN1Encodable element : Der.parse(content.toByteArray(), ASN1Set::getInstance)) {
      Attribute attribute = Der.parse(Der.encoded(element), Attribute::getInstance);
      ASN1Set its = attribute.getAttrValues();
      Breach.unless(
          its.size() == 1 && values.put(attribute.getAttrType(), its.getObjectAt(0)) == null,
          "an attribute is repeated, or has not exactly one value");
    }
    Breach.unless(
        values.keySet().equals(TYPES)
            && COPY.equals(values.get(PKCSObjectIdentifiers.pkcs_9_at_contentType)),
        "a time stamp has exactly four attributes: the content type TSTInfo, the message digest,"
            + " the signing certificate (version 2) and a copy of the TSTInfo");
    ASN1Sequence info = ASN1Sequence.getInstance(values.get(COPY));
    byte[] digest =
        ASN1OctetString.getInstance(values.get(PKCSObjectIdentifiers.pkcs_9_at_messageDigest))
            .getOctets();
    Breach.unless(
        isDigestOf(Der.encoded(info), digest),
        "the message digest is not that of the enclosed TSTInfo");
    requireTime(info, tolerance, now);
    requireAccuracy(info, tolerance);
  }

  /** Checks a TSTInfo that is signed directly. Some verifiers accept that as a token. */
  static void requireBare(Octets content, Duration tolerance, Optional<Instant> now) {
    requireTime(Der.parse(content.toByteArray(), ASN1Sequence::getInstance), tolerance, now);
  }

  private static void requireTime(ASN1Sequence info, Duration tolerance, Optional<Instant> now) {
    Instant time = Der.time(ASN1GeneralizedTime.getInstance(info.getObjectAt(TIME)));
    now.ifPresent(own ->
        Breach.unlessTimely(
            Duration.between(time, own).abs().compareTo(tolerance) <= 0,
            "its time is %s, the clock here says %s, and time-tolerance is %s"
                .formatted(time, own, Durations.text(tolerance))));
  }

  /** A token must not claim more than the devices have checked. */
  private static void requireAccuracy(ASN1Sequence info, Duration tolerance) {
    Breach.unless(
        info.size() > TIME + 1
            && info.getObjectAt(TIME + 1) instanceof ASN1Sequence accuracy
            && accuracy.size() > 0
            && accuracy.getObjectAt(0) instanceof ASN1Integer seconds
            && seconds.longValueExact() >= tolerance.toSeconds(),
        "its accuracy must be stated, and be no finer than " + Durations.text(tolerance));
    for (ASN1Encodable field : info) {
      Breach.unless(!(field instanceof ASN1Boolean), "it claims that tokens are ordered");
    }
  }

  private static boolean isDigestOf(byte[] info, byte[] digest) {
    String hash = HASHES.get(digest.length);
    try {
      return hash != null
          && MessageDigest.isEqual(MessageDigest.getInstance(hash).digest(info), digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + hash, e);
    }
  }
}
