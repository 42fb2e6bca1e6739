package io.countersign.device.internal.core;

import io.countersign.device.internal.check.EpochCheck;
import io.countersign.device.internal.check.SessionHeaders;
import io.countersign.device.internal.check.ShareInventory;
import io.countersign.device.internal.ledger.Attempt;
import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seal;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Checks the preconditions of every use of a share: the device voted for exactly this header and
 * mode, the request and its approvals are still valid, and the share is usable.
 */
final class AttemptCheck {
  private final Ring ring;
  private final SessionHeaders sessions;
  private final ShareInventory holdings;
  private final VoteEvidenceCheck evidence;

  AttemptCheck(Ring ring, String self, ShareInventory holdings) {
    this.evidence = new VoteEvidenceCheck(ring, self);
    this.ring = ring;
    this.sessions = new SessionHeaders(ring);
    this.holdings = holdings;
  }

  /** An entry of a slice, with the header under which it would be signed alone. */
  record Entry(Octets id, SessionHeader header) {}

  /**
   * An attempt that passed the checks, with its key and the recomputed session header.
   *
   * @param entries those of a slice, whose own header is never signed under; otherwise none
   * @param seal that of the signed request which the device logged with its vote
   */
  record Known(
      Octets request,
      Attempt attempt,
      Ring.KeySet key,
      PublicRecord record,
      SessionHeader header,
      boolean offsets,
      List<Entry> entries,
      Optional<Seal> seal) {
    int number() {
      return attempt.plan().attempt();
    }
  }

  /**
   * Looks up an attempt to sign, and checks it.
   *
   * @param header H, as given in the message
   * @throws RefusalException {@code attempt:unknown}, {@code header:hash}, {@code header:mode},
   *     {@code request:expired}, {@code request:vetoed}, those of {@link VoteEvidenceCheck}, {@code
   *     record:other}, {@code share}, {@code header:revoked}, {@code request:purpose}
   */
  Known require(
      CoreState state, Octets request, int number, Octets header, SigningMode mode, Instant now) {
    Known known = voted(state, request, number, header, mode, now);
    if (known.key().record().unwraps()) {
      throw new RefusalException(
          Code.NOT_AUTHORIZED, "request:purpose", SigningRule.neverSigns(known.key().name()));
    }
    return known;
  }

  /** Like {@link #require}, for a key of purpose {@code unwrap} and for no other. */
  Known requireUnwrap(CoreState state, Octets request, int number, Octets header, Instant now) {
    Known known = voted(state, request, number, header, SigningMode.PARALLEL, now);
    if (!known.key().record().unwraps()) {
      throw new RefusalException(
          Code.NOT_AUTHORIZED, "request:purpose", "key " + known.key().name() + " never unwraps");
    }
    return known;
  }

  private Known voted(
      CoreState state, Octets request, int number, Octets header, SigningMode mode, Instant now) {
    AttemptLedger ledger = state.ledger();
    ledger.vetoes().requireNone(request);
    Attempt attempt =
        ledger
            .attempt(request, number)
            .orElseThrow(() ->
                new RefusalException(
                    Code.BAD_REQUEST,
                    "attempt:unknown",
                    "this device gave no vote for attempt " + number + " of request " + request));
    if (!attempt.header().octets().equals(header)) {
      throw new RefusalException(
          Code.BAD_REQUEST, "header:hash", "got " + header + ", voted for " + attempt.header());
    }
    if (!attempt.plan().mode().equals(mode.label())) {
      throw new RefusalException(
          Code.BAD_REQUEST,
          "header:mode",
          "the attempt is " + attempt.plan().mode() + ", the message wants " + mode.label());
    }
    SigningRequest asked = ledger.request(request).orElseThrow().request();
    requireValid(asked, now);
    requireNotStopped(ledger, request, attempt);
    requireActive(attempt, asked);
    evidence.requireUnexpired(attempt.basis().evidence(), asked, now);
    ledger.requireCommitment(attempt.ringRecord(), asked, now);
    return known(request, attempt, asked, mode, state.slices());
  }

  private void requireNotStopped(AttemptLedger ledger, Octets request, Attempt attempt) {
    new PauseCheck(ring, holdings).afterVote(ledger, request, attempt);
    attempt
        .basis()
        .evidence()
        .mandate()
        .ifPresent(parent -> ledger.vetoes().requireNotEnded(parent.id()));
    VoteEvidenceCheck.eachActing(attempt.basis().evidence(), ledger::requireUnrevoked);
  }

  private static void requireValid(SigningRequest request, Instant now) {
    if (now.getEpochSecond() > request.notAfter()) {
      throw new RefusalException(
          Code.EXPIRED,
          "request:expired",
          "was valid until " + Instant.ofEpochSecond(request.notAfter()));
    }
  }

  /**
   * Returns a refusal if a finished result must be withheld because of a veto or pause, or because
   * the configuration changed during the computation, for example by a revocation (I3).
   */
  Optional<Refusal> over(CoreState state, Octets request, Attempt attempt) {
    try {
      AttemptLedger ledger = state.ledger();
      ledger.vetoes().requireNone(request);
      SigningRequest asked = ledger.request(request).orElseThrow().request();
      requireNotStopped(ledger, request, attempt);
      requireActive(attempt, asked);
      ring.key(asked.key()).ifPresent(key -> sessions.requireActive(key, attempt.plan().signers()));
      var _ = state.slices().of(asked, attempt.header(), ring);
      return Optional.empty();
    } catch (RefusalException refusing) {
      return Optional.of(refusing.refusal());
    }
  }

  /**
   * Rejects the attempt if its request or approvals no longer count, or if the configuration record
   * being signed is no longer the next one.
   */
  private void requireActive(Attempt attempt, SigningRequest asked) {
    ring.key(asked.key()).ifPresent(key -> EpochCheck.require(ring, key, attempt.plan()));
    long record = attempt.ringRecord();
    if (record != 0 && record != ring.sequence() + 1) {
      throw new RefusalException(
          Code.EXPIRED,
          "record:other",
          "the ring got its record " + record + " while this request waited: repeat the command");
    }
    evidence.requireAllowed(attempt.basis().evidence(), asked);
  }

  private Known known(
      Octets request,
      Attempt attempt,
      SigningRequest asked,
      SigningMode mode,
      PendingSlices slices) {
    Ring.KeySet key =
        ring.key(asked.key())
            .orElseThrow(() ->
                new RefusalException(
                    Code.ATTEMPT_USED,
                    "request:key",
                    "the ring has no key named " + asked.key() + " any more"));
    PublicRecord record =
        key.sharing(mode)
            .filter(found -> holdings.isUsable(found.keyId()))
            .orElseThrow(() ->
                new RefusalException(
                    Code.NOT_READY,
                    "share",
                    "the share of key "
                        + key.name()
                        + " for mode "
                        + mode.label()
                        + ", cannot be used: see the device's log and status"));
    sessions.requireActive(key, attempt.plan().signers());
    SessionHeader header =
        sessions.header(
            key, asked, request, attempt.plan(), attempt.basis().evidence().grantSlot());
    if (!header.hash().equals(attempt.header())) {
      throw new RefusalException(
          Code.ATTEMPT_USED,
          "header:hash",
          "the configuration record changed since the vote for " + attempt.header());
    }
    List<Entry> entries = new ArrayList<>();
    for (SigningRequest entry :
        slices
            .of(asked, attempt.header(), ring)
            .map(one -> one.slice().entries())
            .orElse(List.of())) {
      Octets id = Slice.id(entry);
      entries.add(
          new Entry(id, sessions.header(key, entry, id, attempt.plan(), OptionalInt.empty())));
    }
    return new Known(
        request,
        attempt,
        key,
        record,
        header,
        KeyEpochs.usesOffsets(ring, record),
        entries,
        Optional.ofNullable(asked.seal()));
  }
}
