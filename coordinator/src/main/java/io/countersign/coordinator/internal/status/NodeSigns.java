package io.countersign.coordinator.internal.status;

import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.Wording;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.ConsoleExpiry;
import io.countersign.protocol.internal.node.DeviceToken;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builds the signs of life ({@link SignsOfLife}) that {@code status} shows, from the coordinator's
 * health probes. They cover approvers' nodes, the cards stored there, heartbeat sources, satellites
 * and the devices' PKCS#11 tokens.
 *
 * @param now monotonic time
 */
record NodeSigns(Ring ring, HealthBoard board, Instant now) {
  SignsOfLife all() {
    List<SignOfLife> all = new ArrayList<>();
    ring.inForce(Role.AGENTS).forEach(node -> all.add(approvers(node.name())));
    ring.inForce(Role.AGENTS).forEach(node -> console(node.name()).ifPresent(all::add));
    ring.inForce(Role.HEARTBEAT)
        .forEach(node ->
            all.add(heard(node.name(), GuardPolicy::sources, GuardPolicy::disarmAfterMillis)));
    ring.inForce(Role.SATELLITE)
        .forEach(
            node -> all.add(heard(node.name(), GuardPolicy::satellites, GuardPolicy::wordMillis)));
    Delegations record = ring.policy().delegations();
    Stream.concat(
            record.held().stream().map(Delegations.Held::name),
            record.served().stream().map(Delegations.Served::name))
        .flatMap(name -> ring.agent(name).stream())
        .filter(card -> !card.revoked())
        .flatMap(card -> KeptCards.of(ring, board.latest(), card).stream())
        .forEach(card -> all.add(dated(card)));
    return new SignsOfLife(
        all,
        ring.inForce(Role.DEVICE).stream().flatMap(one -> token(one.name()).stream()).toList(),
        List.of(),
        board.latest().clocks());
  }

  private Optional<DeviceToken> token(String name) {
    return board
        .latest()
        .device(name)
        .flatMap(device ->
            DeviceToken.in(name, device.state().alarms())
                .map(token -> device.reachable() ? token : token.outdated()));
  }

  /** Returns a sign whose detail is the end of the certificate of a node's console. */
  private Optional<SignOfLife> console(String node) {
    return ConsoleExpiry.read(board.latest().policyOf(ConsoleExpiry.NAME, node))
        .map(end -> new SignOfLife(node + ConsoleExpiry.NAME, SignOfLife.UP, -1, end.toString()));
  }

  private SignOfLife dated(SignOfLife card) {
    long age =
        ring.policy().delegations().trustedBy(card.name()).stream()
            .mapToLong(node -> approvers(node).millis())
            .filter(millis -> millis >= 0)
            .min()
            .orElse(-1);
    return card.is(SignOfLife.UNKNOWN)
        ? card
        : new SignOfLife(card.name(), card.state(), age, card.detail());
  }

  private SignOfLife approvers(String name) {
    Health health = board.latest();
    Optional<Health.Node> node = health.node(name);
    long age =
        node.map(one -> Math.max(0, Duration.between(one.lastAnswer(), now).toMillis()))
            .orElse(-1L);
    return health
        .whyHalted(name)
        .map(why -> new SignOfLife(name, SignOfLife.HALTED, age, why))
        .orElseGet(() ->
            new SignOfLife(
                name,
                node.filter(Health.Node::reachable).isPresent() ? SignOfLife.UP : SignOfLife.DOWN,
                age,
                ""));
  }

  /**
   * Returns the state of a heartbeat source or satellite, from the reports of the devices that it
   * guards. A device no longer hears it once the silence exceeds the guard's limit.
   */
  private SignOfLife heard(
      String name, Function<GuardPolicy, List<String>> members, Function<GuardPolicy, Long> limit) {
    List<GuardPolicy> guards =
        ring.inForce(Role.DEVICE).stream()
            .flatMap(device -> ring.guard(device.name()).stream())
            .filter(guard -> members.apply(guard).contains(name))
            .toList();
    if (guards.isEmpty()) {
      return new SignOfLife(name, SignOfLife.UNASKED, -1, "it guards no device");
    }
    List<Long> ages = new ArrayList<>();
    List<String> deaf = new ArrayList<>();
    for (GuardPolicy guard : guards) {
      Optional<Long> silence = silence(guard.device(), name);
      silence.ifPresent(ages::add);
      if (silence.filter(millis -> millis > limit.apply(guard)).isPresent()) {
        deaf.add(guard.device());
      }
    }
    if (ages.isEmpty()) {
      return SignOfLife.unknown(name, "no device reports it");
    }
    long age = ages.stream().min(Long::compare).orElseThrow();
    return deaf.isEmpty()
        ? new SignOfLife(name, SignOfLife.UP, age, "")
        : new SignOfLife(
            name,
            deaf.size() == ages.size() ? SignOfLife.DOWN : SignOfLife.UNHEARD,
            age,
            "is not heard by " + Wording.list(deaf));
  }

  private Optional<Long> silence(String device, String name) {
    return board
        .latest()
        .device(device)
        .filter(Health.Device::reachable)
        .map(reachable -> board.sources().get(device))
        .stream()
        .flatMap(report -> report.sources().stream())
        .filter(one -> one.source().equals(name))
        .findFirst()
        .map(one -> Math.max(0, one.millis()));
  }
}
