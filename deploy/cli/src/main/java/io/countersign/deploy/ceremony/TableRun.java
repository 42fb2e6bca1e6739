package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.RosterView;
import io.countersign.protocol.ceremony.TranscriptCheck;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Runs a ceremony's relay (table) from start to end. A lock admits one process at a time; another
 * process can ask it to abort.
 */
public final class TableRun implements AutoCloseable {
  /** Polling interval for an abort request. */
  private static final Duration ABORT_POLL = Duration.ofMillis(300);

  /** Time allowed for connected participants to receive the last messages. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

  private final CeremonyFolder folder;
  private final ProcessLock lock;
  private final CeremonyRelay table;

  private TableRun(CeremonyFolder folder, ProcessLock lock, CeremonyRelay table) {
    this.folder = folder;
    this.lock = lock;
    this.table = table;
  }

  /**
   * Starts or resumes a ceremony's relay.
   *
   * @param listen port 0 lets the system choose
   * @param shown receives the roster as soon as it exists
   * @throws FileAlreadyExistsException if another process runs the relay
   */
  public static TableRun begin(
      Plan plan,
      CeremonyFolder folder,
      InetSocketAddress listen,
      Consumer<RosterView> shown,
      Consumer<String> say,
      Clock clock)
      throws IOException {
    return begin(Board.of(plan), folder, listen, shown, say, clock);
  }

  /**
   * @param empty the initial board, shared within this process
   */
  static TableRun begin(
      Board empty,
      CeremonyFolder folder,
      InetSocketAddress listen,
      Consumer<RosterView> shown,
      Consumer<String> say,
      Clock clock)
      throws IOException {
    folder.begin(empty.plan());
    ProcessLock lock =
        ProcessLock.tryAcquire(folder.lock())
            .orElseThrow(
                () ->
                    new FileAlreadyExistsException(
                        folder.path().toString(),
                        null,
                        "another process runs this ceremony: wait for it, or run countersign"
                            + " ceremony abort"));
    try {
      return new TableRun(
          folder, lock, new CeremonyRelay(empty, folder, listen, shown, say, clock));
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** Returns the port on which the relay listens. */
  public int port() {
    return table.port();
  }

  /**
   * Waits for the ceremony to end.
   *
   * @param broken completes if something else that the ceremony needs has failed permanently
   * @return the fault that stopped the ceremony, or empty if all parties are installed
   */
  public Optional<Fault> await(CompletableFuture<Optional<Fault>> broken)
      throws IOException, InterruptedException {
    CompletableFuture<Object> any = CompletableFuture.anyOf(table.end(), broken);
    while (true) {
      try {
        Object first = any.get(ABORT_POLL.toMillis(), TimeUnit.MILLISECONDS);
        return ((Optional<?>) first).map(Fault.class::cast);
      } catch (TimeoutException e) {
        if (Files.exists(folder.abort())) {
          table.abort(Files.readString(folder.abort()).strip());
        }
      } catch (ExecutionException e) {
        throw new IOException(String.valueOf(e.getCause()), e.getCause());
      }
    }
  }

  /** Waits for connected participants to receive the last messages and disconnect. */
  public void farewell() throws InterruptedException {
    table.awaitAllGone(DRAIN_TIMEOUT);
  }

  /** Archives the transcript and removes the relay's working files. */
  public void leave(Path home) throws IOException {
    Records.keep(home, folder, Board::of);
    folder.leaveTable();
  }

  /**
   * Aborts the ceremony in a directory, whether or not its relay is running.
   *
   * @return true if the ceremony has ended here; false if a restarted relay must still notify
   *     remote parties, or local parties are waiting for a remote relay
   * @throws CeremonyException {@code ceremony:concluded} if it is too late to abort
   */
  public static boolean abort(
      Path home, CeremonyFolder folder, String reason, Consumer<String> say, Clock clock)
      throws IOException, InterruptedException {
    PrivateFiles.replace(folder.abort(), reason);
    ProcessLock.acquire(
            folder.lock(), () -> say.accept("asked the table's process to abort; waiting for it"))
        .close();
    Optional<Plan> plan = folder.known();
    if (plan.isEmpty()) {
      return true;
    }
    if (Files.notExists(folder.transcript())) {
      Files.delete(folder.abort());
      return folder.leaveInstalled(plan.get());
    }
    // The parties of a new ring are installed only after its first record is signed.
    boolean isThere = !plan.get().addsKeys() && Files.exists(folder.ring().path());
    Optional<Outcome> outcome = isThere ? Optional.empty() : outcome(folder, plan.get());
    if (isThere || outcome.filter(Outcome::isHeld).isPresent()) {
      Files.delete(folder.abort());
      throw new CeremonyException(
          "ceremony:concluded",
          "",
          "its devices have their shares, so it can no longer be aborted: finish it"
              + " with the command that started it, or with countersign ceremony resume");
    }
    if (!folder.hasSeats()) {
      if (outcome.isEmpty()) {
        return false;
      }
      say.accept(
          "parties on other machines can no longer be notified: where countersign join is still"
              + " waiting, stop it and run countersign ceremony abort there");
    }
    InetSocketAddress nowhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (TableRun run = begin(plan.get(), folder, nowhere, roster -> {}, say, clock)) {
      if (run.await(new CompletableFuture<>()).isPresent()) {
        Records.keep(home, folder, Board::of);
        folder.destroy(plan.get());
      }
    }
    return true;
  }

  private static Optional<Outcome> outcome(CeremonyFolder folder, Plan plan) throws IOException {
    try (LinesFile transcript = LinesFile.open(folder.transcript())) {
      List<String> lines = transcript.before();
      return lines.size() > 1
          ? TranscriptCheck.check(plan, lines.subList(1, lines.size())).outcome()
          : Optional.empty();
    }
  }

  @Override
  public void close() throws IOException {
    try {
      table.close();
    } finally {
      lock.close();
    }
  }
}
