package io.countersign.deploy.chaos;

import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.protocol.evidence.RingRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Runs the product's commands as an administrator would: each in a process of its own, and again if
 * a fault interrupted it. Meanwhile the people approve the records that it requests. Not
 * thread-safe.
 */
final class Operator {
  /** Longer than the ten minutes for which a vote can hold up another record. */
  static final Duration TIMEOUT = Duration.ofMinutes(12);

  // Exit codes, as docs/reference/exit-codes.md lists them.
  static final int PENDING = 4;
  private static final int DONE = 0;
  private static final int REMOTE = 2;
  private static final int REFUSED = 3;
  private static final int CANNOT_SUCCEED = 5;

  private static final int HEAP = 256;
  private static final long POLL_MILLIS = 500;
  private static final long RETRY_MILLIS = 3000;

  private final ChaosRing ring;
  private final Approvers people;
  private final Path home;
  private final Path log;
  private final Set<String> approved = new HashSet<>();

  /** Creates an operator who appends the commands and their output to {@code log}. */
  Operator(ChaosRing ring, Approvers people, Path home, Path log) {
    this.ring = ring;
    this.people = people;
    this.home = home;
    this.log = log;
  }

  /** Repeats a command until it succeeds. */
  void run(String... command) throws IOException, InterruptedException {
    run(DONE, List.of(command));
  }

  /**
   * Repeats a command until it has the wanted exit code. A refusal is repeated too, because a node
   * with a wrong clock refuses valid requests.
   *
   * @throws IOException for an exit code that no fault explains, or after {@link #TIMEOUT}
   */
  void run(int wanted, List<String> command) throws IOException, InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    for (int exit = once(command, end); exit != wanted; exit = once(command, end)) {
      boolean passing = exit >= REMOTE && exit <= CANNOT_SUCCEED;
      if (!passing || System.nanoTime() > end) {
        throw unexpected(command, exit, wanted);
      }
      TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    }
    ring.awaitRecords();
  }

  /** Runs a command that must be refused whatever faults there are. */
  void requireRefusal(List<String> command) throws IOException, InterruptedException {
    int exit = once(command, System.nanoTime() + TIMEOUT.toNanos());
    if (exit != REFUSED) {
      throw unexpected(command, exit, REFUSED);
    }
  }

  private IOException unexpected(List<String> command, int exit, int wanted) {
    return new IOException(
        "'countersign %s' exited with %d instead of %d: see %s"
            .formatted(String.join(" ", command), exit, wanted, log));
  }

  private int once(List<String> command, long end) throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(command);
    arguments.addAll(
        List.of("--home=" + home, "--ring=" + ring.ring().name(), "--non-interactive"));
    note("$ countersign " + String.join(" ", command));
    Process process =
        new ProcessBuilder(JavaCommand.brief(HEAP, arguments))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    try {
      while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) && System.nanoTime() < end) {
        approveChanges();
      }
    } finally {
      process.destroyForcibly();
    }
    int exit = process.waitFor();
    note("exit " + exit);
    return exit;
  }

  private void approveChanges() throws InterruptedException {
    List<RequestView> requests;
    try {
      requests = ring.status().requests();
    } catch (ApiException e) {
      return; // The command waits for the coordinator too, or is repeated.
    }
    for (RequestView request : requests) {
      if (request.key().equals(RingRecord.SWA) && !request.over()) {
        for (Approver person : people.enrolled()) {
          String approval = request.id() + person.name();
          if (!approved.contains(approval) && person.approveChange(request.id())) {
            approved.add(approval);
          }
        }
      }
    }
  }

  private void note(String line) throws IOException {
    Files.writeString(
        log,
        Instant.ofEpochMilli(System.currentTimeMillis()) + " " + line + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }
}
