package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.internal.CeremonyEngine;
import io.countersign.device.ceremony.SeatInput;
import io.countersign.device.ceremony.SeatTask;
import io.countersign.device.ceremony.SeatWorker;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Kind;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.internal.SecretProcess;
import io.countersign.protocol.evidence.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/**
 * Deals keys in a child process that exits before its result is used, so that no memory that held a
 * whole key survives (I1). The child reads the task from standard input, which stays open as long
 * as the parent lives, and writes the result to standard output.
 */
public final class DealingProcess implements Dealing {
  private static final int HEAP = 256;

  /** The child's input: all ceremony messages so far. */
  record Task(List<String> texts) {}

  /** The child's output. One list has one element, and the other is empty. */
  record Result(List<CeremonyMessage.Dealt> dealt, List<Fault> fault) {}

  private final Path home;
  private final String ring;

  /**
   * @param home the home directory that holds this ring's ceremony
   */
  public DealingProcess(Path home, String ring) {
    this.home = home;
    this.ring = ring;
  }

  @Override
  public SeatInput deal(String lead, SeatTask task) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                command(
                    HEAP,
                    List.of(
                        "ring",
                        "ceremony",
                        "deal",
                        "--home",
                        home.toString(),
                        "--ring",
                        ring,
                        "--seat",
                        lead)))
            .start();
    ChildErrors errors = new ChildErrors(process, System.err::println);
    try {
      send(task, process.getOutputStream());
      // A read ignores interrupts, and a stopped ceremony must end its dealer at once.
      FutureTask<byte[]> answer = new FutureTask<>(process.getInputStream()::readAllBytes);
      Threads.start("dealer-output", answer);
      if (process.waitFor() != 0) {
        throw new IOException("the dealer process failed: " + errors.cause());
      }
      Result result = result(answer.get());
      return result.fault().isEmpty()
          ? new SeatInput.Worked(task, result.dealt().get(0))
          : new SeatInput.Failed(task, result.fault().get(0));
    } catch (ExecutionException e) {
      throw new IOException("the dealer process's answer cannot be read", e.getCause());
    } finally {
      process.destroyForcibly();
    }
  }

  private static void send(SeatTask task, OutputStream input) {
    try {
      input.write(Json.write(new Task(task.board().texts())));
      input.write('\n');
      input.flush();
    } catch (IOException e) {
      // The child has ended, and its own failure says why.
    }
  }

  /** Returns the command line for a process that will hold a whole key. */
  static List<String> command(int heapMegabytes, List<String> arguments) {
    List<String> command = new ArrayList<>(JavaCommand.self(heapMegabytes, arguments));
    command.addAll(1, SecretProcess.JAVA_OPTIONS);
    command.add(1, ChildErrors.JAVA_OPTION);
    return command;
  }

  static byte[] line(Result result) {
    String json = new String(Json.write(result), StandardCharsets.UTF_8);
    return ("\n" + json + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Extracts the result line. The JVM and Java agents also write warnings to standard output. */
  static Result result(byte[] output) throws IOException {
    String answer =
        new String(output, StandardCharsets.UTF_8)
            .lines()
            .filter(line -> line.startsWith("{\"dealt\":"))
            .findFirst()
            .orElseThrow(() -> new IOException("the dealer process ended without an answer"));
    return Json.read("ceremony:dealing", answer.getBytes(StandardCharsets.UTF_8), Result.class);
  }

  /**
   * Runs the child's side of the dealing.
   *
   * @param task the line read from standard input
   * @param say receives the progress of the prime search
   * @return the bytes for standard output
   */
  public static byte[] run(
      Plan plan, CeremonyFolder folder, String lead, byte[] task, Consumer<String> say)
      throws IOException, InterruptedException {
    SeatWorker worker =
        new SeatWorker(
            plan,
            folder.places(plan, lead),
            CeremonyEngine.require(),
            new SecureRandom(),
            new PrimeSearch(say));
    Board board = Board.of(plan, Json.read("ceremony:dealing", task, Task.class).texts());
    SeatInput input = worker.run(new SeatTask(Kind.DEALT, 1, board));
    if (input instanceof SeatInput.Worked worked
        && worked.message() instanceof CeremonyMessage.Dealt dealt) {
      return line(new Result(List.of(dealt), List.of()));
    }
    if (input instanceof SeatInput.Failed failed) {
      return line(new Result(List.of(), List.of(failed.fault())));
    }
    throw new IllegalStateException("unexpected result of dealing: " + input.getClass());
  }
}
