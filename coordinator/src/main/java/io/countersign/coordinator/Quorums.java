package io.countersign.coordinator;

import io.countersign.protocol.evidence.SignedApproval;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The part of a request that stores approvals, so that no crash has people asked twice (I6). */
final class Quorums {
  private Quorums() {}

  /** Stores approvals that came with the request: nobody could be asked for them again. */
  static void enclosed(Turn turn, List<SignedApproval> approvals) {
    Map<String, List<String>> byDevice = new TreeMap<>();
    for (SignedApproval signed : approvals) {
      byDevice
          .computeIfAbsent(signed.approval().device(), device -> new ArrayList<>())
          .add(signed.jws().text());
    }
    byDevice.forEach(
        (device, texts) ->
            turn.emit(new RequestEvent.ApprovalsGathered(device, texts, turn.seconds())));
  }

  /**
   * Stores complete quorums that waited long enough for an attempt to be stored with: approvals of
   * people who will not be asked twice because we crashed.
   */
  static void flush(Turn turn) {
    boolean complete = false;
    for (String device : turn.progress().approvals().keySet()) {
      complete |= Situation.of(turn).isQuorate(device);
    }
    if (!complete) {
      turn.progress(turn.progress().withFlushAt(Optional.empty()));
      return;
    }
    Instant flushAt =
        turn.progress().flushAt().orElse(turn.now().plus(turn.limits().approvalFlush()));
    turn.progress(turn.progress().withFlushAt(Optional.of(flushAt)));
    if (!turn.now().isBefore(flushAt)) {
      store(turn);
    }
  }

  /** Stores every complete quorum that is not stored yet. */
  static void store(Turn turn) {
    Situation situation = Situation.of(turn);
    for (String device : turn.progress().approvals().keySet().stream().sorted().toList()) {
      if (situation.isQuorate(device)) {
        turn.emit(
            new RequestEvent.ApprovalsGathered(
                device,
                situation.approvals(device).values().stream()
                    .map(approval -> approval.jws().text())
                    .toList(),
                turn.seconds()));
        turn.progress(turn.progress().withApprovals(With.out(turn.progress().approvals(), device)));
      }
    }
    turn.progress(turn.progress().withFlushAt(Optional.empty()));
  }
}
