package io.countersign.device.internal.ledger;

import io.countersign.device.DeviceLimits;
import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;

/**
 * Keeps an {@link AttemptLedger} within its {@link DeviceLimits} (I8). When space is needed it
 * retires attempts, as follows:
 *
 * <pre>
 *   attempt with a vote only              5 minutes after the vote
 *   request with a result handed out      whole, 5 minutes after its last vote
 *   started attempt, nothing handed out   only to make room for attempts of the same request
 *   attempt on a configuration record     only to make room for attempts of the same request
 * </pre>
 */
public final class LedgerCapacity {
  /** Age at which an unused vote may be retired. */
  private static final Duration IDLE = Duration.ofMinutes(5);

  /** Longest validity accepted once long-lived requests fill half of the finished-request index. */
  private static final long LONG_SECONDS = Duration.ofHours(25).toSeconds();

  private final DeviceLimits limits;

  public LedgerCapacity(DeviceLimits limits) {
    this.limits = limits;
  }

  /**
   * Returns the ledger with room for one more attempt of the request.
   *
   * @param ringRecord number of the configuration record being signed; 0 for any other document
   * @throws RefusalException {@code request:expired}, {@code quota:attempts}, {@code
   *     quota:requests}, {@code quota:long-requests}
   */
  public AttemptLedger require(
      AttemptLedger ledger, PrepareChecks.Checked checked, long ringRecord, Instant now) {
    SignedRequest signed = checked.request();
    Optional<OpenRequest> open = ledger.request(signed.id());
    SigningRequest request = signed.request();
    boolean isNew = open.isEmpty() && ledger.done().highest(signed.id()) == 0;
    if (isNew && request.notAfter() <= ledger.forgottenUntil()) {
      throw new RefusalException(
          Code.EXPIRED,
          "request:expired",
          "this device has forgotten requests that were valid until "
              + Instant.ofEpochSecond(ledger.forgottenUntil())
              + " and accepts no new one that expires earlier");
    }
    AttemptLedger withRoom = open.map(known -> withinRequest(ledger, known, now)).orElse(ledger);
    if (ringRecord > 0) {
      return withRoom; // Exempt, or a party that fills the ledger could never be revoked.
    }
    long tomorrow = now.getEpochSecond() + LONG_SECONDS;
    int half = limits.finishedRequests() / 2;
    if (isNew
        && request.notAfter() > tomorrow
        && ledger.done().endingAfter(tomorrow, half) > half) {
      throw new RefusalException(
          busy(
              "quota:long-requests",
              "this device remembers more than "
                  + half
                  + " finished requests that are valid for days, and takes only new ones that are"
                  + " valid for a day at most"));
    }
    if (isFull(withRoom, signed.id())) {
      withRoom = settled(withRoom, now);
    }
    if (isFull(withRoom, signed.id())) {
      throw new RefusalException(busy("quota:requests", fullness(withRoom)));
    }
    return withRoom;
  }

  /** Enforces the per-request limit, retiring old attempts of the request if necessary. */
  private AttemptLedger withinRequest(AttemptLedger ledger, OpenRequest request, Instant now) {
    if (request.attempts().size() < limits.attemptsPerRequest()) {
      return ledger;
    }
    OpenRequest left = request;
    if (request.retiredVotes() < AttemptLedger.RETIRED_PER_REQUEST_MAX) {
      // Attempts with a handout may be retired too, or one device that never signs could block the
      // request.
      Collection<Attempt> idle = request.idle(now.minus(IDLE));
      left = request.without(idle.isEmpty() ? request.old(now.minus(IDLE)) : idle);
    }
    int own = left.attempts().size();
    if (own >= limits.attemptsPerRequest()) {
      throw new RefusalException(
          busy(
              "quota:attempts",
              "this device voted for "
                  + own
                  + " attempts of the request, its limit; unused votes are freed "
                  + "after "
                  + IDLE.toMinutes()
                  + " minutes"));
    }
    return ledger.put(request, left);
  }

  private boolean isFull(AttemptLedger ledger, Octets id) {
    boolean full = ledger.request(id).isEmpty() && ledger.requests() >= limits.openRequests();
    return full || ledger.attempts() >= limits.openAttempts();
  }

  private String fullness(AttemptLedger ledger) {
    return "this device remembers "
        + ledger.requests()
        + " open requests with "
        + ledger.attempts()
        + " attempts, and "
        + ledger.finished()
        + " that are finished; its limits are "
        + limits.openRequests()
        + ", "
        + limits.openAttempts()
        + " and "
        + limits.finishedRequests();
  }

  private Refusal busy(String check, String detail) {
    return new Refusal(Code.BUSY, check, detail, 0, 0, limits.retryAfter().toMillis());
  }

  /** Retires all eligible attempts if the ledger exceeds its limits. */
  public AttemptLedger settledIfOver(AttemptLedger ledger, Instant now) {
    boolean over =
        ledger.requests() > limits.openRequests() || ledger.attempts() > limits.openAttempts();
    return over ? settled(ledger, now) : ledger;
  }

  private AttemptLedger settled(AttemptLedger ledger, Instant now) {
    Instant before = now.minus(IDLE);
    AttemptLedger settled = ledger;
    for (OpenRequest open : ledger.open()) {
      Collection<Attempt> over = open.over(before);
      if (!over.isEmpty() || open.attempts().isEmpty()) {
        settled = retire(settled, open, open.without(over));
      }
    }
    return settled;
  }

  private AttemptLedger retire(AttemptLedger ledger, OpenRequest open, OpenRequest left) {
    if (!left.attempts().isEmpty()) {
      return ledger.put(open, left);
    }
    return ledger.finished() < limits.finishedRequests()
        ? ledger.finish(open, left.highestRetired())
        : ledger;
  }
}
