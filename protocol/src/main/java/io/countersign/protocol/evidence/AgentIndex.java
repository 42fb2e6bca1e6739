package io.countersign.protocol.evidence;

import static java.util.stream.Collectors.groupingBy;

import io.countersign.protocol.evidence.internal.change.ChangedApprovers;
import io.countersign.protocol.evidence.internal.form.Index;
import io.countersign.protocol.evidence.internal.form.Overlay;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads, validates and indexes the approvers' registrations of a record, for a {@link RingView}.
 */
final class AgentIndex {
  /** Each agent's first registration, by name. */
  final Map<String, Ring.Agent> first;

  /** One entry for each agent and device, in record order. */
  final List<Ring.Agent> registrations = new ArrayList<>();

  final Map<String, List<Ring.Agent>> byName;

  /** The agents with an entry that the record before did not have. */
  final Set<String> changed = new LinkedHashSet<>();

  private final AccessPolicy policy;
  private final Map<String, Ring.Party> parties;

  /**
   * @param last the record before, which has no more registrations than this one
   * @param approvers the {@link ChangedApprovers}; the others keep their checked registrations
   */
  AgentIndex(
      Configuration content,
      Map<String, Ring.Party> parties,
      @Nullable RingView last,
      Set<String> approvers) {
    this.policy = content.policy();
    this.parties = parties;
    List<RingRecord.AgentEntry> entries = content.record().agents();
    registrations.addAll(last == null ? List.of() : last.registrations);
    Set<String> changedCards = new HashSet<>();
    for (int at : Index.differing(last == null ? List.of() : last.record.agents(), entries)) {
      Ring.Agent agent = read(entries.get(at));
      changed.add(agent.name());
      changedCards.add(agent.serial());
      if (at < registrations.size()) {
        registrations.set(at, agent);
      } else {
        registrations.add(agent);
      }
    }
    Map<String, Ring.Agent> firsts = new LinkedHashMap<>();
    Map<String, List<Ring.Agent>> checked = new HashMap<>();
    Map<String, Ring.Agent> bySerial = new HashMap<>();
    for (Ring.Agent agent : registrations) {
      if (approvers.contains(agent.name())) {
        List<Ring.Agent> own = checked.computeIfAbsent(agent.name(), _ -> new ArrayList<>(1));
        check(agent, bySerial.putIfAbsent(agent.serial(), agent), own);
        own.add(agent);
        firsts.putIfAbsent(agent.name(), agent);
      } else if (changedCards.contains(agent.serial())) {
        requireOwnCard(agent, bySerial.putIfAbsent(agent.serial(), agent));
      }
    }
    first = last == null ? firsts : Overlay.of(last.agents, firsts);
    byName = last == null ? checked : Overlay.of(last.registrationsByName, checked);
  }

  Map<String, List<Ring.Agent>> byDevice() {
    return Lazy.map(() -> registrations.stream().collect(groupingBy(Ring.Agent::device)));
  }

  private static Ring.Agent read(RingRecord.AgentEntry entry) {
    Name.require("agent", entry.name());
    RSAPublicKey key = RecordKeys.card(entry.name(), entry.userKey());
    return new Ring.Agent(
        entry.name(),
        Ring.serial(key),
        entry.device(),
        entry.node(),
        key,
        entry.notAfter(),
        entry.revoked(),
        Set.copyOf(entry.keys()));
  }

  /**
   * @param twin the first registration with the same card, if there is an earlier one
   * @param own the earlier registrations of that name
   */
  private void check(Ring.Agent agent, Ring.@Nullable Agent twin, List<Ring.Agent> own) {
    boolean isPerson = policy.kind(agent.name()) == AgentKind.PERSON;
    PartyIndex.check(
        PartyIndex.hasRole(parties, agent.device(), Role.DEVICE),
        () ->
            "agent "
                + agent.name()
                + " is registered at '"
                + Name.printable(agent.device())
                + "', which is not a device");
    PartyIndex.check(
        isPerson ? agent.node().isEmpty() : PartyIndex.hasRole(parties, agent.node(), Role.AGENTS),
        () ->
            "agent "
                + agent.name()
                + " has their card at '"
                + Name.printable(agent.node())
                + "', which is not an approvers' node");
    requireOwnCard(agent, twin);
    for (Ring.Agent other : own) {
      if (isPerson) {
        PartyIndex.check(
            !other.device().equals(agent.device())
                && other.serial().equals(agent.serial())
                && other.notAfter() == agent.notAfter()
                && other.revoked() == agent.revoked(),
            () ->
                agent.name()
                    + " must have one entry for each device, with one card, expiry and state");
      } else {
        PartyIndex.check(
            !other.serial().equals(agent.serial()),
            () -> other.name() + " and " + agent.name() + " have the same card");
        throw new EvidenceException("ring-record", "agent " + agent.name() + " is listed twice");
      }
    }
  }

  private static void requireOwnCard(Ring.Agent agent, Ring.@Nullable Agent twin) {
    if (twin != null && !twin.name().equals(agent.name())) {
      throw new EvidenceException(
          "ring-record", twin.name() + " and " + agent.name() + " have the same card");
    }
  }
}
