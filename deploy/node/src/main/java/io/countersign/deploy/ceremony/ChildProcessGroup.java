package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.JavaCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Participants that share a child process. The child is restarted if it exits early, and resumes
 * where it was. It exits with this process, when its standard input closes. A dedicated thread
 * watches it.
 */
final class ChildProcessGroup implements ParticipantGroup {
  private static final int HEAP = 160;
  private static final int MAX_FAILURES = 10;
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final List<String> command;
  private final String names;
  private final Consumer<String> say;
  private final CompletableFuture<Boolean> over = new CompletableFuture<>();
  private Optional<Process> running = Optional.empty();
  private Optional<String> answer = Optional.empty();
  private boolean closed;

  /**
   * @param plan the plan's file
   * @param port the relay's port on this machine
   */
  ChildProcessGroup(Path home, Path plan, List<String> seats, int port, Consumer<String> say) {
    this.names = String.join(",", seats);
    this.say = say;
    List<String> arguments = new ArrayList<>(List.of("ring", "join", plan.toString()));
    arguments.addAll(List.of("--home", home.toString()));
    arguments.addAll(List.of("--seat", names));
    arguments.addAll(List.of("--table", "127.0.0.1:" + port));
    arguments.add("--until-input-ends");
    this.command = JavaCommand.brief(HEAP, arguments);
    Threads.start("seats-" + seats.get(0), this::supervise);
  }

  @Override
  public CompletableFuture<Boolean> over() {
    return over;
  }

  private void supervise() {
    try {
      for (int failures = 0; failures < MAX_FAILURES; failures++) {
        Optional<Process> process = start();
        if (process.isEmpty()) {
          return;
        }
        int exit = process.get().waitFor();
        if (exit == 0) {
          over.complete(true);
          return;
        }
        if (!isClosed()) {
          say.accept("the process of " + names + " ended with " + exit + " and is started again");
          TimeUnit.MILLISECONDS.sleep(PAUSE.toMillis());
        }
      }
      over.completeExceptionally(
          new IOException(
              "the process of "
                  + names
                  + " keeps failing, see above: fix the cause and run the same command to"
                  + " resume"));
    } catch (IOException e) {
      over.completeExceptionally(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized Optional<Process> start() throws IOException {
    if (closed) {
      return Optional.empty();
    }
    Process process =
        new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    running = Optional.of(process);
    Threads.start("seats-output", () -> forward(process));
    answer.ifPresent(line -> writeLine(process, line));
    return running;
  }

  @Override
  public synchronized void answer(String line) {
    answer = Optional.of(line);
    running.ifPresent(process -> writeLine(process, line));
  }

  private static void writeLine(Process process, String line) {
    try {
      OutputStream input = process.getOutputStream();
      input.write((line + "\n").getBytes(StandardCharsets.UTF_8));
      input.flush();
    } catch (IOException e) {
      // The child has exited; its successor gets the answer.
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (running.isPresent()) {
      Process process = running.get();
      process.destroy();
      process
          .onExit()
          .completeOnTimeout(process, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          .join()
          .destroyForcibly()
          .onExit()
          .join();
    }
  }

  /** Passes the process's standard error to the caller, which decides how much of it to show. */
  private void forward(Process process) {
    try (BufferedReader lines = process.errorReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        say.accept(line);
      }
    } catch (IOException e) {
      // Destroying the process closes the stream.
    }
  }
}
