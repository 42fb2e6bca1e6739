package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ocsp.ResponseData;
import org.bouncycastle.asn1.ocsp.SingleResponse;
import org.bouncycastle.asn1.x509.TBSCertList;
import org.jspecify.annotations.Nullable;

/** The period for which a certificate, CRL or OCSP response is valid, and the limits on it. */
record Validity(Instant from, Instant until) {
  /** How far a requester's clock may be ahead. */
  private static final Duration SKEW = Duration.ofMinutes(5);

  static Validity of(ASN1Encodable from, @Nullable ASN1Encodable until) {
    if (until == null) {
      throw new Breach("it has no next update, so it would be valid for ever");
    }
    Validity validity = new Validity(Der.time(from), Der.time(until));
    Breach.unless(!validity.until.isBefore(validity.from), "it ends before it begins");
    return validity;
  }

  static void requireCrl(AccessPolicy.Limits limits, Octets content, Optional<Instant> now) {
    if (Bound.MAX_CRL_VALIDITY.in(limits).isPresent()) {
      TBSCertList crl = TbsCrl.of(content).fields();
      of(crl.getThisUpdate(), crl.getNextUpdate()).require(Bound.MAX_CRL_VALIDITY, limits, now);
    }
  }

  static void requireOcsp(AccessPolicy.Limits limits, Octets content, Optional<Instant> now) {
    if (Bound.MAX_OCSP_VALIDITY.in(limits).isPresent()) {
      ResponseData data = Der.parse(content.toByteArray(), ResponseData::getInstance);
      for (ASN1Encodable element : data.getResponses()) {
        SingleResponse one = Der.parse(Der.encoded(element), SingleResponse::getInstance);
        of(one.getThisUpdate(), one.getNextUpdate()).require(Bound.MAX_OCSP_VALIDITY, limits, now);
      }
    }
  }

  /**
   * Applies a bound, if it is set. It also counts from now: otherwise a series of post-dated
   * periods would add up to any length.
   */
  void require(Bound bound, AccessPolicy.Limits limits, Optional<Instant> now) {
    Optional<Integer> seconds = bound.in(limits);
    if (seconds.isEmpty()) {
      return;
    }
    Duration most = Duration.ofSeconds(seconds.get());
    Duration length = Duration.between(from, until);
    String limit = bound.label() + " is " + bound.text(seconds.get());
    Breach.unless(
        length.compareTo(most) <= 0,
        "it is valid for " + Durations.text(length) + ", and " + limit);
    Breach.unlessTimely(
        now.isEmpty() || !until.isAfter(now.get().plus(most).plus(SKEW)),
        "it is post-dated to end at " + until + ", and " + limit);
  }

  void requireNotBackdated(AccessPolicy.Limits limits, Instant now) {
    Bound.MAX_BACKDATING
        .in(limits)
        .ifPresent(seconds ->
            Breach.unlessTimely(
                !from.isBefore(now.minusSeconds(seconds)),
                "it begins at %s, and max-backdating is %s, which includes the time for approval"
                    .formatted(from, Bound.MAX_BACKDATING.text(seconds))));
  }
}
