package io.countersign.coordinator.internal.assessment;

import io.countersign.coordinator.CustodyView;
import java.util.List;

/**
 * The devices that an unfinished commit binds, and whose restore would let the ring sign records
 * again. They are among an order's waits, which clients of every release can read.
 */
public final class BoundDevices {
  private static final String DETAIL = "it is bound to the commit";

  private BoundDevices() {}

  public static CustodyView.Wait waitFor(String device) {
    return new CustodyView.Wait(device, "refused", DETAIL);
  }

  /** Returns the devices to restore; none unless all records are blocked. */
  public static List<String> in(List<CustodyView.Wait> waits) {
    return waits.stream()
        .filter(wait -> wait.equals(waitFor(wait.device())))
        .map(CustodyView.Wait::device)
        .toList();
  }
}
