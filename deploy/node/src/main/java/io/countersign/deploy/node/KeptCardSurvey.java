package io.countersign.deploy.node;

import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.KeptCard;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Checks that an approvers' node still has the people's keys that the ring's configuration says it
 * stores. The node reports each to the coordinator as usable, locked or gone.
 */
final class KeptCardSurvey {
  private final String node;
  private final Ring ring;
  private final List<Supplier<Map<String, KeptCard>>> stores;
  private volatile List<String> report = List.of();

  /**
   * @param stores each returns its cards by serial
   */
  KeptCardSurvey(String node, Ring ring, List<Supplier<Map<String, KeptCard>>> stores) {
    this.node = node;
    this.ring = ring;
    this.stores = stores;
  }

  /** Returns the latest result, the worst first because a long report is cut. */
  List<String> report() {
    return report;
  }

  /** Reads the stores. If one fails, nothing is claimed of any card. */
  void run() {
    Ring now = ring.snapshot();
    Delegations record = now.policy().delegations();
    Map<String, KeptCard> found = new HashMap<>();
    try {
      stores.forEach(store -> found.putAll(store.get()));
    } catch (EvidenceException | UncheckedIOException loggedByTheStoresSweep) {
      report = List.of();
      return;
    }
    Function<Ring.Agent, KeptCard> state = card -> found.getOrDefault(card.serial(), KeptCard.GONE);
    report =
        Stream.concat(
                record.held().stream().map(Delegations.Held::name),
                record.served().stream().map(Delegations.Served::name))
            .filter(name -> record.trustedBy(name).contains(node) && record.role(name).isEmpty())
            .flatMap(name -> now.agent(name).stream())
            .filter(card -> !card.revoked())
            .sorted(Comparator.comparing(state))
            .map(card -> card.name() + " " + state.apply(card).report(card.serial()))
            .toList();
  }
}
