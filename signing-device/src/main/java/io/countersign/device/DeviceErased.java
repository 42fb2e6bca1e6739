package io.countersign.device;

/**
 * Signals that the guard destroyed the device's shares, after prolonged heartbeat loss, a satellite
 * switch-off or a threat rule. This is permanent: the caller must end the process and not restart
 * it.
 */
public final class DeviceErased extends RuntimeException {
  private static final long serialVersionUID = 1L;

  DeviceErased(String device) {
    super(
        device
            + " was erased by its guard and can never sign again: see its audit log for the cause");
  }
}
