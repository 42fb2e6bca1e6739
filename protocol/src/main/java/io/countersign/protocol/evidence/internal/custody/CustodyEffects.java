package io.countersign.protocol.evidence.internal.custody;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * All that a commit or a departure does to a configuration. Stored records are judged by it, so it
 * is part of record version 3. It checks no rule.
 */
public final class CustodyEffects {
  private CustodyEffects() {}

  /** Returns the configuration with a key's new entry, and the rights and quorums as ordered. */
  static Configuration committed(
      Configuration before, Custody.Reshare order, RingRecord.KeyEntry entry) {
    RingRecord last = before.record();
    List<RingRecord.KeyEntry> keys = new ArrayList<>(last.keys());
    keys.replaceAll(old -> old.metadata().name().equals(order.key()) ? entry : old);
    List<RingRecord.AgentEntry> agents =
        last.agents().stream().map(agent -> entitled(agent, order)).toList();
    AccessPolicy policy = before.policy().custody(custody -> custody.withoutReshare(order.key()));
    // The new metadata has the quorums, so the policy overrides none.
    Optional<AccessPolicy.Key> settings =
        policy.key(order.key()).map(AccessPolicy.Key::withoutQuorums);
    return new Configuration(
        with(last, last.parties(), agents, keys), settings.map(policy::with).orElse(policy));
  }

  /**
   * Returns the configuration as it will be once an order is committed. The key's entry has
   * unsigned metadata and no public data, so it serves only to judge members and quorums.
   */
  public static Configuration projected(Configuration before, Custody.Reshare order) {
    KeyRecord key =
        successor(
            before.key(order.key()).orElseThrow(),
            order,
            devices(before.record(), order),
            Map.of(
                switch (KeyType.of(before.key(order.key()).orElseThrow())) {
                  case RSA -> Family.ADD.label();
                  case ED25519 -> Family.FROST.label();
                },
                ""));
    String metadata =
        Jws.unsigned("ES256", KeyRecord.TYPE, "pending", Json.write(key)).with(new byte[1]).text();
    return committed(before, order, new RingRecord.KeyEntry(metadata, List.of()));
  }

  /** Returns the devices of an order, with their new indices. */
  static List<KeyRecord.Device> devices(RingRecord record, Custody.Reshare order) {
    List<KeyRecord.Device> devices = new ArrayList<>();
    for (Custody.Holder holder : order.devices()) {
      IdentityPublicKey identity =
          RecordKeys.identity(
              record.parties().stream()
                  .filter(party -> party.name().equals(holder.device()))
                  .findFirst()
                  .orElseThrow()
                  .identity());
      devices.add(
          new KeyRecord.Device(
              devices.size() + 1,
              holder.device(),
              identity.serial(),
              Octets.of(identity.spki()).hex()));
    }
    return devices;
  }

  /** Returns a key's metadata after an order. Purposes and algorithms stay. */
  static KeyRecord successor(
      KeyRecord last,
      Custody.Reshare order,
      List<KeyRecord.Device> devices,
      Map<String, String> families) {
    return new KeyRecord(
        last.v(),
        last.name(),
        last.version() + 1,
        last.purpose(),
        order.threshold(),
        families,
        last.algorithms(),
        devices,
        order.devices().stream()
            .collect(Collectors.toMap(Custody.Holder::device, Custody.Holder::quorum)),
        last.digestOnly(),
        last.imported(),
        last.minisignId());
  }

  /**
   * Returns the configuration in which a device is revoked, with its message server, its machines,
   * and each of their approvers' nodes that then serves only revoked devices. People stay, and so
   * does a node that holds or serves the key of one of them.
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
          && !holdsKeys(before, agent.node())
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

  private static boolean holdsKeys(Configuration content, String node) {
    return content.record().agents().stream()
        .filter(agent -> !agent.revoked())
        .anyMatch(agent -> content.policy().delegations().trustedBy(agent.name()).contains(node));
  }

  /** Returns a class that approves for the key at a device which the order leaves out. */
  public static Optional<AccessPolicy.LocalClass> strandedClass(
      AccessPolicy policy, Custody.Reshare order) {
    return policy.classes().stream()
        .filter(one -> one.keys().contains(order.key()) && order.holder(one.device()).isEmpty())
        .findFirst();
  }

  /**
   * Returns the unrevoked registrations that have the right for a key, or are ordered to get it.
   */
  public static List<RingRecord.AgentEntry> approvers(Configuration content, String key) {
    RingRecord record = content.record();
    Optional<Custody.Reshare> order = content.policy().custody().reshare(key);
    if (order.isEmpty()) {
      return Roster.of(content).entitled(key);
    }
    List<RingRecord.AgentEntry> agents =
        record.agents().stream()
            .map(a -> a.keys().contains(key) ? a : entitled(a, order.get()))
            .toList();
    RingRecord widened = with(record, record.parties(), agents, record.keys());
    return Roster.of(new Configuration(widened, content.policy())).entitled(key);
  }

  /** Returns a registration with the right for the key granted or removed, as ordered. */
  private static RingRecord.AgentEntry entitled(
      RingRecord.AgentEntry agent, Custody.Reshare order) {
    boolean may =
        order.holder(agent.device()).filter(h -> h.approvers().contains(agent.name())).isPresent();
    return agent.entitled(order.key(), may);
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
