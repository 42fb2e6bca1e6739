package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.JavaCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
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

  /** How often the child may report the same failure, which further restarts will hardly cure. */
  private static final int MAX_ALIKE = 3;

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
    this.command = new ArrayList<>(JavaCommand.brief(HEAP, arguments));
    command.add(1, ChildErrors.JAVA_OPTION);
    Threads.start("seats-" + seats.get(0), this::supervise);
  }

  @Override
  public CompletableFuture<Boolean> over() {
    return over;
  }

  private void supervise() {
    try {
      List<String> causes = new ArrayList<>();
      for (Optional<Process> process = start(); process.isPresent(); process = start()) {
        ChildErrors errors = new ChildErrors(process.get(), say);
        int exit = process.get().waitFor();
        if (exit == 0) {
          over.complete(true);
          return;
        }
        if (isClosed()) {
          return;
        }
        String cause = errors.cause();
        causes.add(cause);
        if (causes.size() == MAX_FAILURES
            || (exit < ChildErrors.SIGNALLED
                && Collections.frequency(causes, cause) == MAX_ALIKE)) {
          throw new IOException(
              "the process of %s keeps failing: %s. Fix that, and repeat the command"
                  .formatted(names, cause));
        }
        say.accept("the process of %s is started again: %s".formatted(names, cause));
        TimeUnit.MILLISECONDS.sleep(PAUSE.toMillis());
      }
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
}
