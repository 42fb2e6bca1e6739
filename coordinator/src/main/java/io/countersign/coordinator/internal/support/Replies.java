package io.countersign.coordinator.internal.support;

import io.countersign.coordinator.CoordinatorCommand;
import java.time.Duration;

/** Constants shared by the replies to clients. */
public final class Replies {
  /** Time that a client should wait after a {@code Busy} or {@code Unwritable} reply. */
  public static final Duration RETRY_AFTER = Duration.ofSeconds(5);

  /** The reply to anything that needs an audit entry while the audit log is unwritable. */
  public static final CoordinatorCommand.Unwritable LOG_UNWRITABLE =
      new CoordinatorCommand.Unwritable(
          "the coordinator's log cannot be written: the request is not accepted. Free space or"
              + " repair the disk; the coordinator recovers automatically, and sending the same"
              + " request again is safe",
          RETRY_AFTER);

  /** Most requests in one list. The coordinator remembers as many ended requests. */
  public static final int LISTED_MAX = 1000;

  private Replies() {}
}
