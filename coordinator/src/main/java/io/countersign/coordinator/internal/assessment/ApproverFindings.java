package io.countersign.coordinator.internal.assessment;

import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.assessment.Finding.State;
import io.countersign.protocol.evidence.Ring;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the approvers' nodes that fail, and the keys that have too few approvers. */
final class ApproverFindings {
  private static final Set<String> FAILING = Set.of("down", "halted", "locked");

  private final Shares shares;
  private final Ring ring;

  ApproverFindings(Shares shares) {
    this.shares = shares;
    this.ring = shares.ring();
  }

  List<Finding> find() {
    Map<String, List<StatusView.AgentView>> failing =
        shares.status().agents().stream()
            .filter(agent -> FAILING.contains(agent.state()))
            .collect(
                Collectors.groupingBy(
                    StatusView.AgentView::node, LinkedHashMap::new, Collectors.toList()));
    List<Finding> found = new ArrayList<>();
    failing.forEach((node, agents) -> found.add(node(node, agents)));
    if (shares.loss(ring.swa()).isEmpty()) {
      withoutQuorum().or(this::indispensable).ifPresent(found::add);
    }
    return found;
  }

  private Finding node(String node, List<StatusView.AgentView> agents) {
    List<Ring.KeySet> keys =
        shares.living().stream()
            .filter(
                key ->
                    agents.stream()
                        .filter(agent -> agent.keys().contains(key.name()))
                        .anyMatch(agent -> shares.spareApprovers(key, agent.device()) < 0))
            .toList();
    StatusView.AgentView first = agents.get(0);
    String names = Wording.list(agents.stream().map(StatusView.AgentView::name).toList());
    String text =
        switch (first.state()) {
          case "down" -> "does not answer";
          case "halted" -> "is halted: " + first.reason();
          default -> "cannot open the cards of " + names;
        };
    return Finding.of(
        "approvers-" + first.state(),
        "approvers' node " + node,
        shares.stopsAny(keys) ? State.NEEDS_STEP : State.ADVICE,
        text + shares.effect(keys),
        first.state().equals("down")
            ? Cures.start(ring, node)
            : Cures.at(ring, node, Step.run("doctor")));
  }

  /** A device that is to be replaced needs no approvers. */
  private Optional<Finding> withoutQuorum() {
    List<String> broken = DeviceFindings.broken(shares);
    Set<String> devices = new LinkedHashSet<>();
    List<Ring.KeySet> keys = new ArrayList<>();
    for (Ring.KeySet key : shares.living()) {
      List<String> lacking =
          shares.holders(key).stream()
              .filter(device -> !broken.contains(device) && shares.spareOnRecord(key, device) < 0)
              .toList();
      if (!lacking.isEmpty()) {
        devices.addAll(lacking);
        keys.add(key);
      }
    }
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.of(
            "no-quorum",
            Wording.keys(keys),
            shares.stopsAny(keys) ? State.NEEDS_STEP : State.ADVICE,
            "too few approvers are left at " + Wording.list(devices) + shares.effect(keys),
            Cures.addApprover(String.join(",", devices), names(keys))));
  }

  /** Leaves out what other findings explain: a card that is away, expired or not in a lock. */
  private Optional<Finding> indispensable() {
    List<Ring.KeySet> keys =
        shares.living().stream()
            .filter(key -> !shares.margin(key).needed().isEmpty())
            .filter(
                key ->
                    shares.holders(key).stream()
                        .allMatch(
                            one ->
                                shares.spareApprovers(key, one) == shares.spareOnRecord(key, one)))
            .toList();
    List<String> needed =
        keys.stream().flatMap(key -> shares.margin(key).needed().stream()).distinct().toList();
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                "no-spare-approver",
                Wording.keys(keys),
                State.ADVICE,
                "cannot sign without each of " + Wording.list(needed),
                Cures.addApprover("all", names(keys))));
  }

  private static List<String> names(List<Ring.KeySet> keys) {
    return keys.stream().map(Ring.KeySet::name).toList();
  }
}
