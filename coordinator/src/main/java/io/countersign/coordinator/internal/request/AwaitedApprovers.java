package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The approvers that a request still waits for: machines to send it to, and people to notify. */
public final class AwaitedApprovers {
  private final QuorumView view;
  private final RequestState stored;
  private final TransientState progress;
  private final StepContext context;

  AwaitedApprovers(
      QuorumView view, RequestState stored, TransientState progress, StepContext context) {
    this.view = view;
    this.stored = stored;
    this.progress = progress;
    this.context = context;
  }

  /**
   * Returns the askable agents whose nodes should be sent the request. It omits those who decide
   * manually, those who withdrew (their node would approve again), and those whose node is down.
   * The last are asked when it returns, which saves thousands of requests from retrying in vain.
   */
  List<Ring.Agent> automatedAgents(String device) {
    if (stored.isUse()) {
      return List.of();
    }
    List<Ring.Agent> asked = view.askable(device);
    asked.removeIf(a ->
        decidesManually(a)
            || stored.withdrawn().containsKey(a.name())
            || context.health().nodeLost(a.node()));
    return asked;
  }

  boolean decidesManually(Ring.Agent agent) {
    return view.isPerson(agent.name())
        || context.health().decidesManually(agent.name(), agent.node());
  }

  /** Returns true if the agent decides manually, or their machine left this request to them. */
  private boolean needsPerson(Ring.Agent agent) {
    TransientState.Ask ask = progress.asks().get(agent.name());
    return decidesManually(agent) || (ask != null && ask.deferred());
  }

  /**
   * Returns all people, roles, delegates and holders whose approval would help now; none if enough
   * devices have their quorum, and no proof is missing. Each maps to the name in which they would
   * approve, their own if possible.
   */
  public Map<String, String> wantedPeople() {
    Map<String, String> people = new TreeMap<>();
    if (stored.isOpen() && !stored.isUse() && !view.planner().approvalsComplete()) {
      for (KeyRecord.Device device : stored.resolved().key().record().devices()) {
        if (!view.isExcluded(device.index()) && !view.isComplete(device.name())) {
          for (String agent : view.unlocking().access(device.name()).wanted()) {
            if (view.isPerson(agent)) {
              people.put(agent, agent);
              Optional.ofNullable(view.approvals(device.name()).get(agent))
                  .flatMap(view::acting)
                  .ifPresent(
                      acting -> acting.names().forEach(name -> people.putIfAbsent(name, agent)));
            }
          }
          for (Ring.Agent agent : view.askable(device.name())) {
            if (needsPerson(agent) && !view.isBlocked(agent.name(), device.name())) {
              people.put(agent.name(), agent.name());
              view.standInsFor(agent.name(), device.name())
                  .forEach(
                      way -> way.people().forEach(name -> people.putIfAbsent(name, agent.name())));
            }
          }
        }
      }
    } else if (stored.isOpen() && !stored.running() && view.whyHeld().isPresent()) {
      view.gate().cards().stream()
          .filter(name -> view.isPerson(name) && !view.devicesOf(name).isEmpty())
          .forEach(name -> people.put(name, name));
    }
    return people;
  }

  /** Returns true if any of the agents decides manually, and so may take days. */
  boolean isAnyAPerson(Set<String> agents) {
    return agents.stream().flatMap(a -> view.ring().agent(a).stream()).anyMatch(this::needsPerson);
  }

  /**
   * Returns the names of the people whose manual approval is awaited, at the devices closest to
   * their quorum.
   */
  List<String> waitsFor() {
    return view.planner().wanted().stream().filter(agent -> isAnyAPerson(Set.of(agent))).toList();
  }
}
