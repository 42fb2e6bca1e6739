package io.countersign.protocol.internal.node;

import io.countersign.protocol.log.Halt;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The state of a node whose audit log cannot be written. A node logs before it acts (I7), so a
 * halted node only reports why it is halted and calls {@link #retry} every {@link #RETRY_INTERVAL}.
 * Once a retry is durable the node must restart from its log, because the decisions that it could
 * not log are void. Not thread-safe.
 */
public final class HaltedState {
  public static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private final Function<Throwable, ? extends RuntimeException> fatal;
  private Halt halt;
  private boolean writing;

  /**
   * Halts after a failed write.
   *
   * @param fatal creates the exception that this constructor and {@link #writeFailed} throw if a
   *     failure was not caused by the disk, so that waiting cannot fix it
   */
  public HaltedState(
      Throwable failure, Instant now, Function<Throwable, ? extends RuntimeException> fatal) {
    this.fatal = fatal;
    this.halt = Halt.of(failure, now).orElseThrow(() -> fatal.apply(failure));
  }

  /** Returns the current cause, such as "its log cannot be written (No space left on device)". */
  public String reason() {
    return halt.reason();
  }

  /** Replaces the cause, for a node that has a further condition to meet before it restarts. */
  public void setReason(String reason) {
    halt = new Halt(reason, halt.since());
  }

  /**
   * Returns the {@code log:unwritable} refusal for work that arrives while the node is halted.
   *
   * @param effect the consequence for the sender, such as "agents-1 approves nothing"
   */
  public Refusal refusal(String effect) {
    String detail = effect + ": " + reason() + "; it goes on by itself";
    return Refusal.of(Refusal.Code.NOT_READY, "log:unwritable", detail);
  }

  /**
   * Tries to log the halt, unless the previous try is still in progress or has succeeded.
   *
   * @param append starts the write; the node reports a failure to {@link #writeFailed}
   */
  public void retry(Consumer<LogEntry> append) {
    if (!writing) {
      writing = true;
      append.accept(halt.entry());
    }
  }

  /** Updates the cause after another failed write, and allows the next try. */
  public void writeFailed(Throwable failure) {
    writing = false;
    halt = Halt.of(failure, halt.since()).orElseThrow(() -> fatal.apply(failure));
  }
}
