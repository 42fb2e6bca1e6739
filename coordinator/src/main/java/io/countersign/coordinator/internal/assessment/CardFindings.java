package io.countersign.coordinator.internal.assessment;

import io.countersign.coordinator.internal.assessment.Finding.State;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the people whose keys are gone or locked at the nodes that keep them. */
final class CardFindings {
  private final Shares shares;
  private final Ring ring;

  CardFindings(Shares shares) {
    this.shares = shares;
    this.ring = shares.ring();
  }

  List<Finding> find() {
    return shares.status().agents().stream()
        .filter(
            card -> card.node().isEmpty() && List.of(Sign.LOST, Sign.LOCKED).contains(card.state()))
        .map(card -> Map.entry(card.name(), card.state()))
        .distinct()
        .map(card -> of(card.getKey(), card.getValue().equals(Sign.LOST)))
        .toList();
  }

  private Finding of(String name, boolean lost) {
    Delegations record = ring.policy().delegations();
    Optional<String> console = record.servedBy(name);
    String subject = (console.isPresent() ? "account of " : "held card of ") + name;
    String nodes = Wording.list(record.trustedBy(name));
    List<Ring.KeySet> keys =
        ApproverFindings.shortOf(
            shares,
            shares.status().agents().stream().filter(one -> one.name().equals(name)).toList());
    if (lost) {
      return new Finding(
          "card-lost",
          subject,
          State.NEEDS_STEP,
          "its key was destroyed, or is missing from the files of " + nodes + shares.effect(keys),
          replace(name, nodes));
    }
    return Finding.of(
        "card-locked",
        subject,
        shares.stopsAny(keys) ? State.NEEDS_STEP : State.ADVICE,
        (console.isPresent()
                ? "awaits its release after a restore of "
                : "is locked by wrong PINs at ")
            + nodes
            + shares.effect(keys),
        console
            .map(
                node ->
                    Cures.at(
                        ring, node, Step.run("member", "account", "consent", name, "--node", node)))
            .orElseGet(
                () ->
                    Step.run("card", "unlock", name, "--card", "CARD")
                        .approvedBy("a quorum of the other approvers")));
  }

  /** A card file needs no node and no invitation, so it can be made whatever else was lost. */
  private List<Step> replace(String name, String nodes) {
    List<Step> steps = new ArrayList<>();
    if (shares.margin(ring.swa()).spare() < 0) {
      steps.add(
          Step.byHand("first make the admin key sign again, if need be with a backup of " + nodes));
    }
    String enrolment = name + "-new.enrol";
    steps.add(
        Step.run("card", "new", name, "--card", name + "-new.card", "--output", enrolment)
            .at(name));
    steps.add(Step.run("member", "replace-card", enrolment, "--words", "WORDS").administered());
    return steps;
  }
}
