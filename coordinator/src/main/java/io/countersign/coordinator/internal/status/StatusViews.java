package io.countersign.coordinator.internal.status;

import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the ring's status from its configuration and the latest probe results. */
public final class StatusViews {
  public static final int REQUESTS_MAX = 100;

  private final String coordinator;
  private final Ring ring;
  private final Clock clock;
  private final InstantSource monotonicClock;

  public StatusViews(CoordinatorSetup setup, InstantSource monotonicClock) {
    this.monotonicClock = monotonicClock;
    this.coordinator = setup.name();
    this.ring = setup.ring();
    this.clock = setup.clock();
  }

  public StatusView of(Health health, int open, List<RequestView> requests) {
    return new StatusView(
        ring.name(),
        ring.sequence(),
        coordinator,
        "",
        clock.instant().getEpochSecond(),
        ring.parties(Role.DEVICE).stream().map(p -> device(p.name(), health)).toList(),
        ring.parties(Role.DEVICE).stream()
            .flatMap(p -> ring.agentsOf(p.name()).stream())
            .map(a -> agent(a, health))
            .toList(),
        ring.keys().stream().map(k -> key(k, health)).toList(),
        open,
        requests);
  }

  /** Returns what the probes have shown of the parties that a status leaves out. */
  public SignsOfLife signs(HealthBoard board) {
    return new NodeSigns(ring.snapshot(), board, monotonicClock.instant()).all();
  }

  private StatusView.DeviceView device(String name, Health health) {
    Optional<Health.Device> known = health.device(name);
    boolean revoked = ring.revokes(name);
    Optional<String> halted = health.whyHalted(name).filter(why -> !revoked);
    if (known.isEmpty() || revoked) {
      return new StatusView.DeviceView(
          name,
          revoked ? "revoked" : halted.isPresent() ? "halted" : "down",
          halted.orElse(""),
          List.of(),
          "",
          false,
          0,
          "",
          0,
          0,
          0,
          -1,
          List.of(),
          List.of());
    }
    Health.Device device = known.get();
    DeviceProtocol.DeviceState state = device.state();
    return new StatusView.DeviceView(
        name,
        halted.isPresent() ? "halted" : word(name, device),
        halted.orElseGet(() -> hasOtherRecord(device) ? difference(state.ring()) : ""),
        state.keys().stream()
            .filter(share -> !health.locks().isLost(name, share.replaceFirst("/.*", "")))
            .toList(),
        state.engine(),
        state.eraseGuarantee(),
        state.logRecords(),
        state.logHead().hex(),
        device.load(),
        state.capacity(),
        state.residentBytes(),
        Duration.between(device.lastAnswer(), monotonicClock.instant()).toMillis(),
        health.lockedOut(name).stream()
            .map(out -> new StatusView.LockedOutView(out.sender(), out.times(), out.leftMillis()))
            .toList(),
        state.alarms().stream()
            .filter(alarm -> !DeviceToken.isPart(alarm))
            .map(a -> new StatusView.AlarmView(a.event(), a.severity(), Math.max(0, a.count())))
            .toList());
  }

  /**
   * Returns a device's state. {@code no-shares} means that it is disarmed, or that its shares are
   * damaged or outdated. A device of no key is up.
   */
  private String word(String name, Health.Device device) {
    if (!device.reachable()) {
      return "down";
    }
    if (hasOtherRecord(device)) {
      return "record-differs";
    }
    boolean holdsKey = ring.keysOf(name).stream().anyMatch(key -> !key.deleted());
    return holdsKey && device.state().keys().isEmpty() ? "no-shares" : "up";
  }

  private boolean hasOtherRecord(Health.Device device) {
    return device.reachable()
        && (device.state().ring() != ring.sequence()
            || !device.state().ringHash().equals(ring.hash()));
  }

  /** Says how a device's record differs from this coordinator's, and what to do. */
  private String difference(long reported) {
    long own = ring.sequence();
    if (reported < own) {
      return "it has record %d of %d, and is being sent the rest; if this lasts, read its log"
          .formatted(reported, own);
    }
    if (reported == own) {
      return "its record %d is not the coordinator's: two records have that number, so sign nothing, and compare the records/ of all nodes"
          .formatted(own);
    }
    return "it has record %d, and the coordinator only %d; if this lasts, copy its records/*.jws into the records/ of %s, and restart that"
        .formatted(reported, own, coordinator);
  }

  private StatusView.AgentView agent(Ring.Agent agent, Health health) {
    Optional<Health.Node> node = health.node(agent.node()).filter(Health.Node::reachable);
    Optional<String> entry =
        node.flatMap(n ->
            n.state().agents().stream()
                .filter(a -> Health.nameIn(a).equals(agent.name()))
                .findFirst());
    Optional<String> halted = health.whyHalted(agent.node());
    boolean person = ring.policy().kind(agent.name()) == AgentKind.PERSON;
    Optional<SignOfLife> kept = KeptCards.of(ring, health, agent);
    String reason = "";
    String word;
    if (ring.revokes(agent)) {
      word = "revoked";
    } else if (agent.notAfter() < clock.instant().getEpochSecond()) {
      word = "expired";
    } else if (person) {
      word = kept.filter(sign -> !sign.is(SignOfLife.UNKNOWN)).map(SignOfLife::state).orElse("up");
      reason = kept.map(SignOfLife::detail).orElse("");
    } else if (halted.isPresent()) {
      word = "halted";
      reason = halted.get();
    } else if (node.isEmpty()) {
      word = "down";
    } else {
      word = entry.isPresent() ? "up" : "locked";
    }
    String policy =
        person
            ? AgentProtocol.AgentState.ASK
            : entry.map(e -> e.substring(agent.name().length()).strip()).orElse("");
    return new StatusView.AgentView(
        agent.name(),
        agent.device(),
        agent.node(),
        word,
        reason,
        policy,
        agent.keys().stream().sorted().toList());
  }

  private static String listed(String label, List<String> names) {
    return names.isEmpty() ? "" : " (" + label + ": " + String.join(", ", names) + ")";
  }

  private StatusView.KeyView key(Ring.KeySet key, Health health) {
    PublicRecord sharing =
        key.sharing(SigningMode.PARALLEL)
            .or(() -> key.sharing(SigningMode.SERIAL))
            .orElseThrow(() -> new IllegalStateException("key " + key.name() + " is not shared"));
    String share = key.name() + "/" + sharing.family().label();
    List<String> down = new ArrayList<>();
    List<String> differing = new ArrayList<>();
    key.record()
        .devices()
        .forEach(d -> {
          if (!health.couldUse(d.name(), share) || health.locks().isLost(d.name(), key.name())) {
            boolean differs = health.device(d.name()).filter(this::hasOtherRecord).isPresent();
            (differs ? differing : down).add(d.name());
          }
        });
    int usable = key.n() - down.size() - differing.size();
    String text =
        key.deleted()
            ? "deleted"
            : "devices "
                + usable
                + " of "
                + key.n()
                + listed("down", down)
                + listed("at another record", differing);
    return new StatusView.KeyView(
        key.name(),
        key.record().purpose(),
        key.modulusBits(),
        key.record().threshold(),
        key.n(),
        usable,
        key.record().imported(),
        text);
  }
}
