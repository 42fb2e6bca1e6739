package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.evidence.EvidenceException;
import java.util.ArrayList;
import java.util.List;

/**
 * A bounded, immutable buffer of ceremony messages that arrived before their stage.
 *
 * @param own this participant's messages from before a restart; they still bind it, so they go
 *     first
 * @param early the messages of others
 */
record Backlog(List<Said> own, List<Said> early) {
  /** Capacity, above the message count of the largest ceremony. Dropped messages are sent again. */
  private static final int MOST = 512;

  private static final long CHARS_MOST = 64L * 1024 * 1024;

  Backlog {
    own = List.copyOf(own);
    early = List.copyOf(early);
  }

  /** The updated board, and the messages that are still too early. */
  record Taken(Board board, Backlog left) {}

  /** Adds a message, unless it is a duplicate or the buffer is full. */
  Backlog with(Said said) {
    long chars = said.text().length();
    for (Said one : early) {
      if (one.text().equals(said.text())) {
        return this;
      }
      chars += one.text().length();
    }
    if (early.size() >= MOST || chars > CHARS_MOST) {
      return this;
    }
    List<Said> more = new ArrayList<>(early);
    more.add(said);
    return new Backlog(own, more);
  }

  /**
   * Applies buffered messages to the board until none is due.
   *
   * @throws CeremonyException if a party violated the protocol. If this participant's own message
   *     no longer fits, the relay is blamed for showing a different history than before the restart
   */
  Taken take(Board before) {
    Board board = before;
    List<Said> ownLeft = new ArrayList<>(own);
    List<Said> earlyLeft = new ArrayList<>(early);
    Board last;
    do {
      last = board;
      try {
        board = takeEach(board, ownLeft);
      } catch (CeremonyException wrong) {
        throw new CeremonyException(
            new Fault(
                wrong.check(),
                Plan.TABLE,
                "it shows a different history than before this participant restarted: "
                    + wrong.fault().detail()),
            wrong.evidence());
      }
      board = takeEach(board, earlyLeft);
    } while (board != last);
    return new Taken(board, new Backlog(ownLeft, earlyLeft));
  }

  private static Board takeEach(Board before, List<Said> waiting) {
    Board board = before;
    for (Said said : List.copyOf(waiting)) {
      try {
        board = board.take(said);
        waiting.remove(said);
      } catch (EvidenceException refused) {
        if (!refused.check().equals("ceremony:early")) {
          waiting.remove(said);
        }
      } catch (CeremonyException wrong) {
        if (board.outcome().isEmpty()) {
          throw wrong;
        }
        waiting.remove(
            said); // Nothing can stop a ceremony once its configuration record is signed.
      }
    }
    return board;
  }
}
