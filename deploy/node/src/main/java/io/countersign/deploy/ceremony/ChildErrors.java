package io.countersign.deploy.ceremony;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Reads a child process's standard error, and keeps the cause of its failure. The cause belongs in
 * the parent's exception, because many callers show no progress.
 */
final class ChildErrors {
  /** Makes a JVM that cannot start say why on standard error, instead of standard output. */
  static final String JAVA_OPTION = "-XX:+DisplayVMOutputToStderr";

  /** Exit codes above this one stand for signals. */
  static final int SIGNALLED = 128;

  /** Begins the message with which a command fails. */
  private static final String FAILURE = "countersign: ";

  private static final int MAX_LINES = 8;
  private static final Duration DRAIN = Duration.ofSeconds(5);

  private final Process child;
  private final Thread reader;

  /** The message of the child's failure or, until one begins, its last lines. */
  private final Deque<String> kept = new ArrayDeque<>();

  private boolean failed;

  /**
   * @param say receives the lines before the message of a failure
   */
  ChildErrors(Process child, Consumer<String> say) {
    this.child = child;
    this.reader = Threads.started("child-errors", () -> read(say));
  }

  /** Waits for a child that fails, and returns why it did, as a clause. */
  String cause() throws InterruptedException {
    int exit = child.waitFor();
    var _ = reader.join(DRAIN);
    synchronized (this) {
      String text = String.join(" ", kept);
      if (failed) {
        return text.substring(FAILURE.length());
      }
      if (exit > SIGNALLED) {
        return "signal %d ended it, as after a crash or when memory runs out"
            .formatted(exit - SIGNALLED);
      }
      return "it ended with exit code " + exit + (text.isEmpty() ? "" : " after saying: " + text);
    }
  }

  private void read(Consumer<String> say) {
    try (BufferedReader lines = child.errorReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (!keepAsFailure(line)) {
          say.accept(line);
        }
      }
    } catch (IOException e) {
      // Destroying the process closes the stream.
    }
  }

  /** Keeps a line, and returns true if it belongs to the message of a failure. */
  private synchronized boolean keepAsFailure(String line) {
    if (line.startsWith(FAILURE)) {
      failed = true;
      kept.clear();
    }
    kept.addLast(line.strip());
    if (kept.size() > MAX_LINES) {
      var _ = failed ? kept.removeLast() : kept.removeFirst();
    }
    return failed;
  }
}
