package io.countersign.client.internal.cms;

import io.countersign.client.ClientException;
import io.countersign.client.internal.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** Repeats work that needs a time stamp while the authority is busy, until a deadline. */
public record TimestampRetries(Deadline end, Consumer<String> progress) {
  private static final int LONGEST_PAUSE_SECONDS = 30;

  /** Work that leaves nothing behind if it fails. */
  @FunctionalInterface
  public interface Step {
    void run() throws IOException, InterruptedException;
  }

  /** The cause of a failure that may pass. */
  static final class Outage extends Exception {
    private static final long serialVersionUID = 1L;
    private final Duration retryAfter;
    private final boolean answered;

    Outage(String cause, Duration retryAfter, boolean answered) {
      super(cause);
      this.retryAfter = retryAfter;
      this.answered = answered;
    }
  }

  /** Runs the first contact. No answer is a failure at once, since the address may be mistyped. */
  public void trial(Step step) throws IOException, InterruptedException {
    repeat(step, /* needsAnswer= */ true);
  }

  /** Runs a step that follows the approval. */
  public void run(Step step) throws IOException, InterruptedException {
    repeat(step, /* needsAnswer= */ false);
  }

  private void repeat(Step step, boolean needsAnswer) throws IOException, InterruptedException {
    for (int seconds = 1; ; seconds = Math.min(2 * seconds, LONGEST_PAUSE_SECONDS)) {
      try {
        step.run();
        return;
      } catch (ClientException e) {
        if (!(e.getCause() instanceof Outage outage)
            || (needsAnswer && !outage.answered)
            || outage.retryAfter.compareTo(end.remaining()) >= 0) {
          throw e;
        }
        progress.accept("waiting for the time-stamp authority: " + outage.getMessage());
        if (!end.pause(Collections.max(List.of(outage.retryAfter, Duration.ofSeconds(seconds))))) {
          throw e;
        }
      }
    }
  }
}
