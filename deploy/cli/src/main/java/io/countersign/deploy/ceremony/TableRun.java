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
 * The table from its beginning to the end of the ceremony, in one process at a time; another one
 * can ask it to abort.
 */
public final class TableRun implements AutoCloseable {
  /** How soon a wish to abort is seen. */
  private static final Duration LOOK = Duration.ofMillis(300);

  /** How long those who are connected may take to hear the end. */
  private static final Duration FAREWELL = Duration.ofSeconds(30);

  private final CeremonyFolder folder;
  private final ProcessLock lock;
  private final Table table;

  private TableRun(CeremonyFolder folder, ProcessLock lock, Table table) {
    this.folder = folder;
    this.lock = lock;
    this.table = table;
  }

  /**
   * Begins a ceremony, or goes on with it.
   *
   * @param listen port 0 lets the system choose one
   * @param shown is given the roster as soon as there is one
   * @throws FileAlreadyExistsException if another process does it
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
   * @param empty board with which others of this process begin, too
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
                        "another process runs this ceremony: wait for it, or countersign ceremony"
                            + " abort"));
    try {
      return new TableRun(folder, lock, new Table(empty, folder, listen, shown, say, clock));
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** The port at which it is called. */
  public int port() {
    return table.port();
  }

  /**
   * Waits for the end.
   *
   * @param broken completes if what the ceremony needs beside the table has failed for good
   * @return why it stopped, or empty if all parties are installed
   */
  public Optional<Fault> await(CompletableFuture<Optional<Fault>> broken)
      throws IOException, InterruptedException {
    CompletableFuture<Object> any = CompletableFuture.anyOf(table.end(), broken);
    while (true) {
      try {
        Object first = any.get(LOOK.toMillis(), TimeUnit.MILLISECONDS);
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

  /** Lets those who are still connected hear the end. */
  public void farewell() throws InterruptedException {
    table.awaitAllGone(FAREWELL);
  }

  /** Keeps what is to be kept, and leaves nothing else of the table. */
  public void leave(Path home) throws IOException {
    Records.keep(home, folder, Board::of);
    folder.leaveTable();
  }

  /**
   * Ends the ceremony whose table was begun in a folder, whether a process runs it or not.
   *
   * @return whether it has ended here: not if parties of other machines have to hear it, which the
   *     next table tells them, or if parties of this machine wait for a table of another one
   * @throws CeremonyException {@code ceremony:concluded} if it is too late
   */
  public static boolean abort(
      Path home, CeremonyFolder folder, String reason, Consumer<String> say, Clock clock)
      throws IOException, InterruptedException {
    PrivateFiles.replace(folder.abort(), reason);
    ProcessLock.acquire(
            folder.lock(), () -> say.accept("the table's process is told, and waited for"))
        .close();
    Optional<Plan> plan = folder.known();
    if (plan.isEmpty()) {
      return true;
    }
    if (Files.notExists(folder.transcript())) {
      Files.delete(folder.abort());
      return folder.leaveInstalled(plan.get());
    }
    // Parties of a new ring come to be there only when its record is signed.
    boolean isThere = !plan.get().addsKeys() && Files.exists(folder.ring().path());
    Optional<Outcome> outcome = isThere ? Optional.empty() : outcome(folder, plan.get());
    if (isThere || outcome.filter(Outcome::isHeld).isPresent()) {
      Files.delete(folder.abort());
      throw new CeremonyException(
          "ceremony:concluded",
          "",
          "its devices have their shares, and it cannot be ended any more: let it come to its end"
              + " with the command that began it, or countersign ceremony resume");
    }
    if (!folder.hasSeats()) {
      if (outcome.isEmpty()) {
        return false;
      }
      say.accept(
          "parties of other machines cannot hear it any more: where countersign join waits still,"
              + " end it, then countersign ceremony abort there");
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
