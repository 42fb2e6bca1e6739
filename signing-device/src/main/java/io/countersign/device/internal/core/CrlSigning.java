package io.countersign.device.internal.core;

import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.ledger.DeviceEvent.CrlNoted;
import io.countersign.device.internal.ledger.KnownCrls;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.KnownCrl;
import io.countersign.protocol.internal.policy.RevocationRule;
import io.countersign.protocol.internal.x509.CrlContents;
import io.countersign.protocol.internal.x509.RevokedSet;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal.Code;
import io.countersign.protocol.wire.Wire;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link RevocationRule} to what a device signs.
 *
 * <p>A vote binds nothing, because the other signers' people may not have approved. A CRL is
 * checked again, and logged, just before the share is used on it. So of two CRLs that this device
 * helps to sign, the later has the revocations of the earlier. An OCSP response is checked at the
 * vote only: a coordinator that delays it gains no more than by keeping the signed response.
 */
final class CrlSigning {
  private CrlSigning() {}

  /**
   * Checks the content of a vote, and returns the pending CRLs that follow from that vote.
   *
   * @throws io.countersign.protocol.evidence.EvidenceException {@code ca:behind}
   * @throws RefusalException {@code content:kind} if the content cannot be compared
   */
  static PendingCrls beforeVote(
      CoreState state,
      Ring ring,
      PrepareChecks.Checked checked,
      @Nullable Octets content,
      Instant now) {
    SigningRequest request = checked.request().request();
    KnownCrls known = state.ledger().crls();
    if (content != null && RequestKind.of(request) == RequestKind.OCSP) {
      for (Ring.KeySet ca : ring.keys()) {
        RevokedSet revoked = known.of(ca).revoked();
        if (revoked.size() > 0) {
          RevocationRule.requireOcsp(request.key(), ca, revoked, content, now);
        }
      }
    }
    KnownCrl own = known.of(checked.key());
    if (content != null
        && own.revoked().size() > 0
        && RequestKind.of(request) == RequestKind.X509
        && ContentKind.ofSigningInput(content.toByteArray()).isPresent()) {
      RevocationRule.requireCertificate(own.revoked(), content);
    }
    if (content == null || !isCrl(request)) {
      return state.crls();
    }
    Optional<CrlContents> crl = read(content, own);
    crl.ifPresent(next -> RevocationRule.requireCrl(request.key(), own, next));
    crl.ifPresent(next -> RevocationRule.requireDates(request.key(), own, next, now));
    return state.crls().with(new PendingCrls.Voted(checked.request().id(), crl));
  }

  private static Optional<CrlContents> read(Octets content, KnownCrl known) {
    // The purpose also allows a finished CRL, whose signature makes no CRL.
    if (content.length() <= Wire.MAX_CONTENT
        && ContentKind.ofSigningInput(content.toByteArray()).isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(CrlContents.of(content));
    } catch (IllegalArgumentException e) {
      if (known.revoked().size() == 0) {
        return Optional.empty();
      }
      throw new RefusalException(
          Code.NOT_AUTHORIZED,
          "content:kind",
          "this CRL cannot be compared with the key's revocations (%s): encode it in DER"
              .formatted(e.getMessage()));
    }
  }

  /**
   * Checks and logs the CRL of an attempt whose share is about to be used for the first time. If
   * the handout is then refused, this step is dropped with it.
   *
   * @throws io.countersign.protocol.evidence.EvidenceException {@code ca:behind}
   * @throws RefusalException {@code attempt:retired} if the CRL is no longer in memory
   */
  static Step beforeHandout(Step step, AttemptCheck.Known attempt) {
    AttemptLedger ledger = step.state().ledger();
    if (!isCrl(ledger.request(attempt.request()).orElseThrow().request())
        || attempt.attempt().handedOut()
        || attempt.attempt().place().isPresent()) {
      return step;
    }
    PendingCrls pending = step.state().crls();
    Optional<CrlContents> crl =
        pending
            .find(attempt.request())
            .orElseThrow(() ->
                new RefusalException(
                    Code.ATTEMPT_USED,
                    "attempt:retired",
                    "this device no longer has the CRL that it voted for: plan a new attempt"))
            .crl();
    Step next = step.with(step.state().with(pending.without(attempt.request())));
    if (crl.isEmpty()) {
      return next;
    }
    RevocationRule.requireCrl(attempt.key().name(), ledger.crls().of(attempt.key()), crl.get());
    return noted(next, attempt.key(), crl.get());
  }

  /** Logs what a CRL adds to the device's knowledge, if it is complete. */
  static Step noted(Step step, Ring.KeySet key, CrlContents crl) {
    Step next = step;
    if (crl.complete()) {
      for (CrlNoted entry : step.state().ledger().crls().noting(key, crl)) {
        next = next.act(entry);
      }
    }
    return next;
  }

  private static boolean isCrl(SigningRequest request) {
    return RequestKind.of(request) == RequestKind.CRL;
  }
}
