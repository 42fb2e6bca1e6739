package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reports for {@code status} the approvers whose keys are lost or locked at the nodes that store
 * them, as a held card or a web console account.
 */
public final class CardFindings {
  private final Shares shares;
  private final Ring ring;

  public CardFindings(Shares shares) {
    this.shares = shares;
    this.ring = shares.ring();
  }

  public List<Finding> find() {
    return shares.status().agents().stream()
        .filter(card ->
            card.node().isEmpty()
                && List.of(SignOfLife.LOST, SignOfLife.LOCKED).contains(card.state()))
        .map(card -> Map.entry(card.name(), card.state()))
        .distinct()
        .map(card -> of(card.getKey(), card.getValue().equals(SignOfLife.LOST)))
        .toList();
  }

  private Finding of(String name, boolean lost) {
    Delegations delegations = ring.policy().delegations();
    Optional<String> console = delegations.servedBy(name);
    String subject = (console.isPresent() ? "account of " : "held card of ") + name;
    String nodes = Wording.list(delegations.trustedBy(name));
    List<Ring.KeySet> keys =
        ApproverFindings.shortOf(
            shares,
            shares.status().agents().stream().filter(one -> one.name().equals(name)).toList());
    if (lost) {
      return new Finding(
          FindingCause.CARD_LOST,
          subject,
          State.NEEDS_STEP,
          "its key was destroyed, or is missing from the files of " + nodes + shares.effect(keys),
          replace(name, nodes));
    }
    String text =
        console.isPresent()
            ? "awaits its release after a restore of " + nodes
            : "is locked at %s, by wrong PINs or because that node was put back from a copy"
                .formatted(nodes);
    return new Finding(
        FindingCause.CARD_LOCKED,
        subject,
        State.NEEDS_STEP,
        text + shares.effect(keys),
        console
            .map(node ->
                List.of(
                    Cures.at(
                        ring,
                        node,
                        Step.run("member", "account", "consent", name, "--node", node))))
            .orElseGet(() -> unlock(name)));
  }

  /**
   * Returns the steps that unlock a held card: each person of a quorum adds their consent to one
   * file.
   */
  private List<Step> unlock(String name) {
    List<String> words = new ArrayList<>(List.of(name, "--card", "CARD"));
    if (!RingKind.of(ring).isOnOneMachine()) {
      words.addAll(List.of("--connection", ring.name() + ".connection"));
    }
    Step consent = Cures.run("card unlock", words);
    return shares.status().agents().stream()
        .filter(card -> card.name().equals(name) && card.state().equals(SignOfLife.LOCKED))
        .map(this::quorumBeside)
        .filter(people -> !people.isEmpty())
        .findFirst()
        .map(people -> people.stream().map(consent::at).toList())
        .orElseGet(() -> List.of(consent.approvedBy("a quorum of the other approvers")));
  }

  /** Returns enough people with usable cards for the quorum that a node demands, or nobody. */
  private List<String> quorumBeside(StatusView.AgentView card) {
    Delegations delegations = ring.policy().delegations();
    String device = card.device();
    List<Ring.KeySet> keys =
        ring.swa().indexOf(device).isPresent() ? List.of(ring.swa()) : ring.keysOf(device);
    int need = keys.stream().mapToInt(key -> ring.quorum(key, device)).max().orElse(0);
    List<String> people =
        shares.status().agents().stream()
            .filter(one -> one.device().equals(device))
            .filter(one -> one.node().isEmpty() && one.state().equals(SignOfLife.UP))
            .map(StatusView.AgentView::name)
            .filter(one -> delegations.role(one).isEmpty() && delegations.servedBy(one).isEmpty())
            .limit(need)
            .toList();
    return people.size() < need ? List.of() : people;
  }

  /**
   * Returns the steps that replace a lost card with a card file. A file needs no node and no
   * invitation, so it can be made whatever else was lost.
   */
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
