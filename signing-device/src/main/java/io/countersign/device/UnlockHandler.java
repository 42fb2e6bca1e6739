package io.countersign.device;

import io.countersign.device.internal.check.QuorumCheck;
import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Unlocking;
import io.countersign.protocol.wire.LockState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the messages about locked shares, and keeps the locks in step with the record. Answers
 * authorize nothing: a share opens only for a request that the core has admitted, or for an unlock
 * request with the quorum of this device's agents. Called by the device actor; slow work runs on
 * the compute dispatcher.
 */
final class UnlockHandler {
  private static final Logger LOG = LoggerFactory.getLogger(UnlockHandler.class);

  private final LockSetup setup;
  private final ShareLocks locks;
  private final Executor compute;
  private final int approvalsMax;
  private final AtomicBoolean settling = new AtomicBoolean();

  UnlockHandler(LockSetup setup, ShareLocks locks, Executor compute, int approvalsMax) {
    this.setup = setup;
    this.locks = locks;
    this.compute = compute;
    this.approvalsMax = approvalsMax;
  }

  /**
   * Handles a message, and returns false if it is not about locks.
   *
   * @param reply is called once, on any thread
   */
  boolean answer(DeviceProtocol message, AttemptLedger ledger, Consumer<DeviceProtocol> reply) {
    switch (message) {
      case DeviceProtocol.AskLocks ask -> {
        settle();
        reply.accept(report(ask.known()));
      }
      case DeviceProtocol.Unlock unlock -> {
        try {
          take(unlock, ledger, reply);
        } catch (RuntimeException refused) {
          reply.accept(Unlocking.none(unlock.request(), reason(refused)));
        }
      }
      case DeviceProtocol.Relock relock -> {
        locks.all().forEach(lock -> lock.end(relock.request()));
        reply.accept(Unlocking.none(relock.request(), ""));
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Starts {@link ShareLocks#settle}, unless it runs already or has no work. */
  void settle() {
    if (locks.isDue() && settling.compareAndSet(false, true)) {
      compute.execute(() -> {
        try {
          locks.settle();
        } catch (IOException | RuntimeException e) {
          LOG.warn("the locks of {} do not match the record: {}", setup.device(), e.toString());
        } finally {
          settling.set(false);
        }
      });
    }
  }

  private DeviceProtocol report(List<Octets> known) {
    List<LockState> states = new ArrayList<>();
    int room = UnlockOffer.MAX_CHARS;
    for (LockState s : locks.states()) {
      String offer = known.contains(s.offerId()) || s.offer().length() > room ? "" : s.offer();
      room -= offer.length();
      states.add(
          new LockState(s.key(), s.state(), s.need(), s.agents(), s.offerId(), offer, s.problem()));
    }
    return new DeviceProtocol.Locks(states);
  }

  private void take(
      DeviceProtocol.Unlock unlock, AttemptLedger ledger, Consumer<DeviceProtocol> reply) {
    if (!setup.gate().isOpen()) {
      throw new RefusalException(setup.gate().shut(setup.device()));
    }
    Ring ring = setup.ring().snapshot();
    SignedRequest request = SignedRequest.verified(unlock.signedRequest(), ring);
    require(request.id().equals(unlock.request()), "the message names another request");
    require(
        unlock.answers().size() <= 2 * Keepers.MOST
            && unlock.answers().stream()
                .allMatch(a -> a.sealed().length() <= UnlockAnswer.MAX_BYTES),
        "the answers are too many or too long");
    request.requireRequesterIn(ring);
    request.requireValidAt(setup.now());
    ledger.vetoes().requireNone(request.id());
    String key = request.request().key();
    boolean unlocks = UnlockDocument.isRequested(request.request());
    if (!locks.governs(key)) {
      reply.accept(new Unlocking(request.id(), 0, List.of(), List.of(), "", unlocks, ""));
      return;
    }
    ShareLock lock = locks.required(key);
    Unlocking state = lock.take(request, unlock.answers());
    if (!state.problem().isEmpty()) {
      LOG.warn("request {}: {}", request.id(), state.problem());
    }
    // A coordinator sends answers ahead of their approvals while the share should stay locked.
    if (!unlocks
        || unlock.approvals().isEmpty()
        || state.open()
        || state.counted().size() < state.need()) {
      reply.accept(state);
      return;
    }
    compute.execute(() -> reply.accept(open(lock, request, unlock, state, ledger)));
  }

  private Unlocking open(
      ShareLock lock,
      SignedRequest request,
      DeviceProtocol.Unlock unlock,
      Unlocking state,
      AttemptLedger ledger) {
    boolean open = false;
    String problem = state.problem();
    try {
      Optional<OrderHold> hold = check(request, unlock, ledger);
      locks.prepare(request.request().key());
      open = locks.whileArmed(() -> lock.unlock(request, hold));
    } catch (RuntimeException refused) {
      problem = reason(refused);
    }
    return new Unlocking(
        request.id(), state.need(), state.counted(), state.again(), state.offer(), open, problem);
  }

  /** Checks an unlock request's document and quorum, and returns the hold that it asks for. */
  private Optional<OrderHold> check(
      SignedRequest request, DeviceProtocol.Unlock unlock, AttemptLedger ledger) {
    Ring ring = setup.ring().snapshot();
    UnlockDocument document = UnlockDocument.read(request.request(), unlock.content());
    require(
        document.ring().equals(ring.genesis().hex()) && document.devices().contains(setup.device()),
        "the request does not name this device of this ring");
    List<String> _ =
        new QuorumCheck(ring, ring.party(setup.device()).orElseThrow(), approvalsMax)
            .with(ledger::requireUnrevoked)
            .require(request, unlock.approvals(), setup.now());
    if (!document.opensBriefly(ring)) {
      return Optional.empty();
    }
    Optional<OrderHold> hold = OrderHold.ofUnlock(ring, document, setup.now());
    require(hold.isPresent() || document.order().isEmpty(), "its resharing is not pending here");
    return hold;
  }

  private String reason(RuntimeException failure) {
    boolean expected =
        failure instanceof RefusalException
            || failure instanceof EvidenceException
            || failure instanceof CheckFailed
            || failure instanceof UncheckedIOException;
    return expected
        ? String.valueOf(failure.getMessage())
        : RefusalException.unexpected(setup.device(), failure).detail();
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new EvidenceException("unlock:request", otherwise);
    }
  }
}
