package io.countersign.protocol.evidence;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Validates the guard policies of a configuration record against its parties. */
final class GuardRules {
  private GuardRules() {}

  /**
   * Validates the policies and indexes them by device.
   *
   * @throws EvidenceException {@code ring-record} if one is a duplicate or names an unknown device,
   *     source or satellite
   */
  static Map<String, GuardPolicy> read(List<GuardPolicy> policies, Map<String, Ring.Party> all) {
    Map<String, GuardPolicy> guards = new LinkedHashMap<>();
    for (GuardPolicy policy : policies) {
      requireGuardable(policy, all);
      policy.sources().forEach(name -> requireRole(policy, name, Role.HEARTBEAT, all));
      policy.satellites().forEach(name -> requireRole(policy, name, Role.SATELLITE, all));
      if (guards.put(policy.device(), policy) != null) {
        throw new EvidenceException(
            "ring-record", "the guard of " + policy.device() + " is listed twice");
      }
    }
    return guards;
  }

  /** Silence only seals a service, so its guard has heartbeat sources and nothing else. */
  private static void requireGuardable(GuardPolicy policy, Map<String, Ring.Party> all) {
    Ring.Party party = all.get(policy.device());
    if (party == null || party.role() != Role.SERVICE) {
      requireRole(policy, policy.device(), Role.DEVICE, all);
    } else if (!policy.satellites().isEmpty()
        || !policy.heartbeat().eraseAfter().equals(HeartbeatPolicy.NEVER)) {
      throw new EvidenceException(
          "ring-record",
          "guard of %s: a service has no satellites and never erases".formatted(party.name()));
    }
  }

  private static void requireRole(
      GuardPolicy policy, String name, Role role, Map<String, Ring.Party> all) {
    Ring.Party party = all.get(name);
    if (party == null || party.role() != role) {
      throw new EvidenceException(
          "ring-record",
          "guard of %s: the ring has no %s %s".formatted(policy.device(), role.label(), name));
    }
  }

  /**
   * Returns true if the earlier record's devices keep their guards and get none. A guard is created
   * with its device; later records may change it but never add or remove one.
   */
  static boolean keepsDevices(RingRecord last, RingRecord next) {
    List<String> added =
        next.parties().stream()
            .skip(last.parties().size())
            .map(RingRecord.PartyEntry::name)
            .toList();
    return next.guards().stream()
        .map(GuardPolicy::device)
        .filter(device -> !added.contains(device))
        .toList()
        .equals(last.guards().stream().map(GuardPolicy::device).toList());
  }

  /**
   * Requires that each unrevoked device keeps enough unrevoked sources and satellites.
   *
   * @throws EvidenceException {@code ring-record:change} otherwise
   */
  static void requireEnough(RingView ring) {
    for (GuardPolicy policy : ring.guards.values()) {
      if (!ring.revokes(policy.device())) {
        requireEnough(ring, policy, policy.sources(), policy.need(), "heartbeat sources");
        requireEnough(ring, policy, policy.satellites(), policy.needSatellites(), "satellites");
      }
    }
  }

  /**
   * Requires that erasing takes at least two satellites, and a majority. Applies only to proposed
   * records; signed ones are accepted as they are.
   *
   * @throws EvidenceException {@code ring-record:change} otherwise
   */
  static void requireEraseMajority(List<GuardPolicy> policies) {
    for (GuardPolicy policy : policies) {
      int need = policy.needSatellites();
      if (policy.eraseWhenOff() && (need < 2 || 2 * need <= policy.satellites().size())) {
        throw new EvidenceException(
            "ring-record:change",
            "%d of %d satellites could have the shares of %s destroyed: it has to need at least two, and more than half"
                .formatted(need, policy.satellites().size(), policy.device()));
      }
    }
  }

  private static void requireEnough(
      RingView ring, GuardPolicy policy, List<String> names, int need, String what) {
    long left = names.stream().filter(name -> !ring.revokes(name)).count();
    if (left < need) {
      throw new EvidenceException(
          "ring-record:change",
          "it leaves %s with %d %s, and without %d it signs nothing: change its guard before"
              .formatted(policy.device(), left, what, need));
    }
  }
}
