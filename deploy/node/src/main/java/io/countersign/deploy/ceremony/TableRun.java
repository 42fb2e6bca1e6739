package io.countersign.deploy.ceremony;

import io.countersign.agent.CardException;
import io.countersign.deploy.ceremony.internal.KeyCheck;
import io.countersign.deploy.config.internal.Sites;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.RosterView;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.internal.text.Causes;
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

  /** Time for waiting participants to find a relay that has come back. */
  private static final Duration RECONNECT = Duration.ofSeconds(2);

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
    return begin(plan, Optional.empty(), folder, listen, shown, say, clock);
  }

  /**
   * Starts or resumes the relay of a ceremony whose temporary administrator may sign with a card.
   *
   * @param card signs with RS256. If the plan names a card and this is empty, the relay cannot get
   *     past the roster
   */
  public static TableRun begin(
      Plan plan,
      Optional<Jws.Signer> card,
      CeremonyFolder folder,
      InetSocketAddress listen,
      Consumer<RosterView> shown,
      Consumer<String> say,
      Clock clock)
      throws IOException {
    return begin(Board.of(plan), card, KeyCheck.NONE, folder, listen, shown, say, clock);
  }

  /**
   * Like the other overloads, with a check of the keys. For Countersign's own commands.
   *
   * @param empty the initial board, shared within this process
   */
  public static TableRun begin(
      Board empty,
      Optional<Jws.Signer> card,
      KeyCheck keys,
      CeremonyFolder folder,
      InetSocketAddress listen,
      Consumer<RosterView> shown,
      Consumer<String> say,
      Clock clock)
      throws IOException {
    folder.begin(empty.plan());
    ProcessLock lock = lock(folder);
    try {
      return new TableRun(
          folder, lock, new CeremonyRelay(empty, card, keys, folder, listen, shown, say, clock));
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static ProcessLock lock(CeremonyFolder folder) throws IOException {
    return ProcessLock.tryAcquire(folder.lock())
        .orElseThrow(() ->
            new FileAlreadyExistsException(
                folder.path().toString(),
                null,
                "another process runs this ceremony: wait for it, or run countersign"
                    + " ring ceremony abort"));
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
        if (e.getCause() instanceof CardException failed) {
          throw new IOException(
              "the administrator's card failed: "
                  + failed.getMessage()
                  + ". Fix that, and then run the same command to resume",
              failed);
        }
        throw new IOException(Causes.of(e), e.getCause());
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
    if (isUnopened(folder, plan.get())) {
      folder.end();
      return true;
    }
    if (isConcluded(folder, plan.get())) {
      Files.delete(folder.abort());
      throw new CeremonyException(
          "ceremony:concluded",
          "",
          "its devices have their shares, so it can no longer be aborted: finish it"
              + " with the command that started it, or with countersign ring ceremony resume");
    }
    if (!folder.hasSeats() || awaitsSites(folder, plan.get())) {
      if (outcome(folder, plan.get()).isEmpty()) {
        return false;
      }
      say.accept(
          "parties on other machines can no longer be notified: where countersign ring join is still"
              + " waiting, stop it and run countersign ring ceremony abort there");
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

  /**
   * Ends an unfinished ceremony to make way for another. Its relay runs once more, so that the
   * parties that still wait for it hear the abort and destroy what they generated.
   *
   * @throws FileAlreadyExistsException if another process runs the relay
   * @throws CeremonyException {@code ceremony:concluded} if it is too late to abort
   */
  public static void withdraw(
      Path home,
      CeremonyFolder folder,
      InetSocketAddress listen,
      String reason,
      Consumer<String> say,
      Clock clock)
      throws IOException, InterruptedException {
    Plan plan = folder.known().orElseThrow();
    lock(folder).close();
    if (Files.notExists(folder.transcript()) ? !folder.hasSeats() : isUnopened(folder, plan)) {
      folder.end();
      return;
    }
    if (Files.notExists(folder.transcript())) {
      throw new FileAlreadyExistsException(
          folder.path().toString(),
          null,
          "this home takes part in another table's ceremony of that ring: use another --home");
    }
    if (isConcluded(folder, plan)) {
      throw new CeremonyException(
          "ceremony:concluded",
          "",
          "%s, but the devices of its earlier ceremony have their shares: finish that one, with %s in place of the file"
              .formatted(reason, folder.plan()));
    }
    try (TableRun run = begin(plan, folder, listen, roster -> {}, say, clock)) {
      run.table.abort(reason);
      if (run.await(new CompletableFuture<>()).isPresent()) {
        Thread.sleep(RECONNECT.toMillis());
        run.farewell();
        Records.keep(home, folder, Board::of);
        folder.destroy(plan);
      }
    }
  }

  /** Returns true if the ceremony has failed, or someone has asked to abort it. */
  public static boolean isStopped(CeremonyFolder folder) throws IOException {
    return Files.exists(folder.abort())
        || (Files.exists(folder.transcript())
            && TranscriptFile.read(folder.transcript(), /* whole= */ false)
                .check()
                .fault()
                .isPresent());
  }

  /** Returns true if the card never opened the ceremony, so that no party has sent anything. */
  private static boolean isUnopened(CeremonyFolder folder, Plan plan) throws IOException {
    return !plan.access().administrator().isEmpty() && messages(folder).isEmpty();
  }

  /** Returns true if the plan has sites, and none of them takes part from this directory. */
  private static boolean awaitsSites(CeremonyFolder folder, Plan plan) {
    List<String> sites = Sites.names(plan);
    return !sites.isEmpty() && sites.stream().map(folder::seat).allMatch(Files::notExists);
  }

  private static boolean isConcluded(CeremonyFolder folder, Plan plan) throws IOException {
    // The parties of a new ring are installed only after its first record is signed.
    return (!plan.addsKeys() && Files.exists(folder.ring().path()))
        || outcome(folder, plan).filter(Outcome::isHeld).isPresent();
  }

  private static Optional<Outcome> outcome(CeremonyFolder folder, Plan plan) throws IOException {
    return TranscriptCheck.check(plan, messages(folder)).outcome();
  }

  /** Returns the lines of the working transcript that follow the plan. */
  private static List<String> messages(CeremonyFolder folder) throws IOException {
    try (LinesFile transcript = LinesFile.open(folder.transcript())) {
      return transcript.before().stream().skip(1).toList();
    }
  }

  /** Returns true if the plan names an administrator's card that has yet to sign here. */
  public static boolean needsCard(Plan plan, CeremonyFolder folder) throws IOException {
    if (plan.access().administrator().isEmpty()) {
      return false;
    }
    if (Files.notExists(folder.transcript()) || !folder.known().equals(Optional.of(plan))) {
      return true;
    }
    return TranscriptFile.read(folder.transcript(), /* whole= */ false).temporary().isEmpty();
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
