package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import java.util.List;

/**
 * Records a refusal for a rebuilder (a machine approver that compares files with its site's own
 * build) that found a difference. It does so once enough other sites approve, or when the request
 * ends, so that the history and the evidence show the disagreement.
 */
final class Outvoted {
  private Outvoted() {}

  /**
   * Returns true if any of the approvers is a rebuilder for the request's key. All are then asked,
   * so that each site compares its build.
   */
  static boolean couldBeAmong(TransitionBuilder step, List<Ring.Agent> agents) {
    return agents.stream()
        .anyMatch(one ->
            Rebuilders.isRebuilder(step.ring().policy(), one.name(), step.resolved().key().name()));
  }

  /** Stores each remaining difference, so that a requester cannot hide one by cancelling. */
  static void recordAtEnd(TransitionBuilder step) {
    step.progress()
        .asks()
        .forEach((name, ask) -> {
          if (ask.check().equals(Rebuilders.DIFFERS)
              && !step.stored().declined().containsKey(name)) {
            step.ring()
                .agent(name)
                .ifPresent(agent ->
                    step.emit(
                        new RequestEvent.AgentDeclined(
                            name, agent.device(), ask.declined().orElse(""), step.seconds())));
          }
        });
  }

  /**
   * Emits {@code AgentDeclined} for each rebuilder that reported a differing build, once the
   * request has enough quorums without that rebuilder's device.
   */
  static void record(TransitionBuilder step) {
    step.progress()
        .asks()
        .forEach((name, ask) -> {
          if (ask.check().equals(Rebuilders.DIFFERS)
              && !step.stored().declined().containsKey(name)) {
            QuorumView view = QuorumView.of(step);
            String device = step.ring().agent(name).orElseThrow().device();
            if (view.quorums() >= step.resolved().threshold()
                && !view.isQuorate(device)
                && !view.approvals(device).containsKey(name)) {
              step.emit(
                  new RequestEvent.AgentDeclined(
                      name, device, ask.declined().orElse(""), step.seconds()));
            }
          }
        });
  }
}
