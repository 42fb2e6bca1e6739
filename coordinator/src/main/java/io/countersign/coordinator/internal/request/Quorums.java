package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Persists a request's approvals, so that approvers are not asked again after a crash (I6). */
final class Quorums {
  private Quorums() {}

  /**
   * Stores the approvals that were submitted with the request, since they cannot be requested
   * again.
   */
  static void enclosed(TransitionBuilder step, List<SignedApproval> approvals) {
    Map<String, List<String>> byDevice = new TreeMap<>();
    for (SignedApproval signed : approvals) {
      byDevice
          .computeIfAbsent(signed.approval().device(), device -> new ArrayList<>())
          .add(signed.jws().text());
    }
    byDevice.forEach((device, texts) ->
        step.emit(new RequestEvent.ApprovalsGathered(device, texts, step.seconds())));
  }

  /**
   * Stores complete quorums after a short delay. The delay lets them share a write with the
   * attempt, if one is planned soon.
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
            new RequestEvent.ApprovalsGathered(device, quorumView.texts(device), step.seconds()));
        step.progress(step.progress().withApprovals(With.out(step.progress().approvals(), device)));
      }
    }
    step.progress(step.progress().withFlushAt(Optional.empty()));
  }

  /**
   * Stores the approvals of incomplete quorums too, so that a request that ends unsigned still says
   * who approved it.
   */
  static void storeAtEnd(TransitionBuilder step) {
    RequestState stored = step.stored();
    for (var ofDevice : new TreeMap<>(step.progress().approvals()).entrySet()) {
      Map<String, SignedApproval> known =
          stored.approvals().getOrDefault(ofDevice.getKey(), Map.of());
      Map<String, SignedApproval> all = new TreeMap<>(ofDevice.getValue());
      all.keySet().removeAll(stored.history().dissents().keySet());
      all.putAll(known);
      if (all.size() > known.size()) {
        step.emit(
            new RequestEvent.ApprovalsGathered(
                ofDevice.getKey(), texts(all.values()), step.seconds()));
      }
    }
  }

  /**
   * Verifies the signers' approvals once more before a handout, and stores only those that count
   * now: the evidence is judged by the current record, which may be newer than the votes.
   *
   * @return false if a signer no longer has its quorum
   */
  static boolean confirm(TransitionBuilder step) {
    if (step.stored().isUse()) {
      return Uses.confirm(step);
    }
    if (!Feature.POLICY.in(step.ring().formatVersion())) {
      return true;
    }
    List<RequestEvent> pruned = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (String signer : step.stored().signerNames()) {
      Quorum quorum = QuorumView.of(step).quorum(signer);
      String device = quorum.approvingDevice();
      if (!seen.add(device)) {
        continue;
      }
      List<String> stored =
          texts(step.stored().approvals().getOrDefault(device, Map.of()).values());
      List<String> unrevoked =
          texts(
              step.stored().approvals().getOrDefault(device, Map.of()).values().stream()
                  .filter(QuorumView.of(step)::isAuthorized)
                  .toList());
      List<String> counting =
          texts(
              quorum.counting(unrevoked, step.resolved().signed(), step.wallClock(), reason -> {}));
      if (counting.size() < quorum.need()) {
        return false;
      }
      if (counting.size() < stored.size()) {
        pruned.add(new RequestEvent.ApprovalsGathered(device, counting, step.seconds()));
      }
    }
    pruned.forEach(step::emit);
    return true;
  }

  static List<String> texts(Collection<SignedApproval> approvals) {
    return approvals.stream().map(approval -> approval.jws().text()).toList();
  }
}
