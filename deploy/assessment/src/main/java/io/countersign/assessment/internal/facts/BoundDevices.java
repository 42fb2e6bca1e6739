package io.countersign.assessment.internal.facts;

import io.countersign.coordinator.CustodyView;
import java.util.List;

/**
 * Encodes and reads the list of devices that must be restored to end a deadlocked resharing. A
 * device is bound once it has helped to sign the commit, the configuration record that completes
 * the resharing: it then signs no other record. The list is sent as {@link CustodyView.Wait}
 * entries, which clients of every release can read.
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
