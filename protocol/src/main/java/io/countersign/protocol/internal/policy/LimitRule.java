package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies a key's limits to content that has passed the {@link SigningRule}. */
public final class LimitRule {
  /** The check code of content that is outside the limits of its key. */
  public static final String CHECK = Breach.CHECK;

  /** The check code of a time that is too far from the clock. An honest sender can be too late. */
  public static final String TIME_CHECK = Breach.TIME_CHECK;

  private LimitRule() {}

  /**
   * Requires that the content is within the key's limits.
   *
   * @param now the caller's own clock
   * @throws EvidenceException {@code content:limit}, {@code content:time}
   */
  public static void require(
      Ring ring, Ring.KeySet key, SigningRequest request, @Nullable Octets content, Instant now) {
    requireFormat(ring, key, request, content);
    check(ring, key, request.purpose(), content, Optional.of(now));
  }

  /**
   * Applies only the limit format. Without the content, it checks the request's fields.
   *
   * @throws EvidenceException {@code content:limit}
   */
  public static void requireFormat(
      Ring ring, Ring.KeySet key, SigningRequest request, @Nullable Octets content) {
    FileLimits.of(ring.policy().limits(key.name()))
        .ifPresent(
            limits -> run(key, () -> FormatRule.require(ring, key, limits, request, content)));
  }

  /** As {@link #require}, without the checks that need the time of signing. */
  public static void requireTimeless(Ring ring, Ring.KeySet key, String purpose, Octets content) {
    check(ring, key, purpose, content, Optional.empty());
  }

  /** Returns how far the time in a key's time stamps may be from a device's clock. */
  public static Duration timeTolerance(Ring ring, String key) {
    return Duration.ofSeconds(
        Bound.TIME_TOLERANCE.in(ring.policy().limits(key)).orElse(Bound.DEFAULT_TOLERANCE));
  }

  /**
   * Returns true if the time in a TSTInfo without signed attributes is checked too. Rings with
   * records before version 3 sign one with any time, as earlier releases do.
   */
  public static boolean checksBareTimeStamps(Ring ring) {
    return Feature.POLICY.in(ring.formatVersion());
  }

  private static void check(
      Ring ring, Ring.KeySet key, String purpose, @Nullable Octets content, Optional<Instant> now) {
    AccessPolicy.Limits limits = ring.policy().limits(key.name());
    // Content that is needed and missing fails to parse.
    Octets bytes = content == null ? Octets.of(new byte[0]) : content;
    Runnable check =
        switch (RequestKind.of(purpose)) {
          case X509 -> () -> CertificateLimits.require(limits, key.verificationKey(), bytes, now);
          case SSH -> () -> SshLimits.require(limits, key.verificationKey(), bytes, now);
          case CRL -> () -> Validity.requireCrl(limits, bytes, now);
          case OCSP -> () -> Validity.requireOcsp(limits, bytes, now);
          case TIMESTAMP -> () -> requireTimeStamp(ring, key, bytes, now);
          case DOCUMENT,
              CSR,
              CMS,
              JWS,
              LICENCE,
              ADMIN,
              BATCH,
              GRANT,
              SLICE,
              UNLOCK,
              UNWRAP,
              UNKNOWN ->
              () -> {};
        };
    run(key, check);
  }

  private static void run(Ring.KeySet key, Runnable check) {
    try {
      check.run();
    } catch (Breach e) {
      throw refusal(e.check(), key, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types, casts included.
      throw refusal(CHECK, key, "it is malformed: " + Printable.cause(e));
    }
  }

  private static void requireTimeStamp(
      Ring ring, Ring.KeySet key, Octets content, Optional<Instant> now) {
    Duration tolerance = timeTolerance(ring, key.name());
    if (TimeStampAttributes.isSet(content)) {
      TimeStampAttributes.require(content, tolerance, now);
    } else if (checksBareTimeStamps(ring)) {
      TimeStampAttributes.requireBare(content, tolerance, now);
    }
  }

  private static EvidenceException refusal(String check, Ring.KeySet key, String cause) {
    return new EvidenceException(
        check,
        "key %s may not sign this: %s; 'countersign key limits %s' shows its limits"
            .formatted(key.name(), cause, key.name()));
  }
}
