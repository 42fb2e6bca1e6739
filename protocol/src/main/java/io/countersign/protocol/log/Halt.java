package io.countersign.protocol.log;

import io.countersign.protocol.internal.text.Causes;
import java.nio.file.FileSystemException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The halted state of a node that cannot write its log and therefore must not act (I7). The node
 * reports it while halted, and logs it first when it can write again.
 *
 * @param reason such as {@code its log cannot be written (No space left on device)}
 * @param since when the node halted
 */
public record Halt(String reason, Instant since) {
  /** Log entry kind: the node was halted from {@code since} until this entry was written. */
  public static final String KIND = "node-halted";

  /**
   * Converts a failed commit to a halt.
   *
   * @return empty if the cause is not a disk failure, in which case waiting would not help
   */
  public static Optional<Halt> of(Throwable failure, Instant now) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LogUnwritable) {
        return Optional.of(
            new Halt("its log cannot be written (" + errorText(cause.getCause()) + ")", now));
      }
    }
    return Optional.empty();
  }

  /** Returns the operating system's error text, without the file name. */
  private static String errorText(@Nullable Throwable cause) {
    if (cause instanceof FileSystemException file && file.getReason() != null) {
      return file.getReason();
    }
    return cause == null ? "cause unknown" : Causes.of(cause);
  }

  /** Returns the log entry for this halt. */
  public LogEntry entry() {
    return LogEntry.of(KIND, Map.of("reason", reason, "since", since.toString()));
  }
}
