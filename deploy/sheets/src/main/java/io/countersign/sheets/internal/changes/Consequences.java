package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.change.AffectedKeys;
import io.countersign.protocol.evidence.internal.custody.CustodyEffects;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.sheets.internal.Change;
import io.countersign.sheets.internal.Members;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Works out which devices need other approvals after a change, and from whom, and how often. */
final class Consequences {
  private record Seat(String device, String key) {}

  /** The approvals that a device needs for a key, and those who can give them. */
  private record Need(int approvals, List<String> approvers) {}

  private record Outcome(Need need, List<String> keys) {}

  private Consequences() {}

  static List<Change> between(Configuration before, Configuration after) {
    List<KeyRecord> affected = AffectedKeys.ignoringExpiry(before, after);
    Set<String> names = affected.stream().map(KeyRecord::name).collect(Collectors.toSet());
    Map<Seat, Need> old =
        needs(
            before,
            before.keyRecords().stream().filter(key -> names.contains(key.name())).toList());
    Map<String, Map<Need, List<String>>> keysByDevice = new LinkedHashMap<>();
    Map<Seat, Need> next = needs(after, affected);
    next.forEach((seat, need) -> {
      if (!need.equals(old.get(seat))) {
        keysByDevice
            .computeIfAbsent(seat.device(), _ -> new LinkedHashMap<>())
            .computeIfAbsent(need, _ -> new ArrayList<>())
            .add(seat.key());
      }
    });
    Map<Outcome, List<String>> devices = new LinkedHashMap<>();
    keysByDevice.forEach((device, needs) ->
        needs.forEach((need, keys) ->
            devices.computeIfAbsent(new Outcome(need, keys), _ -> new ArrayList<>()).add(device)));
    List<Change> changes = new ArrayList<>();
    devices.forEach((outcome, at) -> changes.add(describe(outcome, at)));
    for (KeyRecord key : affected) {
      RebuildCover.between(before, after, key.name())
          .ifPresent(text ->
              changes.add(
                  new Change(
                      "consequence", "key", List.of(key.name()), "afterwards " + text, List.of())));
      long had = devicesOf(key, old);
      long has = devicesOf(key, next);
      if (has < had) {
        String text =
            "key %s then has %d devices and needs %d".formatted(key.name(), has, key.threshold());
        changes.add(new Change("consequence", "key", List.of(key.name()), text, List.of()));
      }
    }
    changes.addAll(hourlyBounds(before, after, affected));
    return changes;
  }

  /** Describes the bounds that a change sets or moves, at once or by an ordered resharing. */
  private static List<Change> hourlyBounds(
      Configuration before, Configuration after, List<KeyRecord> keys) {
    List<Change> changes = new ArrayList<>();
    for (KeyRecord key : keys) {
      List<String> names = List.of(key.name());
      Optional<HourlyBound> next = HourlyBound.of(after, key);
      boolean edited = !limited(before, key.name()).equals(limited(after, key.name()));
      if (next.isPresent() && (edited || !next.equals(bound(before, key.name())))) {
        String text = "for key %s, %s".formatted(key.name(), next.get().text());
        changes.add(new Change("consequence", "key", names, text, List.of()));
      }
      after
          .policy()
          .custody()
          .reshare(key.name())
          .filter(
              order -> next.isPresent() && !before.policy().custody().reshares().contains(order))
          .flatMap(order -> bound(CustodyEffects.projected(after, order), key.name()))
          .filter(later -> !next.equals(Optional.of(later)))
          .map(later -> "once key %s is reshared, %s".formatted(key.name(), later.text()))
          .ifPresent(text -> changes.add(new Change("consequence", "key", names, text, List.of())));
    }
    return changes;
  }

  private static Optional<HourlyBound> bound(Configuration of, String key) {
    return of.key(key).flatMap(record -> HourlyBound.of(of, record));
  }

  /** Returns the rules that have an hourly limit for a key. */
  private static List<MachineRule> limited(Configuration of, String key) {
    return of.policy().machines().stream()
        .flatMap(machine -> machine.rules().stream())
        .filter(rule -> rule.allowsKey(key) && rule.perHour() > 0)
        .toList();
  }

  private static long devicesOf(KeyRecord key, Map<Seat, Need> needs) {
    return needs.keySet().stream().filter(seat -> seat.key().equals(key.name())).count();
  }

  private static Change describe(Outcome outcome, List<String> devices) {
    Need need = outcome.need();
    String text =
        "%s then %s %d of %d for %s: %s%s"
            .formatted(
                String.join(", ", devices),
                Plural.form(devices.size(), "needs", "each need"),
                need.approvals(),
                need.approvers().size(),
                String.join(", ", outcome.keys()),
                need.approvers().isEmpty() ? "nobody" : String.join(", ", need.approvers()),
                need.approvers().size() < need.approvals() ? "; that is too few to sign" : "");
    return new Change("consequence", "device", devices, text, List.of());
  }

  private static Map<Seat, Need> needs(Configuration of, List<KeyRecord> keys) {
    AccessPolicy policy = of.policy();
    Set<String> revoked =
        of.record().parties().stream()
            .filter(RingRecord.PartyEntry::revoked)
            .map(RingRecord.PartyEntry::name)
            .collect(Collectors.toSet());
    Map<Seat, Need> needs = new LinkedHashMap<>();
    for (KeyRecord key : keys) {
      Map<String, Integer> quorums = new LinkedHashMap<>(key.quorums());
      policy.key(key.name()).ifPresent(settings -> quorums.putAll(settings.quorums()));
      for (KeyRecord.Device device : key.devices()) {
        List<String> approvers =
            of.record().agentsFor(key.name()).stream()
                .filter(agent -> agent.device().equals(device.name()))
                .filter(agent -> !agent.revoked() && !revoked.contains(agent.node()))
                .filter(agent -> mayApprove(agent, key.name(), policy))
                .map(agent -> Members.label(policy, agent.name()))
                .toList();
        if (!revoked.contains(device.name())) {
          needs.put(
              new Seat(device.name(), key.name()),
              new Need(quorums.getOrDefault(device.name(), 0), approvers));
        }
      }
    }
    return needs;
  }

  private static boolean mayApprove(RingRecord.AgentEntry agent, String key, AccessPolicy policy) {
    return policy
        .machine(agent.name())
        .map(machine -> machine.rules().stream().anyMatch(rule -> rule.allowsKey(key)))
        .orElse(true);
  }
}
