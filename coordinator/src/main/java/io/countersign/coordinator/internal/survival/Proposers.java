package io.countersign.coordinator.internal.survival;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.request.CardRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that somebody can still propose a ring change after the present one. The present proposer
 * has just proven that ability, so more proof is needed only if they give up their right, or if the
 * admin key may lack a quorum without them.
 */
public final class Proposers {
  private Proposers() {}

  /** Returns the risk to the admin key, if a change ends the right of the one who proposes it. */
  public static Optional<Risk> risk(
      Ring ring, Configuration after, String proposer, SurvivalEvidence signs) {
    if (isRequester(after, proposer)
        || !(isRequester(ring.configuration(), proposer)
            || CardRequests.proposer(ring, proposer).isPresent())) {
      return Optional.empty();
    }
    List<String> cards = Feature.CARD_PROPOSALS.in(ring.formatVersion()) ? cards(after) : List.of();
    if (cards.contains(proposer)
        || cards.stream().map(signs.cards()).anyMatch(SurvivalEvidence.Sign.SHOWN::equals)) {
      return Optional.empty();
    }
    return Optional.of(
        new Risk(
            RingRecord.SWA,
            false,
            List.of(
                "only %s is shown to be able to propose changes (run the command as a requester that remains)"
                    .formatted(proposer)),
            List.of(),
            cards.stream()
                .filter(name -> signs.cards().apply(name) == SurvivalEvidence.Sign.UNKNOWN)
                .toList()));
  }

  /**
   * Returns the risk to an admin key without self-approval that loses an approver or needs more: a
   * quorum must be shown besides the person who asks.
   */
  public static Optional<Risk> riskWithoutOwnApproval(
      Ring ring, Configuration after, String proposer, SurvivalEvidence signs) {
    Configuration before = ring.configuration();
    List<String> former = approvers(before);
    List<String> others = new ArrayList<>(approvers(after));
    if (after.policy().selfApproval(RingRecord.SWA)
        || (others.containsAll(former) && quorum(after) <= quorum(before))) {
      return Optional.empty();
    }
    int need = quorum(after);
    if (isRequester(after, proposer)) {
      after.policy().requester(proposer).ifPresent(rights -> others.remove(rights.person()));
    } else {
      need++;
    }
    List<String> unproven =
        others.stream()
            .filter(name ->
                former.contains(name) && signs.cards().apply(name) != SurvivalEvidence.Sign.SHOWN)
            .toList();
    return others.size() - unproven.size() >= need || unproven.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Risk(
                RingRecord.SWA,
                false,
                List.of("whoever asks for a change does not count for it"),
                List.of(),
                unproven));
  }

  private static List<String> approvers(Configuration content) {
    return Roster.of(content).able(RingRecord.SWA).stream()
        .map(RingRecord.AgentEntry::name)
        .distinct()
        .toList();
  }

  private static int quorum(Configuration content) {
    KeyRecord swa = content.key(RingRecord.SWA).orElseThrow();
    return Roster.of(content).devices(swa).stream()
        .mapToInt(device -> content.quorum(swa, device))
        .min()
        .orElse(0);
  }

  private static boolean isRequester(Configuration content, String name) {
    return Roster.of(content).requesters(RingRecord.SWA).stream()
        .anyMatch(one -> one.name().equals(name));
  }

  /**
   * Returns the people who could propose a change with their card. Roles and console accounts have
   * no card that a command could use.
   */
  private static List<String> cards(Configuration content) {
    AccessPolicy policy = content.policy();
    return Roster.of(content).entitled(RingRecord.SWA).stream()
        .map(RingRecord.AgentEntry::name)
        .distinct()
        .filter(name -> policy.person(name).isPresent())
        .filter(name -> policy.delegations().role(name).isEmpty())
        .filter(name -> policy.delegations().servedBy(name).isEmpty())
        .toList();
  }
}
