package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import java.util.List;

/** Keeps the dissent of a site whose build differs from that of enough others. */
final class Outvoted {
  private Outvoted() {}

  /** Returns true if there are rebuilders. All are asked, so that each site compares. */
  static boolean couldBeAmong(TransitionBuilder step, List<Ring.Agent> agents) {
    return agents.stream()
        .anyMatch(
            one ->
                Rebuilders.isOne(step.ring().policy(), one.name(), step.resolved().key().name()));
  }

  /**
   * Makes it a refusal, for the history and the evidence, once the request does not need that site.
   */
  static void record(TransitionBuilder step) {
    step.progress()
        .asks()
        .forEach(
            (name, ask) -> {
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
