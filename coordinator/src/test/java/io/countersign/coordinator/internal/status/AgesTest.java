package io.countersign.coordinator.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.coordinator.CountsView;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.coordinator.internal.health.TestHealth;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord.PartyEntry;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.SourceSilence;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class AgesTest {
  private static final String DEVICE = "device-1";
  private static final String SOURCE = TestRing.VISITOR;

  private static Ring guarded() {
    RingForge forge = new RingForge(TestRing.of(2, 3, 2, 2));
    HeartbeatPolicy policy =
        new HeartbeatPolicy(1, List.of(SOURCE), Duration.ofSeconds(5), HeartbeatPolicy.NEVER);
    return forge.open(
        forge.withGuards(
            parties -> parties.stream().map(p -> p.name().equals(SOURCE) ? source(p) : p).toList(),
            List.of(GuardPolicy.of(DEVICE, policy))));
  }

  private static PartyEntry source(PartyEntry p) {
    return new PartyEntry(
        p.name(),
        Role.HEARTBEAT.label(),
        "127.0.0.1:9",
        p.identity(),
        p.agreement(),
        p.tls(),
        p.formerTls(),
        p.revoked());
  }

  private static Health health(boolean reachable) {
    return health(reachable, List.of());
  }

  private static Health health(boolean reachable, List<DeviceProtocol.AlarmCount> alarms) {
    return TestHealth.ofDevice(DEVICE, reachable, alarms);
  }

  @Test
  void showsEachSourceOfTheRecordOnceWhileItsDeviceAnswers() {
    Ring ring = guarded();
    HealthBoard board = new HealthBoard();
    board.sourcesReported(
        DEVICE,
        new DeviceProtocol.Sources(
            List.of(
                new SourceSilence("invented", 1),
                new SourceSilence(SOURCE, 700),
                new SourceSilence(SOURCE, 2))));

    board.write(health(true));
    assertThat(Ages.ofSources(ring, board))
        .containsExactly(new CountsView.SourceAge(DEVICE, SOURCE, 700));
    board.write(health(false));
    assertThat(Ages.ofSources(ring, board)).isEmpty();
  }

  @Test
  void aTokenReachesTheApiAndOutlastsItsDevice() {
    HealthBoard board = new HealthBoard();
    NodeSigns signs = new NodeSigns(guarded(), board, Instant.EPOCH);
    DeviceToken token =
        new DeviceToken(DEVICE, "absent", "long name ".repeat(10), "0123456789abcdef");
    board.write(health(true, token.alarms()));
    assertThat(
            Json.readIgnoringUnknown("api", Json.write(signs.all()), SignsOfLife.class)
                .deviceTokens())
        .containsExactly(token);
    board.write(health(false, token.alarms()));
    assertThat(signs.all().deviceTokens()).containsExactly(token.outdated());
    board.write(health(true));
    assertThat(signs.all().deviceTokens()).isEmpty();
  }

  @Test
  void aSourceIsUpOnlyWhileADeviceThatAnswersHearsIt() {
    HealthBoard board = new HealthBoard();
    NodeSigns signs = new NodeSigns(guarded(), board, Instant.EPOCH);
    SignOfLife unknown = SignOfLife.unknown(SOURCE, "no device reports it");
    board.write(health(true));
    assertThat(signs.all().signs()).contains(unknown);

    board.sourcesReported(
        DEVICE, new DeviceProtocol.Sources(List.of(new SourceSilence(SOURCE, 5000))));
    assertThat(signs.all().signs()).contains(new SignOfLife(SOURCE, SignOfLife.UP, 5000, ""));
    board.sourcesReported(
        DEVICE, new DeviceProtocol.Sources(List.of(new SourceSilence(SOURCE, 5001))));
    assertThat(signs.all().signs())
        .contains(new SignOfLife(SOURCE, SignOfLife.DOWN, 5001, "is not heard by " + DEVICE));
    board.write(health(false));
    assertThat(signs.all().signs()).contains(unknown);
  }
}
