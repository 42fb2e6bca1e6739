package io.countersign.protocol.evidence.internal;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * All that a commit or a departure does to a configuration. Stored records are judged by it, so it
 * is part of record version 3. It checks no rule.
 */
public final class CustodyEffects {
  private CustodyEffects() {}

  /** Returns the configuration with a key's new entry, and the rights and quorums as ordered. */
  static Configuration committed(
      Configuration before, ReshareOrder order, RingRecord.KeyEntry entry) {
    RingRecord last = before.record();
    List<RingRecord.KeyEntry> keys = new ArrayList<>(last.keys());
    keys.replaceAll(old -> nameOf(old).equals(order.name()) ? entry : old);
    List<RingRecord.AgentEntry> agents =
        last.agents().stream().map(agent -> entitled(agent, order.target())).toList();
    AccessPolicy policy = before.policy().custody(custody -> custody.withoutReshare(order.name()));
    // The new metadata has the quorums, so the policy overrides none.
    Optional<AccessPolicy.Key> settings =
        policy.key(order.name()).map(AccessPolicy.Key::withoutQuorums);
    return new Configuration(
        with(last, last.parties(), agents, keys), settings.map(policy::with).orElse(policy));
  }

  /**
   * Returns the configuration as it will be once an order is committed. The key's entry has
   * unsigned metadata and the old public data, so it serves only to judge members and quorums.
   */
  public static Configuration projected(Configuration before, ReshareOrder order) {
    String metadata =
        Jws.unsigned("ES256", KeyRecord.TYPE, "pending", Json.write(order.keyRecord("")))
            .with(new byte[1])
            .text();
    RingRecord.KeyEntry old =
        before.record().keys().stream()
            .filter(entry -> nameOf(entry).equals(order.name()))
            .findFirst()
            .orElseThrow();
    return committed(before, order, new RingRecord.KeyEntry(metadata, old.families()));
  }

  /**
   * Returns the configuration in which a device is revoked, with its message server, its machines,
   * and each of their agents' nodes that then serves only revoked devices. People stay.
   */
  public static Configuration departed(Configuration before, String device) {
    RingRecord last = before.record();
    Roster roster = Roster.of(before);
    Set<String> gone = new HashSet<>(Set.of(device));
    roster.parties(Role.MESSAGE_SERVER).stream()
        .map(RingRecord.PartyEntry::name)
        .filter((device + Ring.MESSAGE_SERVER_SUFFIX)::equals)
        .forEach(gone::add);
    List<String> staying =
        roster.parties(Role.DEVICE).stream()
            .map(RingRecord.PartyEntry::name)
            .filter(name -> !name.equals(device))
            .toList();
    List<RingRecord.AgentEntry> agents = new ArrayList<>();
    for (RingRecord.AgentEntry agent : last.agents()) {
      boolean goes = agent.device().equals(device) && !agent.node().isEmpty();
      agents.add(goes ? agent.revokedNow() : agent);
      if (goes
          && last.agents().stream()
              .noneMatch(a -> a.node().equals(agent.node()) && staying.contains(a.device()))) {
        gone.add(agent.node());
      }
    }
    List<RingRecord.PartyEntry> parties =
        last.parties().stream().map(p -> gone.contains(p.name()) ? p.revokedNow() : p).toList();
    return new Configuration(
        with(last, parties, agents, last.keys()),
        before.policy().custody(custody -> custody.withLeaving(device, false)));
  }

  /** Returns a class that approves for the key at a device which the order leaves out. */
  public static Optional<AccessPolicy.LocalClass> strandedClass(
      AccessPolicy policy, Custody.Reshare order) {
    return policy.classes().stream()
        .filter(one -> one.keys().contains(order.key()) && order.holder(one.device()).isEmpty())
        .findFirst();
  }

  /** Returns a registration with the right for the key granted or removed, as ordered. */
  public static RingRecord.AgentEntry entitled(RingRecord.AgentEntry agent, Custody.Reshare order) {
    boolean may =
        order.holder(agent.device()).filter(h -> h.approvers().contains(agent.name())).isPresent();
    return agent.entitled(order.key(), may);
  }

  private static String nameOf(RingRecord.KeyEntry entry) {
    Jws jws = Jws.parse(entry.record(), KeyRecord.TYPE, KeyRecord.MAX_CHARS);
    return Json.read("key-record", jws.payload().toByteArray(), KeyRecord.class).name();
  }

  private static RingRecord with(
      RingRecord last,
      List<RingRecord.PartyEntry> parties,
      List<RingRecord.AgentEntry> agents,
      List<RingRecord.KeyEntry> keys) {
    return new RingRecord(
        last.v(),
        last.ring(),
        last.sequence(),
        last.previous(),
        last.issued(),
        parties,
        agents,
        keys,
        last.guards());
  }
}
