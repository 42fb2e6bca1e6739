package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.ApproverCure;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.facts.PartyState;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the approvers' nodes that fail, and the keys that have too few approvers. */
public final class ApproverFindings {
  private static final Set<String> FAILING = Set.of("down", "halted", "locked");

  private final Shares shares;
  private final Ring ring;

  public ApproverFindings(Shares shares) {
    this.shares = shares;
    this.ring = shares.ring();
  }

  public List<Finding> find(List<PartyState> parties) {
    List<Finding> found = new ArrayList<>();
    parties.stream()
        .filter(party -> party.role().equals(Role.AGENTS.label()))
        .forEach(node -> node(node, parties).ifPresent(found::add));
    if (shares.loss(ring.swa()).isEmpty()) {
      withoutQuorum().or(this::indispensable).ifPresent(found::add);
    }
    return found;
  }

  private Optional<Finding> node(PartyState node, List<PartyState> parties) {
    String name = node.name();
    boolean away = node.is(SignOfLife.DOWN) || node.is(SignOfLife.HALTED);
    List<StatusView.AgentView> agents =
        shares.status().agents().stream()
            .filter(agent -> FAILING.contains(agent.state()))
            .filter(agent ->
                agent.node().equals(name)
                    || (away && ring.policy().delegations().trustedBy(agent.name()).contains(name)))
            .toList();
    if (!away && agents.isEmpty()) {
      return Optional.empty();
    }
    List<Ring.KeySet> keys = shortOf(shares, agents);
    String state = away ? node.state() : agents.get(0).state();
    String names =
        Wording.list(agents.stream().map(StatusView.AgentView::name).distinct().toList());
    FindingCause cause =
        switch (state) {
          case SignOfLife.DOWN -> FindingCause.APPROVERS_DOWN;
          case SignOfLife.HALTED -> FindingCause.APPROVERS_HALTED;
          default -> FindingCause.APPROVERS_LOCKED;
        };
    String text =
        switch (state) {
          case SignOfLife.DOWN ->
              "does not answer"
                  + (names.isEmpty() ? "" : ", so %s cannot approve".formatted(names));
          case SignOfLife.HALTED -> "is halted: " + node.detail();
          default -> "cannot open the cards of " + names;
        };
    return Optional.of(
        new Finding(
            cause,
            "approvers' node " + name,
            away || shares.stopsAny(keys) ? State.NEEDS_STEP : State.ADVICE,
            text + shares.effect(keys),
            state.equals(SignOfLife.DOWN)
                ? Cures.revive(shares.tokensAndBackups(), name, parties)
                : List.of(Cures.at(ring, name, Step.run("doctor")))));
  }

  /** Returns the keys that lack a quorum at a device of these approvers. */
  static List<Ring.KeySet> shortOf(Shares shares, List<StatusView.AgentView> agents) {
    return shares.living().stream()
        .filter(key ->
            agents.stream()
                .filter(agent ->
                    agent.keys().contains(key.name())
                        && shares.holders(key).contains(agent.device()))
                .anyMatch(agent -> shares.spareApprovers(key, agent.device()) < 0))
        .toList();
  }

  /**
   * Returns the finding for devices with too few approvers on record. A device that is to be
   * replaced needs none.
   */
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
        new Finding(
            FindingCause.NO_QUORUM,
            Wording.keys(keys),
            shares.stopsAny(keys) ? State.NEEDS_STEP : State.ADVICE,
            "too few approvers are left at " + Wording.list(devices) + shares.effect(keys),
            ApproverCure.of(
                shares,
                keys,
                (key, one) -> devices.contains(one) && shares.spareOnRecord(key, one) < 0)));
  }

  /**
   * Returns the advice for keys that depend on a single approver. Leaves out what other findings
   * explain: a card that is away, expired or not in a lock.
   */
  private Optional<Finding> indispensable() {
    List<Ring.KeySet> keys =
        shares.living().stream()
            .filter(key -> !shares.quorums(key).isBlocked())
            .filter(key -> !shares.margin(key).needed().isEmpty())
            .filter(key ->
                shares.holders(key).stream()
                    .allMatch(
                        one -> shares.spareApprovers(key, one) == shares.spareOnRecord(key, one)))
            .toList();
    List<String> needed =
        keys.stream().flatMap(key -> shares.margin(key).needed().stream()).distinct().toList();
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Finding(
                FindingCause.NO_SPARE_APPROVER,
                Wording.keys(keys),
                State.ADVICE,
                "cannot sign without each of " + Wording.list(needed),
                ApproverCure.of(shares, keys, (key, one) -> shares.spareOnRecord(key, one) == 0)));
  }
}
