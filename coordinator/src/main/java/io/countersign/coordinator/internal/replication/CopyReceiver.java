package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.ca.CaStorage;
import io.countersign.coordinator.internal.ca.ReplicatedCaStorage;
import io.countersign.coordinator.internal.retention.EmbeddedArchiver;
import io.countersign.coordinator.journal.JournalFile;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FreeSpace;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces this coordinator's {@link Replica} (its journal and CA database) by a copy of the Raft
 * leader's. That is needed when the leader's log no longer has the entries that this member lacks.
 * There are three steps, and a crash may come between any two:
 *
 * <ol>
 *   <li>{@link #require} fetches the copy into a directory of its own, and checks every change.
 *   <li>{@link #accept} names that directory after the checkpoint that the member then saves.
 *   <li>{@link #install} moves it into place. The next start repeats this if it was interrupted.
 * </ol>
 */
final class CopyReceiver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CopyReceiver.class);

  /** How long the leader's call waits for the copy, before it is told to call again. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  private static final Duration PAGE_TIME = Duration.ofSeconds(90);
  private static final Duration RETRY = Duration.ofSeconds(10);
  private static final int TRIES_PER_PAGE = 3;

  /** Leaves room for the logs. */
  static final long RESERVE_BYTES = 256L << 20;

  private final Replica replica;
  private final MemberFolder folder;
  private final EmbeddedArchiver archiver;
  private final PeerLink link;
  private final Executor threads;

  /** Held while the directory of the arriving copy is written. */
  private final Object fetchLock = new Object();

  private @Nullable Fetch fetch;
  private volatile String problem = "";
  private volatile MonotonicTime lastFailure = MonotonicTime.now();

  /**
   * A leader's offer of a copy of its replica, complete up to at least {@code entry}. It names no
   * term: a leader that needs this member for its majority steps down during a long copy, and is
   * elected again.
   *
   * @param journalOnly true to leave out the CA database. Then {@code source} need not lead
   */
  record Offer(String source, TermIndex entry, boolean journalOnly) {}

  private record Fetch(Offer offer, FutureTask<Boolean> task) {}

  /**
   * Creates the receiver.
   *
   * @param archiver removes no request from the journal while its monitor is held
   */
  CopyReceiver(
      Replica replica,
      MemberFolder folder,
      EmbeddedArchiver archiver,
      PeerLink link,
      Executor threads) {
    this.replica = replica;
    this.folder = folder;
    this.archiver = archiver;
    this.link = link;
    this.threads = threads;
  }

  /** Returns why the last copy failed, or an empty string. */
  String problem() {
    return problem;
  }

  /** Returns true for a while after a copy has failed. */
  boolean isPausing() {
    return !problem.isEmpty() && !lastFailure.isOlderThan(RETRY);
  }

  /**
   * Returns once the offered copy has arrived. The first call starts to fetch it.
   *
   * @throws IOException if it has not arrived yet
   */
  void require(Offer offer) throws IOException {
    if (isPausing()) {
      throw new IOException(problem);
    }
    FutureTask<Boolean> task = start(offer);
    try {
      task.get(WAIT.toMillis(), TimeUnit.MILLISECONDS);
      problem = "";
    } catch (TimeoutException | CancellationException e) {
      throw new IOException("it is copying the journal", e);
    } catch (ExecutionException e) {
      String cause =
          "the journal cannot be copied: " + Causes.of(Objects.requireNonNull(e.getCause()));
      if (!cause.equals(problem)) {
        LOG.warn("{}", cause);
      }
      lastFailure = MonotonicTime.now();
      problem = cause;
      cancel();
      throw new IOException(cause, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  /** Returns the task that fetches this offer. A task for another offer is cancelled. */
  private synchronized FutureTask<Boolean> start(Offer offer) {
    if (fetch == null || !fetch.offer().equals(offer)) {
      cancel();
      fetch = new Fetch(offer, new FutureTask<>(() -> fetch(offer)));
      threads.execute(fetch.task());
    }
    return fetch.task();
  }

  private synchronized void cancel() {
    if (fetch != null) {
      fetch.task().cancel(/* mayInterruptIfRunning= */ true);
      fetch = null;
    }
  }

  /** Downloads the source's replica page by page into a temporary directory. */
  private boolean fetch(Offer offer) throws IOException {
    synchronized (fetchLock) {
      Path directory = folder.arrivingCopy();
      FileTrees.delete(directory);
      FileTrees.createDirectory(directory.resolve(ReplicatedCaStorage.FOLDER));
      try (JournalFile journal = JournalFile.open(directory, Clock.systemUTC())) {
        Replica copy =
            new Replica(
                directory,
                journal.frames(),
                ReplicatedCaStorage.filesIn(directory),
                replica.known());
        byte[] page = page(offer, 0, Replica.archivesIn(replica.folder()));
        for (int number = 1; page.length > 0; number++) {
          if (!copy.apply(copy.read(page))) {
            throw new IOException(offer.source() + " sent events out of order");
          }
          requireSpace(copy.journal().length());
          page = page(offer, number, List.of());
        }
        // Installing asks for this, even if the copy is empty or shorter than the present journal.
        requireSpace(replica.journal().length());
      }
      return true;
    }
  }

  /**
   * Throws, and deletes the download, unless the disk has room for a journal of this size.
   * Installing a copy writes its journal a second time.
   */
  private void requireSpace(long journalBytes) throws IOException {
    if (FreeSpace.of(replica.folder()) < journalBytes + RESERVE_BYTES) {
      FileTrees.delete(folder.arrivingCopy());
      throw new IOException(replica.folder() + " has too little space: free some");
    }
  }

  /** Fetches one page, and retries a failed call. */
  private byte[] page(Offer offer, int number, List<String> archives) throws IOException {
    TermIndex entry = offer.entry();
    MemberFolder.Checkpoint journalUpTo =
        offer.journalOnly()
            ? new MemberFolder.Checkpoint(1, entry.getTerm(), entry.getIndex(), 0)
            : null;
    byte[] request = Json.write(new CopySender.PageRequest(number, archives, journalUpTo));
    for (int tries = 1; ; tries++) {
      try {
        return link.call(offer.source(), PeerCall.COPY, request, PAGE_TIME);
      } catch (IOException e) {
        if (tries == TRIES_PER_PAGE || Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
    }
  }

  /**
   * Takes the copy that {@link #require} has just confirmed, and returns the entry it was for.
   *
   * @param setAside true to keep the present data, which may not be this group's
   */
  synchronized TermIndex accept(boolean setAside) throws IOException {
    Fetch arrived = fetch;
    if (arrived == null || !arrived.task().isDone()) {
      throw new IOException("no copy has arrived");
    }
    fetch = null;
    if (setAside && !replica.isEmpty()) {
      LOG.warn(
          "this coordinator's former journal is kept in {}",
          new SetAside(replica.folder()).keepReplica());
    }
    TermIndex entry = arrived.offer().entry();
    FileTrees.delete(folder.acceptedCopy(entry.getIndex()));
    DurableFiles.move(folder.arrivingCopy(), folder.acceptedCopy(entry.getIndex()));
    LOG.info("copied the journal of {}", arrived.offer().source());
    return entry;
  }

  /** Installs the accepted copy of a checkpoint, if it is still there. */
  void install(long index) throws IOException {
    Path copy = folder.acceptedCopy(index);
    if (!Files.isDirectory(copy)) {
      return;
    }
    synchronized (archiver) {
      moveArchives(copy);
      Path values = copy.resolve(ReplicatedCaStorage.FOLDER);
      if (Files.exists(values)) {
        Path target = replica.folder().resolve(ReplicatedCaStorage.FOLDER);
        if (Files.exists(target)) {
          DurableFiles.move(target, copy.resolve("replaced"));
        }
        DurableFiles.move(values, target);
      }
      FileTrees.delete(folder.checksums());
      replica.journal().replaceWith(copy);
      DurableFiles.syncDirectory(replica.folder());
    }
    FileTrees.delete(copy);
  }

  /**
   * Installs the journal that {@link #require} has just confirmed, with the archives and the plans
   * of archives that belong to it. After a crash, the caller fetches it again.
   */
  void installJournal() throws IOException {
    cancel();
    Path copy = folder.arrivingCopy();
    CaStorage plans = ReplicatedCaStorage.filesIn(copy);
    synchronized (archiver) {
      moveArchives(copy);
      plans.forEachName(
          GroupArchiving.PLANS,
          name ->
              replica
                  .values()
                  .write(
                      GroupArchiving.PLANS,
                      name,
                      plans.read(GroupArchiving.PLANS, name).orElseThrow()));
      replica.journal().replaceWith(copy);
      DurableFiles.syncDirectory(replica.folder());
    }
    FileTrees.delete(copy);
  }

  /** Moves the archives that the replica lacks out of a copy. */
  private void moveArchives(Path copy) throws IOException {
    for (String archive : Replica.archivesIn(copy)) {
      Path target = replica.folder().resolve(archive);
      FileTrees.createDirectory(target.resolveSibling(""));
      if (!Files.exists(target)) {
        DurableFiles.move(copy.resolve(archive), target);
      }
    }
  }

  /** Cancels the download, waits until it has stopped, and deletes it. */
  @Override
  public void close() throws IOException {
    cancel();
    synchronized (fetchLock) {
      FileTrees.delete(folder.arrivingCopy());
    }
  }
}
