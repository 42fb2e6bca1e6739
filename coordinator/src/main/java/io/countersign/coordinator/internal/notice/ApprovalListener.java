package io.countersign.coordinator.internal.notice;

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
        public void ended(AnnouncedRequest request, String state) {}
      };

  /**
   * Reports people who can approve a request and could not before: at first all, later those who
   * were added or must approve again. A reminder names all who are still needed.
   */
  void waiting(AnnouncedRequest request, Announcement announcement);

  /**
   * Reports the end of a request that waited for people.
   *
   * @param state {@code signed}, {@code approved}, {@code refused} or {@code expired}
   */
  void ended(AnnouncedRequest request, String state);
}
