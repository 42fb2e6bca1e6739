package io.countersign.admin.internal.approving.accounts;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.changes.LossCheck;
import io.countersign.admin.internal.hosts.HeldKeyNodes;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.session.Session;
import io.countersign.agent.internal.held.HeldAnswer;
import io.countersign.agent.internal.held.HeldFolder;
import io.countersign.coordinator.internal.survival.Risk;
import io.countersign.coordinator.internal.survival.Survival;
import io.countersign.coordinator.internal.survival.SurvivalEvidence;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.internal.HeldAt;
import io.countersign.deploy.client.internal.HeldState;
import io.countersign.deploy.config.ConfigException;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.sheets.internal.changes.Loss;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks whether destroying an approver's key that a node stores (a held card or console account)
 * would leave a signing key without enough approvers. Destruction is immediate, so it cannot wait
 * for the others to prove their cards: a known loss is refused, and a possible one gives a warning.
 *
 * @param losing the keys that may be lost
 */
public record CardRemoval(RingHome here, String name, Collection<String> losing) {
  /**
   * Returns the warnings for erasing the card at these nodes, followed by the act itself.
   *
   * @throws AdminException if a key would be lost that is not named
   */
  public List<String> consequences(List<String> nodes, String act)
      throws IOException, InterruptedException {
    if (nodes.isEmpty()) {
      return List.of(act);
    }
    ConsoleNodes local = new ConsoleNodes(here);
    Ring ring = local.named(nodes.get(0)).ring();
    Set<String> missing = missingHere(ring, local);
    if (missing.contains(name) || !isLastCopy(ring, nodes)) {
      return List.of(act);
    }
    Configuration after = without(ring);
    List<Risk> risks =
        Survival.risks(
            ring, after, signs(ring).with(missing::contains, SurvivalEvidence.Sign.GONE));
    LossCheck.requireAccepted(risks, losing);
    List<String> lines = new ArrayList<>();
    risks.stream()
        .filter(risk -> risk.certain() || risk.cards().isEmpty())
        .forEach(risk -> lines.add(Loss.of(risk).text()));
    LossCheck.unproven(risks).ifPresent(warning -> lines.add(warning.text()));
    lines.add(act);
    return List.copyOf(lines);
  }

  private boolean isLastCopy(Ring ring, List<String> nodes) {
    return ring.policy().delegations().trustedBy(name).stream().anyMatch(nodes::contains)
        && HeldState.nodesOf(ring, name).stream()
            .filter(at -> !nodes.contains(at.node()))
            .noneMatch(
                at -> HeldState.of(at, ring.agent(name).orElseThrow().serial()).is(HeldAnswer.OK));
  }

  /** Returns the people whose keys should be on this machine only, and are not. */
  private Set<String> missingHere(Ring ring, ConsoleNodes local) throws IOException {
    Set<String> present = new HashSet<>();
    Set<String> nodes = new HashSet<>();
    for (HeldKeyNodes.Node node : new HeldKeyNodes(here).all()) {
      nodes.add(node.name());
      node.service()
          .ifPresent(
              held -> new HeldFolder(held.folder()).list().forEach(key -> present.add(key.name())));
    }
    local
        .serving(Optional.empty())
        .forEach(node -> node.store().list().forEach(account -> present.add(account.name())));
    Delegations kept = ring.policy().delegations();
    return ring.record().cards().keySet().stream()
        .filter(card ->
            !present.contains(card)
                && !kept.trustedBy(card).isEmpty()
                && nodes.containsAll(kept.trustedBy(card)))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the coordinator's evidence of shares and cards. If this machine has no requester or the
   * coordinator is down, asks the nodes that hold cards instead.
   */
  private SurvivalEvidence signs(Ring ring) throws InterruptedException {
    try (Session session = Session.open(here.existing())) {
      return SurvivalEvidence.of(session.api().status(), session.api().locks());
    } catch (AdminException | ApiException | ConfigException unavailable) {
      Map<String, Boolean> gone = new HashMap<>();
      return SurvivalEvidence.NONE.with(
          card -> gone.computeIfAbsent(card, one -> isDestroyed(ring, one)),
          SurvivalEvidence.Sign.GONE);
    }
  }

  private static boolean isDestroyed(Ring ring, String card) {
    List<HeldAt> holders = HeldState.nodesOf(ring, card);
    return !holders.isEmpty()
        && holders.stream()
            .allMatch(at -> HeldState.of(at, ring.agent(card).orElseThrow().serial()).isGone());
  }

  /**
   * Returns the configuration with this card revoked. It is built directly, because the rules for a
   * ring change might refuse it.
   */
  private Configuration without(Ring ring) {
    RingRecord now = ring.record();
    return new Configuration(
        new RingRecord(
            now.v(),
            now.ring(),
            now.sequence(),
            now.previous(),
            now.issued(),
            now.parties(),
            now.agents().stream()
                .map(agent -> agent.name().equals(name) ? agent.revokedNow() : agent)
                .toList(),
            now.keys(),
            now.guards()),
        ring.policy());
  }
}
