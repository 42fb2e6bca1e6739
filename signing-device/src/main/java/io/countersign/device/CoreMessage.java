package io.countersign.device;

import io.countersign.device.internal.core.Input;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Messages of the {@link SigningDevice} core actor. */
sealed interface CoreMessage {
  /** An input for the core. */
  record Happened(Input input) implements CoreMessage {}

  /**
   * A decrypted request from the front.
   *
   * @param from name of the sender
   * @param bytes bytes that it occupies in the sender's quota
   */
  record Asked(String from, DeviceProtocol message, Instant now, long bytes)
      implements CoreMessage {}

  /** The next configuration record, as received by the front and not yet verified. */
  record RecordReceived(String from, String record) implements CoreMessage {}

  /** Consecutive configuration records, not yet verified. */
  record RecordsReceived(String from, DeviceProtocol.NextRecords range) implements CoreMessage {}

  /** A configuration record was applied, so the next of the backlog may follow. */
  record RecordApplied() implements CoreMessage {}

  /** The result of storing the next configuration record on disk. */
  record RecordKept(Ring.@Nullable Next next, @Nullable Throwable failure) implements CoreMessage {}

  /**
   * The end of one proof precomputation.
   *
   * @param more true if more can be precomputed
   */
  record Prepared(boolean more) implements CoreMessage {}

  /** The result of reloading the shares after a configuration change. */
  record SharesReloaded(@Nullable Throwable failure) implements CoreMessage {}

  /** The reply to a message of a resharing. */
  record Reshared(String to, ReshareMessage reply) implements CoreMessage {}

  /** Unlock answers, or their request, were refused. */
  record UnlockRefused(String from, String request, String problem) implements CoreMessage {}

  /** A signal to write the log entries queued so far as one batch. */
  record Flush() implements CoreMessage {}

  /** The last batch of log entries is durable. */
  record Synced() implements CoreMessage {}

  /** The last batch of log entries could not be written. */
  record Unwritable(Throwable cause) implements CoreMessage {}

  /** A periodic timer tick. */
  record Ticked() implements CoreMessage {}
}
