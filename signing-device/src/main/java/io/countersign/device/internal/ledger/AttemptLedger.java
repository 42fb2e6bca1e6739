package io.countersign.device.internal.ledger;

import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.device.internal.ledger.DeviceEvent.Act;
import io.countersign.device.internal.ledger.DeviceEvent.Voted;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * A device's durable state: the fold over the signing actions in its audit log. It prevents replay:
 * an attempt number is never accepted with a second session header. The same fold runs for live
 * decisions and for log replay. Immutable.
 *
 * <p>A request is forgotten once it has expired, because no device votes or signs for it after
 * that. If the clock then goes back, requests that expire no later than a forgotten one are still
 * refused.
 *
 * <p>Before expiry, attempts are <em>retired</em> when {@link LedgerCapacity} needs space: only
 * their numbers are kept, so that they are still refused. Of a <em>finished</em> request only the
 * highest attempt number is kept, and all numbers up to it are refused.
 */
public final class AttemptLedger {
  public static final AttemptLedger EMPTY =
      new AttemptLedger(
          IdMap.empty(),
          0,
          FinishedRequests.NONE,
          0,
          ConfigCommitment.NONE,
          Vetoes.NONE,
          GrantSlots.NONE,
          KnownCrls.NONE,
          Pauses.NONE);

  /** Attempt numbers of an honest coordinator rarely exceed this. */
  private static final int FEW_ATTEMPTS = 256;

  /**
   * Maximum of retired attempts per request. Beyond it, no more space is freed for that request.
   */
  static final int RETIRED_PER_REQUEST_MAX = 1_024;

  private final IdMap<OpenRequest> requests;
  private final int attempts;
  private final FinishedRequests finished;
  private final long forgottenUntil;
  private final ConfigCommitment promise;
  private final Vetoes vetoes;
  private final GrantSlots grants;
  private final KnownCrls crls;
  private final Pauses pauses;

  private AttemptLedger(
      IdMap<OpenRequest> requests,
      int attempts,
      FinishedRequests finished,
      long forgottenUntil,
      ConfigCommitment promise,
      Vetoes vetoes,
      GrantSlots grants,
      KnownCrls crls,
      Pauses pauses) {
    this.pauses = pauses;
    this.crls = crls;
    this.grants = grants;
    this.vetoes = vetoes;
    this.promise = promise;
    this.requests = requests;
    this.attempts = attempts;
    this.finished = finished;
    this.forgottenUntil = forgottenUntil;
  }

  public int requests() {
    return requests.size();
  }

  public int attempts() {
    return attempts;
  }

  public int finished() {
    return finished.size();
  }

  public Optional<OpenRequest> request(Octets id) {
    return requests.get(id);
  }

  public Optional<Attempt> attempt(Octets request, int number) {
    return request(request).flatMap(open -> open.attempt(number));
  }

  /**
   * Returns this ledger with all attempts retired and all requests finished. A request with an
   * unusually high attempt number stays open, because finishing it would block all lower numbers.
   */
  public AttemptLedger retired() {
    IdMap<OpenRequest> apart = IdMap.empty();
    FinishedRequests all = finished;
    for (OpenRequest open : requests.values()) {
      OpenRequest retired = open.withAllRetired();
      boolean far = retired.highestRetired() > FEW_ATTEMPTS;
      if (far && retired.retiredVotes() <= 2 * RETIRED_PER_REQUEST_MAX) {
        apart = apart.with(open.id(), retired);
      } else {
        all = all.with(open.id(), open.request().notAfter(), retired.highestRetired());
      }
    }
    return new AttemptLedger(apart, 0, all, forgottenUntil, promise, vetoes, grants, crls, pauses);
  }

  /** Returns the requests that are kept in full. */
  public Collection<OpenRequest> open() {
    return requests.values();
  }

  public FinishedRequests done() {
    return finished;
  }

  /** Returns the time, in epoch seconds, up to which expired requests have been forgotten. */
  public long forgottenUntil() {
    return forgottenUntil;
  }

  public ConfigCommitment promise() {
    return promise;
  }

  public Vetoes vetoes() {
    return vetoes;
  }

  public GrantSlots grants() {
    return grants;
  }

  public KnownCrls crls() {
    return crls;
  }

  public Pauses pauses() {
    return pauses;
  }

  public AttemptLedger with(Pauses other) {
    return new AttemptLedger(
        requests, attempts, finished, forgottenUntil, promise, vetoes, grants, crls, other);
  }

  /** Adds pages of a grant's slots. */
  public AttemptLedger with(GrantSlots.Held part) {
    return with(grants.with(part));
  }

  private AttemptLedger with(GrantSlots slots) {
    return new AttemptLedger(
        requests, attempts, finished, forgottenUntil, promise, vetoes, slots, crls, pauses);
  }

  /** Adds a veto. That of a grant frees its slots, because the veto lasts at least as long. */
  public AttemptLedger with(Vetoes.Veto veto) {
    return new AttemptLedger(
        requests,
        attempts,
        finished,
        forgottenUntil,
        promise,
        vetoes.with(veto),
        grants.without(veto.request()),
        crls,
        pauses);
  }

  /** Adds a request whose attempts are all retired. */
  public AttemptLedger with(OpenRequest retired) {
    return put(retired, 0);
  }

  public AttemptLedger with(FinishedRequests more) {
    return new AttemptLedger(
        requests, attempts, more, forgottenUntil, promise, vetoes, grants, crls, pauses);
  }

  public AttemptLedger withForgotten(long until) {
    return new AttemptLedger(
        requests, attempts, finished, until, promise, vetoes, grants, crls, pauses);
  }

  /** Applies a signing action. An action on a forgotten request adds no attempt. */
  public AttemptLedger with(Act act) {
    if (act instanceof DeviceEvent.Vetoed vetoed) {
      return with(
          new Vetoes.Veto(vetoed.request(), vetoed.person(), vetoed.signed().request().notAfter()));
    }
    if (act instanceof DeviceEvent.Revoked revoked) {
      return with(Vetoes.of(revoked.revocation()));
    }
    if (act instanceof DeviceEvent.PauseNoted noted) {
      return with(pauses.with(Pauses.Known.of(noted)));
    }
    if (act instanceof DeviceEvent.CrlNoted noted) {
      return new AttemptLedger(
          requests,
          attempts,
          finished,
          forgottenUntil,
          promise,
          vetoes,
          grants,
          crls.with(noted),
          pauses);
    }
    if (act instanceof Voted voted) {
      OpenRequest open =
          request(voted.request())
              .orElseGet(() ->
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
          .with(
              voted
                  .slot()
                  .filter(Slot::isOfGrant)
                  .map(slot -> grants.with(slot, asked))
                  .orElse(grants))
          .with(promise.voted(record, asked.dochash(), open.id(), asked.notAfter()));
    }
    boolean gives = act instanceof DeviceEvent.HandedOut || act instanceof DeviceEvent.HopStarted;
    return request(act.request())
        .flatMap(open ->
            open.attempt(act.attempt())
                .map(attempt ->
                    put(open.with(attempt.with(act)), 0)
                        .with(gives ? promised(open, attempt) : promise)))
        .orElseGet(() -> gives ? with(promise.given(act.request())) : this);
  }

  private ConfigCommitment promised(OpenRequest open, Attempt attempt) {
    long record = binding(attempt.ringRecord(), open.request());
    return promise.given(record, open.request().dochash(), open.id());
  }

  /** A log can name a record for a key other than the admin key; that binds the device to none. */
  private static long binding(long ringRecord, SigningRequest request) {
    return SigningRule.isRingRecord(request) ? ringRecord : 0;
  }

  public AttemptLedger with(ConfigCommitment bound) {
    return bound.equals(promise)
        ? this
        : new AttemptLedger(
            requests, attempts, finished, forgottenUntil, bound, vetoes, grants, crls, pauses);
  }

  /** Replaces a request after some of its attempts were retired. */
  public AttemptLedger put(OpenRequest before, OpenRequest after) {
    return put(after, after.attempts().size() - before.attempts().size());
  }

  private AttemptLedger put(OpenRequest open, int attemptsAdded) {
    return new AttemptLedger(
        requests.with(open.id(), open),
        attempts + attemptsAdded,
        finished,
        forgottenUntil,
        promise,
        vetoes,
        grants,
        crls,
        pauses);
  }

  /**
   * Moves a request to the finished ones.
   *
   * @param highest its highest attempt number, which is all that is kept
   */
  public AttemptLedger finish(OpenRequest open, int highest) {
    return new AttemptLedger(
        requests.without(open.id()),
        attempts - open.attempts().size(),
        finished.with(open.id(), open.request().notAfter(), highest),
        forgottenUntil,
        promise,
        vetoes,
        grants,
        crls,
        pauses);
  }

  /**
   * Checks that the device has not committed to a conflicting configuration record.
   *
   * @param ringRecord number of the configuration record being signed; 0 for any other document
   * @throws RefusalException {@code record:other} if it has
   */
  public void requireCommitment(long ringRecord, SigningRequest request, Instant now) {
    promise.require(ringRecord, request.dochash(), now);
  }

  /**
   * Checks that a request may take a slot of a batch or grant.
   *
   * @throws RefusalException {@code mandate:expired} if the clock went back to a time whose slots
   *     and vetoes are forgotten; as {@link GrantSlots#require}
   */
  public void requireSlot(Slot slot, SigningRequest use) {
    if (slot.notAfter() <= forgottenUntil) {
      throw new RefusalException(
          Code.EXPIRED,
          "mandate:expired",
          "this device has forgotten what was valid until "
              + Instant.ofEpochSecond(forgottenUntil));
    }
    if (slot.isOfGrant()) {
      grants.require(slot, use);
    }
  }

  /**
   * Checks that no revocation of a delegation is in the log.
   *
   * @throws EvidenceException {@code delegation:revoked}; {@code delegation:expired} if the clock
   *     went back to a time whose revocations are forgotten
   */
  public void requireUnrevoked(Acting acting) {
    if (acting.certificate().filter(vetoes::revokes).isPresent()) {
      throw new EvidenceException(
          "delegation:revoked", acting.principal() + " revoked this delegation");
    }
    if (acting.until() <= forgottenUntil) {
      throw new EvidenceException(
          "delegation:expired",
          "the delegation of "
              + acting.principal()
              + " ended at "
              + Instant.ofEpochSecond(acting.until()));
    }
  }

  /** Drops the requests that expired longer ago than the allowed clock skew. */
  public AttemptLedger forget(Instant now) {
    long over = now.getEpochSecond() - SignedRequest.CLOCK_SKEW_SECONDS;
    IdMap<OpenRequest> kept = requests.keep(open -> open.request().notAfter() >= over);
    FinishedRequests keptFinished = finished.keep(over);
    // A veto outlasts the request's other traces, or a clock that goes back could revive it.
    Vetoes keptVetoes =
        vetoes.keep(veto -> veto.notAfter() >= over || keptFinished.highest(veto.request()) > 0);
    GrantSlots keptGrants = grants.keep(grant -> grant.notAfter() >= over);
    if (kept == requests
        && keptFinished == finished
        && keptVetoes == vetoes
        && keptGrants == grants) {
      return this;
    }
    int left = 0;
    long until = keptFinished == finished ? forgottenUntil : Math.max(forgottenUntil, over - 1);
    for (OpenRequest open : requests.values()) {
      boolean stays = open.request().notAfter() >= over;
      left += stays ? open.attempts().size() : 0;
      until = stays ? until : Math.max(until, open.request().notAfter());
    }
    for (Vetoes.Veto veto : vetoes.all()) {
      until = keptVetoes.has(veto.request()) ? until : Math.max(until, veto.notAfter());
    }
    for (GrantSlots.Held grant : grants.all()) {
      until = keptGrants.has(grant.id()) ? until : Math.max(until, grant.notAfter());
    }
    return new AttemptLedger(
        kept, left, keptFinished, until, promise, keptVetoes, keptGrants, crls, pauses);
  }

  /**
   * Returns true if requests that are still valid were dropped while the clock was ahead. The audit
   * log still has them.
   */
  public boolean lacksValidRequests(Instant now) {
    return forgottenUntil > now.getEpochSecond() + SignedRequest.CLOCK_SKEW_SECONDS;
  }

  /**
   * Returns the existing attempt if the device has already given this vote.
   *
   * @throws RefusalException {@code header:session-reuse} if it voted for this attempt number with
   *     another header, {@code attempt:retired} if the attempt was retired
   */
  public Optional<Attempt> known(PrepareChecks.Checked checked) {
    Octets id = checked.request().id();
    int number = checked.plan().attempt();
    Optional<Attempt> known = attempt(id, number);
    if (known.isPresent() && !known.get().header().equals(checked.header())) {
      throw new RefusalException(
          Code.ATTEMPT_USED,
          "header:session-reuse",
          "attempt " + number + " was voted for with header " + known.get().header());
    }
    boolean retired =
        request(id)
            .map(open -> open.isRetired(number))
            .orElseGet(() -> number <= finished.highest(id));
    if (known.isEmpty() && retired) {
      throw new RefusalException(
          Code.ATTEMPT_USED,
          "attempt:retired",
          "attempt " + number + " was retired: plan a new attempt");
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
