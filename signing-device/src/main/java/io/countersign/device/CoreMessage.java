package io.countersign.device;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** What happens to a {@link SigningDevice} behind its front. */
sealed interface CoreMessage {
  /** An input for the core. */
  record Happened(Input input) implements CoreMessage {}

  /**
   * A message for the core, from the front.
   *
   * @param from name of the sender
   * @param octets what the front counts it as
   */
  record Asked(String from, DeviceProtocol message, Instant now, long octets)
      implements CoreMessage {}

  /** The ring's next record, from the front. */
  record RecordTold(String from, String record) implements CoreMessage {}

  /** The ring's next record was kept on disk, or not. */
  record RecordKept(Ring.@Nullable Next next, @Nullable Throwable failure) implements CoreMessage {}

  /**
   * A proof was prepared.
   *
   * @param more whether another could be
   */
  record Prepared(boolean more) implements CoreMessage {}

  /** The shares of another record of the ring were taken over, or not. */
  record OpenedAgain(@Nullable Throwable failure) implements CoreMessage {}

  /** What had arrived together was judged: its records can be written together. */
  record Gathered() implements CoreMessage {}

  /** The batch that was written last is durable. */
  record Synced() implements CoreMessage {}

  /** The batch that was written last does not count. */
  record Unwritable(Throwable cause) implements CoreMessage {}

  /** Time went on. */
  record Ticked() implements CoreMessage {}
}
