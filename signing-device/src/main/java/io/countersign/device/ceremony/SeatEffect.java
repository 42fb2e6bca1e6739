package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.RosterView;

/**
 * An action requested by a ceremony participant's {@link SeatCore}. Each must finish before the
 * next starts.
 */
public sealed interface SeatEffect {

  /**
   * Appends and syncs a message to local storage, and only then sends it. All stored messages are
   * resent verbatim and in order on each connection to the relay, and are passed to {@link
   * SeatCore#begin} after a restart.
   *
   * @param text compact JWS
   */
  record Say(String text) implements SeatEffect {}

  /** Shows the roster to the operator and asks for confirmation. */
  record Ask(RosterView roster) implements SeatEffect {}

  /** Runs a task with {@link SeatWorker#run}, off the core's thread. */
  record Work(SeatTask task) implements SeatEffect {}

  /**
   * Destroys the {@link SeatSecrets}, because the shares are stored or the ceremony has stopped.
   */
  record Forget() implements SeatEffect {}

  /**
   * Installs the outcome atomically, to be confirmed with {@link SeatInput.Placed}. Must be
   * idempotent, because it is requested again after a restart.
   */
  record Install(Outcome outcome) implements SeatEffect {}

  /** Destroys everything created for the failed ceremony, and tells the operator why. */
  record Stop(Fault fault) implements SeatEffect {}

  /** Ends the ceremony: all parties have installed its outcome. */
  record Finish() implements SeatEffect {}
}
