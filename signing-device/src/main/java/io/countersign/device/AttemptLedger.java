package io.countersign.device;

import io.countersign.device.DeviceRecord.Act;
import io.countersign.device.DeviceRecord.Voted;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * A device's memory: the fold over the acts in its log, and with it the guard against replay (A1: a
 * number of an attempt never comes with another H). The same fold runs when an act is decided and
 * when the log is replayed. Immutable.
 *
 * <p>A request is forgotten once its validity is over, for nobody votes or signs later. Should the
 * clock go back after that, requests that ended no later than a forgotten one stay refused.
 *
 * <p>Before that, attempts are retired where {@link LedgerRoom} needs it: only their numbers are
 * kept, so that they stay refused, and of a request that leaves with all of them the highest, with
 * which all below are refused.
 */
final class AttemptLedger {
  static final AttemptLedger EMPTY =
      new AttemptLedger(IdMap.empty(), 0, FinishedRequests.NONE, 0, RecordPromise.NONE);

  /** An honest coordinator's numbers of attempts hardly go further. */
  private static final int FEW_ATTEMPTS = 256;

  /** So many attempts of one request are retired; after that its quota gets no more room. */
  static final int RETIRED_OF_ONE = 1_024;

  private final IdMap<OpenRequest> requests;
  private final int attempts;
  private final FinishedRequests finished;
  private final long forgottenUntil;
  private final RecordPromise promise;

  private AttemptLedger(
      IdMap<OpenRequest> requests,
      int attempts,
      FinishedRequests finished,
      long forgottenUntil,
      RecordPromise promise) {
    this.promise = promise;
    this.requests = requests;
    this.attempts = attempts;
    this.finished = finished;
    this.forgottenUntil = forgottenUntil;
  }

  int requests() {
    return requests.size();
  }

  int attempts() {
    return attempts;
  }

  int finished() {
    return finished.size();
  }

  Optional<OpenRequest> request(Octets id) {
    return requests.get(id);
  }

  Optional<Attempt> attempt(Octets request, int number) {
    return request(request).flatMap(open -> open.attempt(number));
  }

  /**
   * This ledger as if all attempts were retired, and every request finished: but where somebody
   * took a number far ahead, for that would take the lower ones from others.
   */
  AttemptLedger retired() {
    IdMap<OpenRequest> apart = IdMap.empty();
    FinishedRequests all = finished;
    for (OpenRequest open : requests.values()) {
      OpenRequest retired = open.withAllRetired();
      boolean far = retired.highestRetired() > FEW_ATTEMPTS;
      if (far && retired.retiredVotes() <= 2 * RETIRED_OF_ONE) {
        apart = apart.with(open.id(), retired);
      } else {
        all = all.with(open.id(), open.request().notAfter(), retired.highestRetired());
      }
    }
    return new AttemptLedger(apart, 0, all, forgottenUntil, promise);
  }

  /** Requests of which more is remembered than that they are finished. */
  Collection<OpenRequest> open() {
    return requests.values();
  }

  FinishedRequests done() {
    return finished;
  }

  /** Requests that ended no later, in seconds since 1970, are refused. */
  long forgottenUntil() {
    return forgottenUntil;
  }

  RecordPromise promise() {
    return promise;
  }

  /** With a request of which no attempt is remembered but its number. */
  AttemptLedger with(OpenRequest retired) {
    return put(retired, 0);
  }

  AttemptLedger with(FinishedRequests more) {
    return new AttemptLedger(requests, attempts, more, forgottenUntil, promise);
  }

  AttemptLedger withForgotten(long until) {
    return new AttemptLedger(requests, attempts, finished, until, promise);
  }

  /** This ledger after an act. An act on a request that was forgotten changes nothing. */
  AttemptLedger with(Act act) {
    if (act instanceof Voted voted) {
      OpenRequest open =
          request(voted.request())
              .orElseGet(
                  () ->
                      new OpenRequest(
                          voted.request(),
                          voted.signed().request(),
                          Map.of(),
                          finished.highest(voted.request()),
                          Octets.EMPTY));
      int added = open.attempt(voted.attempt()).isPresent() ? 0 : 1;
      SigningRequest asked = voted.signed().request();
      long record = binding(voted.ringRecord(), asked);
      return put(open.with(Attempt.of(voted)), added)
          .with(promise.voted(record, asked.dochash(), open.id(), asked.notAfter()));
    }
    boolean gives = act instanceof DeviceRecord.Released || act instanceof DeviceRecord.HopStarted;
    return request(act.request())
        .flatMap(
            open ->
                open.attempt(act.attempt())
                    .map(
                        attempt ->
                            put(open.with(attempt.with(act)), 0)
                                .with(gives ? promised(open, attempt) : promise)))
        .orElseGet(() -> gives ? with(promise.given(act.request())) : this);
  }

  private RecordPromise promised(OpenRequest open, Attempt attempt) {
    long record = binding(attempt.ringRecord(), open.request());
    return promise.given(record, open.request().dochash(), open.id());
  }

  /** A log can name a record for a key other than the admin key; that binds the device to none. */
  private static long binding(long ringRecord, SigningRequest request) {
    return SigningRule.isRingRecord(request) ? ringRecord : 0;
  }

  AttemptLedger with(RecordPromise bound) {
    return bound.equals(promise)
        ? this
        : new AttemptLedger(requests, attempts, finished, forgottenUntil, bound);
  }

  /** With a request of which attempts were retired. */
  AttemptLedger put(OpenRequest before, OpenRequest after) {
    return put(after, after.attempts().size() - before.attempts().size());
  }

  private AttemptLedger put(OpenRequest open, int attemptsAdded) {
    return new AttemptLedger(
        requests.with(open.id(), open),
        attempts + attemptsAdded,
        finished,
        forgottenUntil,
        promise);
  }

  /**
   * This ledger without a request that is needed no more.
   *
   * @param highest number of its attempts, all that is kept of it
   */
  AttemptLedger finish(OpenRequest open, int highest) {
    return new AttemptLedger(
        requests.without(open.id()),
        attempts - open.attempts().size(),
        finished.with(open.id(), open.request().notAfter(), highest),
        forgottenUntil,
        promise);
  }

  /**
   * @param ringRecord number of the ring's record that is to be signed, 0 if it is none
   * @throws Refusing {@code record:other} if this device bound itself to another record of the ring
   */
  void requirePromised(long ringRecord, SigningRequest request, Instant now) {
    promise.require(ringRecord, request.dochash(), now);
  }

  /** This ledger without the requests whose validity, and the skew of clocks, is over. */
  AttemptLedger forget(Instant now) {
    long over = now.getEpochSecond() - SignedRequest.CLOCK_SKEW_SECONDS;
    IdMap<OpenRequest> kept = requests.keep(open -> open.request().notAfter() >= over);
    FinishedRequests keptFinished = finished.keep(over);
    if (kept == requests && keptFinished == finished) {
      return this;
    }
    int left = 0;
    long until = keptFinished == finished ? forgottenUntil : Math.max(forgottenUntil, over - 1);
    for (OpenRequest open : requests.values()) {
      boolean stays = open.request().notAfter() >= over;
      left += stays ? open.attempts().size() : 0;
      until = stays ? until : Math.max(until, open.request().notAfter());
    }
    return new AttemptLedger(kept, left, keptFinished, until, promise);
  }

  /**
   * Whether it has forgotten requests that are valid yet, because a clock was ahead that has been
   * set right since: the log still has them.
   */
  boolean hasForgottenTooMuch(Instant now) {
    return forgottenUntil > now.getEpochSecond() + SignedRequest.CLOCK_SKEW_SECONDS;
  }

  /**
   * The attempt itself if the same vote was given already.
   *
   * @throws Refusing {@code header:session-reuse} if the number was voted for with another header,
   *     {@code attempt:retired} if it was retired
   */
  Optional<Attempt> known(PrepareChecks.Checked checked) {
    Octets id = checked.request().id();
    int number = checked.plan().attempt();
    Optional<Attempt> known = attempt(id, number);
    if (known.isPresent() && !known.get().header().equals(checked.header())) {
      throw new Refusing(
          Code.ATTEMPT_USED,
          "header:session-reuse",
          "attempt " + number + " was voted for with header " + known.get().header());
    }
    boolean retired =
        request(id)
            .map(open -> open.isRetired(number))
            .orElseGet(() -> number <= finished.highest(id));
    if (known.isEmpty() && retired) {
      throw new Refusing(
          Code.ATTEMPT_USED,
          "attempt:retired",
          "attempt " + number + " was given up: plan a new one");
    }
    return known;
  }

  @Override
  public String toString() {
    return "AttemptLedger["
        + requests.size()
        + " requests, "
        + attempts
        + " attempts, "
        + finished.size()
        + " finished]";
  }
}
