package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.Fault;

/**
 * An action requested by the ceremony relay's {@link TableCore}. Each must finish before the next
 * starts.
 */
public sealed interface TableEffect {

  /**
   * Appends and syncs a transcript line, and only then forwards the message to all participants.
   *
   * @param line the transcript line, without a line terminator
   * @param text compact JWS
   */
  record Append(String line, String text) implements TableEffect {}

  /** Tells the sender why its message was rejected. The state is unchanged (I8). */
  record Refuse(Fault fault) implements TableEffect {}

  /** Reports that the ceremony failed. Participants that connect later still get the messages. */
  record Stop(Fault fault) implements TableEffect {}

  /** Destroys the temporary administrator's key: all parties have installed the outcome. */
  record Finish() implements TableEffect {}
}
