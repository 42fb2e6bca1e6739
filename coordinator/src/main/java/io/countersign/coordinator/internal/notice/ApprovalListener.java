package io.countersign.coordinator.internal.notice;

import io.countersign.assessment.internal.PauseView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.DueRefresh;
import java.time.Instant;
import java.util.Set;

/**
 * Learns which requests wait for people. It is called in order, on one thread that signing does not
 * depend on. After a restart or takeover, {@link #waiting} is repeated for the open requests.
 */
public interface ApprovalListener {
  /** Ignores every call. */
  ApprovalListener NONE =
      new ApprovalListener() {
        @Override
        public void waiting(AnnouncedRequest request, Announcement announcement) {}

        @Override
        public void refused(
            AnnouncedRequest request, AnnouncedRefusal refusal, Set<String> people) {}

        @Override
        public void ended(AnnouncedRequest request, String state, String reason) {}
      };

  /**
   * Reports people who can approve a request and could not before: at first all, later those who
   * were added or must approve again. A reminder names all who are still needed.
   */
  void waiting(AnnouncedRequest request, Announcement announcement);

  /**
   * Reports a person's refusal once, before any end that it causes.
   *
   * @param people those who were asked or have approved
   */
  void refused(AnnouncedRequest request, AnnouncedRefusal refusal, Set<String> people);

  /**
   * Reports the end of a request that waited for people.
   *
   * @param state {@code signed}, {@code approved}, {@code refused} or {@code expired}
   * @param reason why it is refused or expired, which may quote people; otherwise empty
   */
  void ended(AnnouncedRequest request, String state, String reason);

  /** Reports a pause once when it begins, and once when a quorum ends it. */
  default void pauseChanged(Ring ring, PauseView pause) {}

  /**
   * Reports that a site's operator has paused or resumed a device. A restart or takeover repeats
   * the pauses in force.
   */
  default void devicePauseChanged(Ring ring, String device, boolean paused) {}

  /** Reports a refresh that waits for people, every minute while it is due. */
  default void refreshDue(Ring ring, DueRefresh due, Instant now) {}
}
