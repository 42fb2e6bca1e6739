package io.countersign.device;

/**
 * Signals that the guard destroyed the device's shares, after prolonged heartbeat loss, a satellite
 * switch-off or a threat rule. This is permanent: the caller must end the process and not restart
 * it.
 */
public final class DeviceErased extends RuntimeException {
  private static final long serialVersionUID = 1L;

  DeviceErased(String device) {
    super(device + " is erased by its guard, and its log says why: it never signs again");
  }
}
