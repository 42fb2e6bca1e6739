package io.countersign.device.ceremony;

/** An input of the ceremony relay's {@link TableCore}. */
public sealed interface TableInput {

  /**
   * A message from a participant, identified by its signature and not by the connection.
   *
   * @param text compact JWS, as received
   */
  record Heard(String text) implements TableInput {}

  /** The cancellation of the ceremony by the relay's operator. */
  record Abort(String reason) implements TableInput {}
}
