package io.countersign.device.internal.guard;

import io.countersign.device.Gate;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.Refusal;

/**
 * The gate of a device without a guard: closed while the record names builds, but not the device's.
 *
 * @param software the software hash of this process in hex; empty if it is unknown
 */
public record BuildGate(Ring ring, String software) implements Gate {
  @Override
  public boolean isOpen() {
    return allowsBuild();
  }

  @Override
  public boolean allowsBuild() {
    return !ring.software().excludes(software);
  }

  @Override
  public Refusal shut(String device) {
    return Refusal.of(
        Refusal.Code.NOT_READY,
        "guard:software",
        device
            + " is disarmed: the ring's record does not name its build; run 'countersign node update' on its machine");
  }
}
