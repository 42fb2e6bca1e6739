package io.countersign.deploy.doctor.internal;

import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Ring;
import java.util.Optional;

/**
 * Notices a coordinator that lacks records which this requester has. The coordinator cannot see
 * that itself if those records gave every device a new key or address.
 */
public final class MissingRecords {
  private MissingRecords() {}

  /**
   * Returns the problem and the next step, if there is one.
   *
   * @param ring as the requester knew it before it asked for the status
   */
  public static Optional<String> of(StatusView status, Ring ring) {
    if (ring.sequence() <= status.record()) {
      return Optional.empty();
    }
    return Optional.of(
        ("%s has record %d, and this requester %d, so it was put back from an older copy and may"
                + " show running nodes as down. It fetches records from the devices that it can"
                + " reach; if this lasts, copy a device's records/*.jws into its records/, and"
                + " restart it")
            .formatted(status.coordinator(), status.record(), ring.sequence()));
  }
}
