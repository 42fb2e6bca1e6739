package io.countersign.admin.internal.hosts.update;

import io.countersign.assessment.internal.facts.Margin;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One look at the ring, and what it means for restarting a node.
 *
 * @param coordinators the coordinators that answer and, in a group, have caught up
 */
public record RingView(Ring ring, StatusView status, Set<String> coordinators) {
  private static final String UP = "up";
  private static final String NO_SHARES = "no-shares";

  /** Returns why the ring cannot spare a node now, or empty if it can. */
  public Optional<String> whyNeeded(Ring.Party node) {
    if (node.role() == Role.COORDINATOR) {
      int all = ring.inForce(Role.COORDINATOR).size();
      long others = coordinators.stream().filter(name -> !name.equals(node.name())).count();
      return others >= Math.min(all - 1, all / 2 + 1)
          ? Optional.empty()
          : Optional.of(
              "only %d of the other %d coordinators answer and have caught up"
                  .formatted(others, all - 1));
    }
    return Margin.of(without(node), ring).stream()
        .filter(margin -> margin.spare() < 0)
        .map(margin -> ring.key(margin.key()).orElseThrow())
        .filter(key -> devices(node).anyMatch(device -> maySign(device, key)))
        .map(key -> "key %s could not sign without it: %s".formatted(key.name(), text(key)))
        .findFirst()
        .or(() -> whyNeededDuringPause(node));
  }

  /** Leaves out keys that pauses have already stopped, so that a paused ring can be updated. */
  private Optional<String> whyNeededDuringPause(Ring.Party node) {
    List<String> left = Margin.signingUnpaused(without(node), ring);
    return Margin.signingUnpaused(status, ring).stream()
        .filter(key -> !left.contains(key))
        .findFirst()
        .map(key ->
            "key %s could not sign without it: another device is paused at its site"
                .formatted(key));
  }

  /** Returns the keys that cannot bear the loss of a node even while all others are up. */
  public static List<String> neverSpare(Ring ring, Ring.Party node) {
    return device(ring, node).stream()
        .flatMap(device -> ring.keysOf(device).stream())
        .filter(key -> !key.deleted() && key.n() == key.record().threshold())
        .map(Ring.KeySet::name)
        .toList();
  }

  /** Returns false if the node is a device, or its message server, and answers without shares. */
  public boolean isArmed(Ring.Party node) {
    return node.role() == Role.AGENTS
        || devices(node).noneMatch(device -> device.state().equals(NO_SHARES));
  }

  /**
   * Returns why a restarted node does not count as back, or empty if it does.
   *
   * @param armed true if a device must be able to use the shares that no approver locks
   */
  public Optional<String> whyNotBack(Ring.Party node, boolean armed) {
    return switch (node.role()) {
      case COORDINATOR ->
          Optional.of("it does not answer, or has not caught up")
              .filter(why -> !coordinators.contains(node.name()));
      case AGENTS ->
          status.agents().stream()
              .filter(agent -> agent.node().equals(node.name()))
              .filter(agent -> List.of("down", "halted").contains(agent.state()))
              .map(agent -> "approver " + agent.name() + " is " + agent.state())
              .findFirst();
      case HEARTBEAT -> {
        Set<String> guarded = guardedBy(ring, node).keySet();
        boolean heard =
            guarded.isEmpty()
                || status.devices().stream()
                    .anyMatch(one -> guarded.contains(one.name()) && one.state().equals(UP));
        yield heard ? Optional.empty() : Optional.of("none of the devices that it guards is armed");
      }
      default ->
          devices(node)
              .filter(device -> !answers(device) || (armed && lacksShare(device)))
              .map(device ->
                  answers(device)
                      ? "device " + device.name() + " is not armed"
                      : "device " + device.name() + " is " + device.state())
              .findFirst();
    };
  }

  /** Returns the time after which devices show that they no longer hear a node. */
  public static Duration silenceShowsAfter(Ring ring, Ring.Party node) {
    return guardedBy(ring, node).values().stream().max(Duration::compareTo).orElse(Duration.ZERO);
  }

  /** Returns the devices that listen to a node's heartbeats, each with its disarm-after. */
  private static Map<String, Duration> guardedBy(Ring ring, Ring.Party node) {
    Map<String, Duration> devices = new HashMap<>();
    for (Ring.Party device : ring.inForce(Role.DEVICE)) {
      ring.guard(device.name())
          .map(guard -> guard.heartbeat())
          .filter(policy -> policy.sources().contains(node.name()))
          .ifPresent(policy -> devices.put(device.name(), policy.disarmAfter()));
    }
    return devices;
  }

  private boolean lacksShare(StatusView.DeviceView device) {
    return ring.keysOf(device.name()).stream()
        .filter(key -> !key.deleted())
        .filter(key -> ring.policy().custody().unlock(key.name()).equals(Custody.Storage.FILE))
        .anyMatch(key -> !hasShare(device, key));
  }

  /**
   * Returns false only if the device is known to add nothing to a key. A device that seems down may
   * still sign, since a coordinator that has just started shows all devices as down.
   */
  private static boolean maySign(StatusView.DeviceView device, Ring.KeySet key) {
    return key.indexOf(device.name()).isPresent() && (!answers(device) || hasShare(device, key));
  }

  private static boolean answers(StatusView.DeviceView device) {
    return device.state().equals(UP) || device.state().equals(NO_SHARES);
  }

  private static boolean hasShare(StatusView.DeviceView device, Ring.KeySet key) {
    return device.keys().stream().anyMatch(share -> share.startsWith(key.name() + "/"));
  }

  private String text(Ring.KeySet key) {
    return status.keys().stream()
        .filter(view -> view.name().equals(key.name()))
        .map(view -> view.text() + ", and " + view.threshold() + " with their approvers are needed")
        .findFirst()
        .orElse("the coordinator does not list it");
  }

  /** Returns the device that is cut off while a node is down. */
  private static Optional<String> device(Ring ring, Ring.Party node) {
    return switch (node.role()) {
      case DEVICE -> Optional.of(node.name());
      case MESSAGE_SERVER -> Optional.of(ring.servedBy(node).name());
      default -> Optional.empty();
    };
  }

  /** Returns the devices that depend on a node. */
  private Stream<StatusView.DeviceView> devices(Ring.Party node) {
    List<String> names =
        Stream.concat(
                device(ring, node).stream(),
                ring.agentsAt(node.name()).stream().map(Ring.Agent::device))
            .toList();
    return status.devices().stream().filter(device -> names.contains(device.name()));
  }

  private StatusView without(Ring.Party node) {
    String lost = device(ring, node).orElse("");
    return new StatusView(
        status.ring(),
        status.record(),
        status.coordinator(),
        status.halted(),
        status.time(),
        status.devices().stream().filter(device -> !device.name().equals(lost)).toList(),
        status.agents().stream().filter(agent -> !agent.node().equals(node.name())).toList(),
        status.keys(),
        status.open(),
        List.of());
  }
}
