package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.Transcript;
import java.util.List;

/** The state of the ceremony relay. Immutable; contains no secrets. */
public record TableState(Board board, Transcript transcript) {

  /** Returns all messages of the transcript in order, as sent to a participant that connects. */
  public List<String> texts() {
    return board.texts();
  }

  /**
   * Describes for operators whose turn it is, such as {@code hello of amber, birch}, or how the
   * ceremony ended.
   */
  public String waitingFor() {
    return board
        .stage()
        .map(board::describe)
        .orElseGet(() -> board.fault().map(Object::toString).orElse("nothing: it is finished"));
  }
}
