package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Fault;

/** An input of a ceremony participant's {@link SeatCore}. */
public sealed interface SeatInput {

  /**
   * A message from the relay. Reordering, duplicates and gaps are harmless, because the relay
   * resends everything on each connection.
   *
   * @param text compact JWS, as received
   */
  record Heard(String text) implements SeatInput {}

  /**
   * The operator's confirmation of the roster, given interactively or by a flag.
   *
   * @param roster the roster's hash in hex, as in {@link SeatEffect.Ask}
   */
  record Confirmed(String roster) implements SeatInput {}

  /** The operator's rejection of the roster, or a later cancellation. */
  record Declined(String why) implements SeatInput {}

  /**
   * The result of a task from {@link SeatWorker#run}.
   *
   * @param message the message to send, which the core signs
   */
  record Worked(SeatTask task, CeremonyMessage message) implements SeatInput {}

  /** A protocol violation that {@link SeatWorker#run} detected. */
  record Failed(SeatTask task, Fault fault) implements SeatInput {}

  /** Confirmation that {@link SeatEffect.Install} is complete and synced. */
  record Placed() implements SeatInput {}
}
