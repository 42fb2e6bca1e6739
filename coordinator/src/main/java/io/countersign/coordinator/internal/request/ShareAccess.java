package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.StoredAnswers;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.wire.LockState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The access that one request has to one device's share, which that device's agents may have
 * locked.
 *
 * @param need the number of answers that open the share; 0 unless {@link Way#ANSWERS}
 * @param keepers the agents whose cards can answer
 * @param offer the offer that they answer; empty if the device is down or has none yet
 * @param answers those that are not void, from agents whose approvals count
 * @param owing keepers whose approvals count, and whose answers are missing or void and needed
 */
record ShareAccess(
    Way way,
    int need,
    List<String> keepers,
    String offer,
    List<StoredAnswers.Entry> answers,
    List<String> owing) {
  static final ShareAccess OPEN = of(Way.OPEN);
  private static final ShareAccess LOCKED = of(Way.LOCKED);

  enum Way {
    /** The device needs nothing more. */
    OPEN,
    /** The answers of the request's approvers open the share. */
    ANSWERS,
    /** Only an unlock request opens it. */
    LOCKED
  }

  private static ShareAccess of(Way way) {
    return new ShareAccess(way, 0, List.of(), "", List.of(), List.of());
  }

  /**
   * Evaluates a device.
   *
   * @param decided the open request; for a use, its batch or grant
   * @param approved the agents whose approvals count at the device
   */
  static ShareAccess of(
      String device,
      RequestState decided,
      Quorum quorum,
      Set<String> approved,
      Health health,
      AnswerProgress progress) {
    Ring ring = quorum.ring();
    SigningRequest request = quorum.request();
    StoredAnswers stored = decided.history().answers();
    Optional<LockState> lock = health.locks().of(device, request.key());
    String state =
        lock.map(LockState::state)
            .orElse(
                ring.policy().custody().isLocked(request.key())
                    ? LockState.LOCKING
                    : LockState.ARMED);
    boolean automatic = quorum.need() == 0;
    if (state.equals(LockState.ARMED)
        || stored.opened().contains(device)
        || (automatic && state.equals(LockState.HELD))) {
      return OPEN;
    }
    if (automatic || !UnlockDocument.takesAnswers(ring, request)) {
      return LOCKED;
    }
    Optional<LockState> offered = lock.filter(one -> !one.offer().isEmpty());
    int need = offered.map(LockState::need).orElse(quorum.need());
    List<String> keepers =
        offered
            .map(LockState::agents)
            .orElseGet(() -> quorum.entitled().stream().map(Ring.Agent::name).toList());
    List<StoredAnswers.Entry> answers =
        approved.stream()
            .sorted()
            .flatMap(agent -> Stream.ofNullable(stored.at(device).get(agent)))
            .filter(entry -> entry.verdict() != StoredAnswers.Verdict.VOID)
            .toList();
    String offer =
        offered
            .filter(any -> !health.lost(device))
            .map(one -> progress.offer(device, one, !answers.isEmpty()))
            .orElse("");
    List<String> owing =
        keepers.stream()
            .filter(agent ->
                answers.size() < need && approved.contains(agent) && stored.takes(device, agent))
            .toList();
    return new ShareAccess(Way.ANSWERS, need, keepers, offer, answers, owing);
  }

  /** Returns the number of answers that are still to be given. */
  int missing() {
    return Math.max(0, need - answers.size());
  }

  /** Returns true if the answers are all there, and the device has yet to accept some. */
  boolean awaitsVerdict() {
    return missing() == 0
        && answers.stream()
                .filter(entry -> entry.verdict() == StoredAnswers.Verdict.COUNTED)
                .count()
            < need;
  }

  /** Returns the agents who have approved, and can give their missing answer now. */
  List<String> wanted() {
    return offer.isEmpty() ? List.of() : owing;
  }
}
