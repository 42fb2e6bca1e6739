package io.countersign.coordinator.internal.notice;

import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;

/**
 * Learns which requests wait for people. It is called in order, on one thread that signing does not
 * depend on. After a restart or takeover, {@link #waiting} is repeated for the open requests.
 */
public interface ApprovalListener {
  /** Ignores every call. */
  ApprovalListener NONE =
      new ApprovalListener() {
        @Override
        public void waiting(Octets id, SigningRequest request, List<String> people) {}

        @Override
        public void ended(
            Octets id, SigningRequest request, String state, String reason, List<String> people) {}
      };

  /**
   * Reports people who can approve a request and could not before: at first all, later those who
   * were added or must approve again.
   */
  void waiting(Octets id, SigningRequest request, List<String> people);

  /**
   * Reports the end of a request that waited for people.
   *
   * @param state {@code signed}, {@code refused} or {@code expired}
   * @param reason empty if it was signed
   * @param people all whom {@link #waiting} named
   */
  void ended(Octets id, SigningRequest request, String state, String reason, List<String> people);
}
