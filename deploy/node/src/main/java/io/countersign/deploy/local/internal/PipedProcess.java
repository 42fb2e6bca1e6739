package io.countersign.deploy.local.internal;

import io.countersign.protocol.internal.io.DaemonThreads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/** Runs a less trusted child process behind pipes, so that it never holds the caller's terminal. */
public final class PipedProcess {
  /** How long to wait for output after the exit: a descendant may keep a pipe open for ever. */
  private static final long DRAIN_MILLIS = 5_000;

  private PipedProcess() {}

  private interface Copy {
    void run() throws IOException;
  }

  /**
   * Runs a command to its end, and returns its exit code.
   *
   * @param input passed on as it arrives
   * @param out receives each line of standard output
   * @param err receives each line of standard error
   */
  public static int run(
      List<String> command, InputStream input, Consumer<String> out, Consumer<String> err)
      throws IOException, InterruptedException {
    Process child = new ProcessBuilder(command).start();
    try {
      Thread _ = start(() -> feed(input, child));
      List<Thread> readers =
          List.of(
              start(() -> relay(child.inputReader(StandardCharsets.UTF_8), out)),
              start(() -> relay(child.errorReader(StandardCharsets.UTF_8), err)));
      int exit = child.waitFor();
      for (Thread reader : readers) {
        reader.join(DRAIN_MILLIS);
      }
      return exit;
    } finally {
      child.destroy();
    }
  }

  private static void feed(InputStream input, Process child) throws IOException {
    try (OutputStream pipe = child.getOutputStream()) {
      for (int next = input.read(); next >= 0; next = input.read()) {
        pipe.write(next);
        pipe.flush();
      }
    }
  }

  private static void relay(BufferedReader pipe, Consumer<String> lines) throws IOException {
    for (String line = pipe.readLine(); line != null; line = pipe.readLine()) {
      lines.accept(line);
    }
  }

  private static Thread start(Copy copy) {
    Thread thread =
        DaemonThreads.start(
            "child-pipe",
            () -> {
              try {
                copy.run();
              } catch (IOException closed) {
                // The child has ended or sees the end of its input; its exit code says the rest.
              }
            });
    return thread;
  }
}
