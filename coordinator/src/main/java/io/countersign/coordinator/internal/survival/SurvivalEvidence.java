package io.countersign.coordinator.internal.survival;

import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.LockReports;
import io.countersign.coordinator.internal.status.KeptCards;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Collects signs of life: observations of whether each key share and approver's card still exists.
 * {@link Survival} uses them to judge whether the ring can still sign after a change.
 *
 * @param devices the reports of the devices that answer now, under the current record
 * @param outdated the devices whose locks were reported under an earlier record. Such a lock may
 *     name a card that has been replaced since, so it proves nothing
 * @param cards gives the state of an approver's card by name
 */
public record SurvivalEvidence(
    Map<String, Report> devices,
    LocksView locks,
    Set<String> outdated,
    Function<String, Sign> cards) {
  /** No evidence: every share and card is unknown. */
  public static final SurvivalEvidence NONE =
      new SurvivalEvidence(Map.of(), new LocksView(List.of()), Set.of(), name -> Sign.UNKNOWN);

  private static final String LOST = "lost";

  /** One sign of life: a share or card is known to be lost, is unknown, or was shown to exist. */
  public enum Sign {
    GONE,
    UNKNOWN,
    SHOWN;

    boolean isAtLeast(Sign other) {
      return compareTo(other) >= 0;
    }
  }

  /**
   * A device's statement about its shares.
   *
   * @param shares each as {@code key/family}
   */
  public record Report(List<String> shares, List<String> alarms) {}

  /**
   * Returns the coordinator's own observations of the devices, and of the cards on the nodes that
   * remain after the change.
   */
  public static SurvivalEvidence of(Ring ring, Health health, Configuration after) {
    List<String> remaining =
        Roster.of(after).parties(Role.AGENTS).stream().map(RingRecord.PartyEntry::name).toList();
    Map<String, Report> devices = new HashMap<>();
    health
        .devices()
        .forEach((name, device) -> {
          DeviceProtocol.DeviceState state = device.state();
          if (device.reachable() && !device.late() && state.ringHash().equals(ring.hash())) {
            devices.put(
                name,
                new Report(
                    state.keys(),
                    state.alarms().stream().map(DeviceProtocol.AlarmCount::event).toList()));
          }
        });
    Set<String> outdated = health.locks().olderThan(ring.sequence());
    return new SurvivalEvidence(devices, LockReports.view(ring, health), outdated, NONE.cards)
        .with(
            name ->
                ring.agent(name)
                    .filter(card -> KeptCards.isLostAt(remaining, ring, health, card))
                    .isPresent(),
            Sign.GONE);
  }

  /** Returns the observations that a client can take from the coordinator's status. */
  public static SurvivalEvidence of(StatusView status, LocksView locks) {
    Map<String, Report> devices = new HashMap<>();
    for (StatusView.DeviceView device : status.devices()) {
      if (Set.of("up", "no-shares").contains(device.state())) {
        devices.put(
            device.name(),
            new Report(
                device.keys(), device.alarms().stream().map(StatusView.AlarmView::event).toList()));
      }
    }
    Map<String, Sign> cards = new HashMap<>();
    for (StatusView.AgentView agent : status.agents()) {
      if (agent.state().equals(LOST)) {
        cards.put(agent.name(), Sign.GONE);
      } else if (!agent.node().isEmpty()
          && agent.state().equals("up")
          && !agent.policy().equals(AgentProtocol.AgentState.ASK)) {
        cards.put(agent.name(), Sign.SHOWN);
      }
    }
    return new SurvivalEvidence(
        devices, locks, Set.of(), name -> cards.getOrDefault(name, Sign.UNKNOWN));
  }

  /** Returns a copy in which the matching cards have this sign, if they were unknown. */
  public SurvivalEvidence with(Predicate<String> names, Sign sign) {
    return new SurvivalEvidence(
        devices,
        locks,
        outdated,
        name -> {
          Sign known = cards.apply(name);
          return known == Sign.UNKNOWN && names.test(name) ? sign : known;
        });
  }

  Sign share(String key, String device) {
    Report report = devices.get(device);
    if (report == null) {
      return Sign.UNKNOWN;
    }
    if (report.shares().stream().anyMatch(share -> share.startsWith(key + "/"))) {
      return report.alarms().contains(DeviceCondition.SHARE_NOT_STORED.label())
          ? Sign.UNKNOWN
          : Sign.SHOWN;
    }
    return report.alarms().contains(DeviceCondition.SHARE_MISSING.label())
        ? Sign.GONE
        : Sign.UNKNOWN;
  }

  Optional<LocksView.Share> lock(String key, String device) {
    return locks.shares().stream()
        .filter(one -> one.key().equals(key) && one.device().equals(device) && one.need() > 0)
        .findAny();
  }
}
