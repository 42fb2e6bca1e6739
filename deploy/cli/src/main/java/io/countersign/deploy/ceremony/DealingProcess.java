package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.JavaCommand;
import io.countersign.device.ceremony.SeatInput;
import io.countersign.device.ceremony.SeatTask;
import io.countersign.device.ceremony.SeatWorker;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Kind;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.internal.SecretProcess;
import io.countersign.protocol.evidence.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Dealing in a process of its own, which has ended before anybody hears of what it dealt: memory
 * that has seen a whole key is not kept (I1). The task comes on its standard input, which stays
 * open as long as the seat's process lives; the result goes to its standard output.
 */
public final class DealingProcess implements Dealing {
  private static final int HEAP = 256;

  /** What the process is given: all that was said before. */
  record Task(List<String> texts) {}

  /** What the process answers: one of the two lists has one element, the other none. */
  record Result(List<CeremonyMessage.Dealt> dealt, List<Fault> fault) {}

  private final Path home;
  private final String ring;

  /**
   * @param home in which the ceremony of this ring has its folder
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
                        "ceremony",
                        "deal",
                        "--home",
                        home.toString(),
                        "--ring",
                        ring,
                        "--seat",
                        lead)))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (OutputStream input = process.getOutputStream()) {
      input.write(Json.write(new Task(task.board().texts())));
      input.write('\n');
      input.flush();
      byte[] answer = process.getInputStream().readAllBytes();
      int exit = process.waitFor();
      if (exit != 0) {
        throw new IOException("the process that deals ended with exit code " + exit);
      }
      Result result = result(answer);
      return result.fault().isEmpty()
          ? new SeatInput.Worked(task, result.dealt().get(0))
          : new SeatInput.Failed(task, result.fault().get(0));
    } finally {
      process.destroyForcibly();
    }
  }

  /** The command of a process that will hold a whole key. */
  static List<String> command(int heapMegabytes, List<String> arguments) {
    List<String> command = new ArrayList<>(JavaCommand.self(heapMegabytes, arguments));
    command.addAll(1, SecretProcess.JAVA_OPTIONS);
    return command;
  }

  static byte[] line(Result result) {
    String json = new String(Json.write(result), StandardCharsets.UTF_8);
    return ("\n" + json + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Java writes its own warnings to the standard output too, as do agents that watch it. */
  static Result result(byte[] output) throws IOException {
    String answer =
        new String(output, StandardCharsets.UTF_8)
            .lines()
            .filter(line -> line.startsWith("{\"dealt\":"))
            .findFirst()
            .orElseThrow(() -> new IOException("the process that deals ended without an answer"));
    return Json.read("ceremony:dealing", answer.getBytes(StandardCharsets.UTF_8), Result.class);
  }

  /**
   * What that process does.
   *
   * @param task the line that came
   * @param say is told how the search for primes goes
   * @return what it answers
   */
  public static byte[] run(
      Plan plan, CeremonyFolder folder, String lead, byte[] task, Consumer<String> say)
      throws IOException, InterruptedException {
    SeatWorker worker =
        new SeatWorker(
            plan,
            folder.places(plan, lead),
            Engines.best(),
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
    throw new IllegalStateException("dealing gave " + input.getClass());
  }
}
