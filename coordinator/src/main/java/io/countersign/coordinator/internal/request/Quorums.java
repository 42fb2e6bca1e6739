package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.support.With;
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
  static void enclosed(TransitionBuilder step, List<SignedApproval> approvals) {
    Map<String, List<String>> byDevice = new TreeMap<>();
    for (SignedApproval signed : approvals) {
      byDevice
          .computeIfAbsent(signed.approval().device(), device -> new ArrayList<>())
          .add(signed.jws().text());
    }
    byDevice.forEach(
        (device, texts) ->
            step.emit(new RequestEvent.ApprovalsGathered(device, texts, step.seconds())));
  }

  /**
   * Stores complete quorums that waited long enough for an attempt to be stored with: approvals of
   * people who will not be asked twice because we crashed.
   */
  static void flush(TransitionBuilder step) {
    boolean complete = false;
    for (String device : step.progress().approvals().keySet()) {
      complete |= QuorumView.of(step).isQuorate(device);
    }
    if (!complete) {
      step.progress(step.progress().withFlushAt(Optional.empty()));
      return;
    }
    Instant flushAt =
        step.progress().flushAt().orElse(step.now().plus(step.limits().approvalFlush()));
    step.progress(step.progress().withFlushAt(Optional.of(flushAt)));
    if (!step.now().isBefore(flushAt)) {
      store(step);
    }
  }

  /** Stores every complete quorum that is not stored yet. */
  static void store(TransitionBuilder step) {
    QuorumView quorumView = QuorumView.of(step);
    for (String device : step.progress().approvals().keySet().stream().sorted().toList()) {
      if (quorumView.isQuorate(device)) {
        step.emit(
            new RequestEvent.ApprovalsGathered(
                device,
                quorumView.approvals(device).values().stream()
                    .map(approval -> approval.jws().text())
                    .toList(),
                step.seconds()));
        step.progress(step.progress().withApprovals(With.out(step.progress().approvals(), device)));
      }
    }
    step.progress(step.progress().withFlushAt(Optional.empty()));
  }
}
