package io.countersign.coordinator.internal.notice;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.coordinator.internal.health.TestHealth;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.wire.DeviceProtocol;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SitePauseWatchTest {
  @Test
  void reportsEachChangeOnceAndNoSilence() {
    HealthBoard board = new HealthBoard();
    List<String> told = new ArrayList<>();
    var watch =
        BehaviorTestKit.create(
            SitePauseWatch.create(
                board::latest, (device, paused) -> told.add(device + " " + paused)));
    Health running = health(List.of());
    Health stopped = health(List.of(DeviceCondition.PAUSED.alarm()));

    for (Health next :
        List.of(running, stopped, stopped, Health.NOTHING, stopped, running, running)) {
      board.write(next);
      watch.run(new SitePauseWatch.Tick());
    }

    assertThat(told).containsExactly("amber true", "amber false");
  }

  private static Health health(List<DeviceProtocol.AlarmCount> alarms) {
    return TestHealth.ofDevice("amber", /* reachable= */ true, alarms);
  }
}
