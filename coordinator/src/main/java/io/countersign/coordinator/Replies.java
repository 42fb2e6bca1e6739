package io.countersign.coordinator;

import java.time.Duration;

/** Constants shared by the replies that ask a client to try again. */
final class Replies {
  /** How long a client should wait after a {@code Busy} or {@code Unwritable} reply. */
  static final Duration RETRY_AFTER = Duration.ofSeconds(5);

  /** The reply to anything that needs an audit entry while the audit log is unwritable. */
  static final CoordinatorCommand.Unwritable LOG_UNWRITABLE =
      new CoordinatorCommand.Unwritable(
          "the coordinator's log cannot be written: the request is not accepted. Free space or repair"
              + " the disk; it goes on by itself, and sending the same request again is safe",
          RETRY_AFTER);

  private Replies() {}
}
