package io.countersign.deploy.node;

import io.countersign.agent.CardException;
import io.countersign.agent.LogStopped;
import io.countersign.coordinator.CoordinatorHalted;
import io.countersign.coordinator.journal.JournalDamaged;
import io.countersign.coordinator.shared.NotOurDatabase;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Maps failures to the node's exit codes. */
public final class Failures {
  private Failures() {}

  /** Returns the exit code for the first recognised exception in the cause chain. */
  public static NodeExit exitOf(Throwable failure) {
    return CommonFailures.exitOf(failure, Failures::ofOtherRoles);
  }

  /** Returns true if a failure comes from a journal that another coordinator's could replace. */
  static boolean isCorruptJournal(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof JournalDamaged damaged
            ? damaged.isCorrupt()
            : isCorruptJournal(failure.getCause()));
  }

  private static Optional<NodeExit> ofOtherRoles(Throwable cause) {
    if (cause instanceof JournalDamaged || cause instanceof CardException) {
      return Optional.of(NodeExit.INTEGRITY);
    }
    if (cause instanceof NotOurDatabase) {
      return Optional.of(NodeExit.CONFIG);
    }
    return cause instanceof LogStopped || cause instanceof CoordinatorHalted
        ? Optional.of(NodeExit.LOG_UNWRITABLE)
        : Optional.empty();
  }
}
