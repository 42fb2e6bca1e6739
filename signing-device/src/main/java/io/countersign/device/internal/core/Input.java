package io.countersign.device.internal.core;

import io.countersign.device.Gate;
import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.LockedOut;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** An input of the {@link DeviceCore}. */
public sealed interface Input {
  /** Returns the wall-clock time of the input. */
  Instant now();

  /** The start of the device. */
  record Startup(DeviceEvent.Started notice, Instant now) implements Input {}

  /**
   * A message from an authenticated sender.
   *
   * @param from name of the sender
   * @param shut the refusal to send if the {@link Gate} was closed on arrival
   */
  record Received(String from, DeviceProtocol message, Instant now, Optional<Refusal> shut)
      implements Input {}

  /**
   * A message that is unreadable or not meant for this device.
   *
   * @param check the failed check, such as {@code envelope:signature}
   */
  record Unreadable(String check, String detail, Instant now) implements Input {}

  /** A lock-out imposed by the front. */
  record SenderLockedOut(LockedOut lockOut, Instant now) implements Input {}

  /**
   * The next configuration record, verified and stored.
   *
   * @param next the record to apply once its log entry is durable
   */
  record RecordKept(Ring.Next next, Instant now) implements Input {}

  /** The result of a computation. */
  record Computed(Job.Id job, Job.Outcome outcome, Instant now) implements Input {}

  /**
   * A periodic timer tick.
   *
   * @param monotonic the reading of the monotonic clock
   */
  record Tick(Instant now, Duration monotonic) implements Input {}
}
