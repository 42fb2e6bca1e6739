package io.countersign.coordinator.internal.status;

import io.countersign.coordinator.CountsView;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Metrics on the age of the latest information from each node, and on certificate expiry. Pure. */
final class Ages {
  private Ages() {}

  /**
   * Returns the ages for every unrevoked device and approvers' node; {@code now} is monotonic time.
   */
  static List<CountsView.NodeAges> of(Ring ring, HealthBoard board, Instant now) {
    return Stream.of(Role.DEVICE, Role.AGENTS)
        .flatMap(role -> ring.inForce(role).stream())
        .map(party -> of(party, board, now))
        .toList();
  }

  private static CountsView.NodeAges of(Ring.Party party, HealthBoard board, Instant now) {
    Optional<Health.Device> device = board.latest().device(party.name());
    Optional<Instant> answer =
        device
            .map(Health.Device::lastAnswer)
            .or(() -> board.latest().node(party.name()).map(Health.Node::lastAnswer));
    Optional<Instant> head = Optional.ofNullable(board.headsReported().get(party.name()));
    long beats =
        device
            .filter(d -> d.state().silentMillis() >= 0)
            .map(d -> d.state().silentMillis() + millis(d.lastAnswer(), now))
            .orElse(-1L);
    return new CountsView.NodeAges(
        party.name(),
        party.role().label(),
        answer.map(at -> millis(at, now)).orElse(-1L),
        head.map(at -> millis(at, now)).orElse(-1L),
        beats);
  }

  /**
   * Returns what reachable devices reported of their unrevoked sources. The names are the record's,
   * so a device can neither invent nor repeat one.
   */
  static List<CountsView.SourceAge> ofSources(Ring ring, HealthBoard board) {
    List<CountsView.SourceAge> ages = new ArrayList<>();
    board
        .sources()
        .forEach((device, report) -> {
          if (board.latest().device(device).filter(Health.Device::reachable).isEmpty()) {
            return;
          }
          for (String source : ring.guard(device).map(GuardPolicy::sources).orElse(List.of())) {
            report.sources().stream()
                .filter(one -> one.source().equals(source) && !ring.revokes(source))
                .findFirst()
                .map(one -> new CountsView.SourceAge(device, source, Math.max(0, one.millis())))
                .ifPresent(ages::add);
          }
        });
    return ages;
  }

  /** Returns the TLS certificate expiry of each unrevoked party, in seconds since 1970. */
  static Map<String, Long> certificates(Ring ring) {
    return ring.parties().stream()
        .filter(party -> !party.revoked())
        .collect(
            Collectors.toMap(
                Ring.Party::name, party -> party.tls().getNotAfter().toInstant().getEpochSecond()));
  }

  private static long millis(Instant from, Instant to) {
    return Math.max(0, Duration.between(from, to).toMillis());
  }
}
