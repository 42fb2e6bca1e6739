package io.countersign.admin.internal.changes;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.session.Session;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.internal.survival.Proposers;
import io.countersign.coordinator.internal.survival.Risk;
import io.countersign.coordinator.internal.survival.Survival;
import io.countersign.coordinator.internal.survival.SurvivalEvidence;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.sheets.internal.KeyNames;
import io.countersign.sheets.internal.changes.Costs;
import io.countersign.sheets.internal.changes.Loss;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Runs the {@link Survival} check before a command requests a change: refuses the known loss of a
 * key, and warns of a possible one.
 */
public final class LossCheck {
  private LossCheck() {}

  /**
   * Returns the coordinator's evidence of shares and cards. Makes no call if the change puts no key
   * at risk.
   */
  static SurvivalEvidence signs(Session session, Configuration after) throws InterruptedException {
    Ring ring = session.ring();
    if (Survival.affected(ring, after).isEmpty()) {
      return SurvivalEvidence.NONE;
    }
    LocksView locks =
        Feature.POLICY.in(ring.formatVersion())
            ? session.api().locks()
            : SurvivalEvidence.NONE.locks();
    return SurvivalEvidence.of(session.api().status(), locks);
  }

  /**
   * Returns the warnings for a change, gravest first.
   *
   * @param losing the keys that may be lost
   * @throws AdminException if another key is known to be lost
   */
  public static List<Loss> of(
      Ring ring, Configuration after, SurvivalEvidence signs, Collection<String> losing) {
    List<Risk> risks = Survival.risks(ring, after, signs);
    requireAccepted(risks, losing);
    List<Loss> losses = new ArrayList<>(Costs.of(ring, after, signs));
    Survival.risks(ring, after, signs.with(any -> true, SurvivalEvidence.Sign.SHOWN)).stream()
        .filter(risk -> !risk.certain())
        .map(Loss::of)
        .forEach(losses::add);
    boolean checkedLater = Feature.SURVIVAL_PROOFS.in(ring.formatVersion());
    unproven(risks.stream().filter(risk -> !checkedLater || losing.contains(risk.key())).toList())
        .ifPresent(losses::add);
    losses.sort(Comparator.comparing(Loss::kind));
    return losses;
  }

  /** Returns the warning for a change by which its proposer gives up the right to propose. */
  static Optional<Loss> ofProposer(Ring ring, Configuration after, String proposer) {
    return Proposers.risk(ring, after, proposer, SurvivalEvidence.NONE)
        .map(risk ->
            new Loss(
                Loss.Kind.UNPROVEN,
                List.of(risk.key()),
                "relies on unproven proposers",
                "After this, %s cannot propose changes. If nobody else can, the ring can never be changed again: to be sure, let one who remains run this command."
                    .formatted(proposer)));
  }

  /** Returns the warning for the keys that depend on cards of which nothing is known. */
  public static Optional<Loss> unproven(List<Risk> risks) {
    List<Risk> open =
        risks.stream().filter(risk -> !risk.certain() && !risk.cards().isEmpty()).toList();
    if (open.isEmpty()) {
      return Optional.empty();
    }
    List<String> keys = open.stream().map(Risk::key).toList();
    return Optional.of(
        new Loss(
            Loss.Kind.UNPROVEN,
            keys,
            "relies on unproven cards",
            "Nothing shows that the cards of %s still work. If too few do, this loses %s for good: check first with 'countersign ring rehearse'."
                .formatted(
                    open.stream()
                        .flatMap(risk -> risk.cards().stream())
                        .distinct()
                        .collect(Collectors.joining(", ")),
                    KeyNames.of(keys))));
  }

  /**
   * Refuses a known loss of a key that is not named.
   *
   * @throws AdminException with the order of steps that loses nothing
   */
  public static void requireAccepted(List<Risk> risks, Collection<String> losing) {
    List<Risk> lost = risks.stream().filter(Risk::certain).toList();
    String unnamed =
        lost.stream()
            .filter(risk -> !losing.contains(risk.key()))
            .map(risk -> Loss.of(risk).text().replace("This will", "This would"))
            .collect(Collectors.joining(" "));
    if (!unnamed.isEmpty()) {
      throw new AdminException(
          AdminException.Reason.REFUSED,
          ("nothing was changed. %s To lose nothing, first cure what 'countersign status' finds, and bring in the successor:"
                  + " a device with 'countersign device replace DEVICE --with NEW', which moves the shares first; an approver with"
                  + " 'countersign member add ENROLMENT --device all', whose unlock request, if any, must be approved too."
                  + " To go on all the same, add --lose-key %s")
              .formatted(unnamed, Risk.keys(lost)));
    }
  }
}
