package io.countersign.coordinator.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.FakeDevice;
import io.countersign.coordinator.Rings;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how {@link ProbeTracker} counts probe replies. */
class ProbeTrackerTest {
  private static final String DEVICE = "device-1";

  private final ProbeTracker answers =
      new ProbeTracker(
          Rings.SMALL.ring(), CoordinatorLimits.defaults(), InstantSource.fixed(Instant.now()));
  private final DeviceProtocol.DeviceState armed = new FakeDevice(Rings.SMALL, DEVICE).state(1);

  @Test
  void aDeviceThatArmsIsHeardBeforeTheNextProbe() {
    assertThat(heard(armed.withoutKeys(), 1)).isOne();
    assertThat(heard(armed, 100)).isOne();

    assertThat(answers.health().couldUse(DEVICE, "main/add")).isTrue();
  }

  @Test
  void oneThatStaysDisarmedIsNotHeardWithoutEnd() {
    assertThat(heard(armed.withoutKeys(), 100)).isEqualTo(ProbeTracker.ARMING_ANSWERS + 1);
  }

  @Test
  void aReportOfLocksCountsForTheRecordOfTheReplyBeforeIt() {
    var report = new DeviceProtocol.Locks(List.of());
    answers.locksReported(DEVICE, report);
    assertThat(heard(armed, 1)).isOne();
    assertThat(answers.health().locks().olderThan(armed.ring())).containsExactly(DEVICE);

    answers.locksReported(DEVICE, report);
    assertThat(answers.health().locks().olderThan(armed.ring())).isEmpty();
    assertThat(answers.health().locks().olderThan(armed.ring() + 1)).containsExactly(DEVICE);
  }

  private int heard(DeviceProtocol.DeviceState state, int times) {
    int heard = 0;
    for (int i = 0; i < times; i++) {
      if (answers.answered(DEVICE, state, 1)) {
        heard++;
        var _ = answers.mayBeArming(DEVICE);
      }
    }
    return heard;
  }
}
