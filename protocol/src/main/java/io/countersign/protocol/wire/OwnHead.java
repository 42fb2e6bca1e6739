package io.countersign.protocol.wire;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogUnwritable;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.log.Rollback;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/**
 * Detects that a node's own log was rolled back (I6, I7). Coordinators relay the highest checkpoint
 * that the node signed, and the log must contain it. A coordinator can hide a rollback by
 * withholding that checkpoint, but cannot fake one, because a node signs only durable heads.
 */
public final class OwnHead {
  private OwnHead() {}

  /**
   * Checks the log against the head that a coordinator passed back, and records a rollback in it.
   * After a restore from a backup, each coordinator's first head may be lost without a halt.
   *
   * @param from name of that coordinator
   * @param received heads of all nodes; an honest coordinator passes on one of this node, so at
   *     most one signature is verified
   * @throws RolledBack if this node signed a head that its log does not contain
   */
  public static void require(
      String from, List<HeadStatement> received, Ring.Party self, NodeLog log) {
    Optional<HeadStatement> lost =
        received.stream()
            .filter(head -> head.node().equals(self.name()))
            .findFirst()
            .filter(
                head -> head.formed() && (log.isUnsettledWith(from) || log.lacks(logHead(head))))
            .filter(head -> head.saidBy(self));
    if (lost.isEmpty()) {
      return;
    }
    Rollback rollback =
        new Rollback(logHead(lost.get()), lost.get().signature().hex(), from, log.head().n());
    if (log.isUnsettledWith(from)) {
      try {
        log.settle(rollback);
        return;
      } catch (LogUnwritable e) {
        throw new UncheckedIOException(e);
      }
    }
    RolledBack halt = new RolledBack(rollback.cause(self.name()) + ". " + Rollback.remedy());
    try {
      log.halt(rollback);
    } catch (LogUnwritable e) {
      // The coordinator keeps the head and shows it again after the next start.
      halt.addSuppressed(e);
    }
    throw halt;
  }

  private static LogHead logHead(HeadStatement head) {
    return new LogHead(head.n(), head.hash().hex());
  }

  /**
   * Thrown if the node's log has lost entries. The node must not act, and a restart does not help.
   */
  public static final class RolledBack extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RolledBack(String message) {
      super(message);
    }
  }
}
