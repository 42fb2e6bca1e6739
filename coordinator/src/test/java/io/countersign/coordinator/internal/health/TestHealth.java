package io.countersign.coordinator.internal.health;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Makes the health reports that tests write to a board. */
public final class TestHealth {
  private TestHealth() {}

  /** Returns a report of one device that has no shares. */
  public static Health ofDevice(
      String name, boolean reachable, List<DeviceProtocol.AlarmCount> alarms) {
    var state =
        new DeviceProtocol.DeviceState(
            1,
            name,
            List.of(),
            "",
            true,
            0,
            Octets.EMPTY,
            0,
            Octets.EMPTY,
            0,
            0,
            0,
            0,
            List.of(),
            alarms);
    var device = new Health.Device(reachable, false, Instant.EPOCH, Instant.EPOCH, state);
    return new Health(Map.of(name, device), Map.of(), Map.of(), Map.of());
  }
}
