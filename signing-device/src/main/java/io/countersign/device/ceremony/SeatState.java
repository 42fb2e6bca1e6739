package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.Fault;
import java.util.Optional;

/**
 * The state of a ceremony participant. Immutable; contains no secrets.
 *
 * @param board the accepted messages
 * @param backlog the messages that arrived before their stage
 * @param underWay the pending prompt, task or installation, so that it is started only once
 * @param confirmed hash of the roster that the operator confirmed
 * @param objection the objection that it has sent and that the relay has yet to record. Show it at
 *     once, because the relay may never answer
 * @param over true once the ceremony has ended for this participant
 */
public record SeatState(
    Board board,
    Backlog backlog,
    Optional<String> underWay,
    Optional<String> confirmed,
    Optional<Fault> objection,
    boolean over) {

  SeatState with(Board next, Backlog left) {
    return new SeatState(next, left, underWay, confirmed, objection, over);
  }

  SeatState underWay(String what) {
    return new SeatState(board, backlog, Optional.of(what), confirmed, objection, over);
  }

  SeatState confirmed(String roster) {
    return new SeatState(board, backlog, underWay, Optional.of(roster), objection, over);
  }

  SeatState objecting(Fault fault) {
    return new SeatState(board, backlog, underWay, confirmed, Optional.of(fault), over);
  }

  SeatState ended() {
    return new SeatState(board, backlog, underWay, confirmed, objection, true);
  }
}
