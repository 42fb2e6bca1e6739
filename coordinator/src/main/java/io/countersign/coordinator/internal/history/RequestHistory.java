package io.countersign.coordinator.internal.history;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.coordinator.internal.support.Turns;
import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.coordinator.journal.internal.EventSource;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A coordinator's history of requests. All work runs on one thread of its own, and none delays a
 * signature. An answer covers every request that had ended before the call; while the history is
 * too far behind for that, the call fails with {@link Unavailable}. Callers take turns.
 * Thread-safe.
 */
public final class RequestHistory implements Extension {
  /** The name of its directory, within the journal's. */
  public static final String FOLDER = "history";

  private static final Logger LOG = LoggerFactory.getLogger(RequestHistory.class);
  private static final Id ID = new Id();
  private static final String DISPATCHER = "countersign.coordinator.history-dispatcher";
  private static final Duration PAUSE = Duration.ofSeconds(15);
  private static final Duration TURN = Duration.ofSeconds(2);
  private static final int QUEUED_PER_CALLER = 32;

  private final ExtendedActorSystem system;
  private final Executor thread;
  private final Turns turns;
  private final HistoryPager pager = new HistoryPager();
  private volatile @Nullable Sources sources;
  private volatile @Nullable List<String> archivesRead;
  private @Nullable HistoryIndexer indexer;
  private String lastFailure = "";
  private boolean stopped;

  /**
   * @param folder the directory of the embedded journal and of archives
   * @param shared true if the journal is a database. An embedded one from before counts as an
   *     archive
   */
  public record Sources(Path folder, EventSource journal, boolean shared, ChangeTitles titles) {

    boolean isArchive(String name) {
      return ArchiveBatch.isArchive(name) || (shared && name.equals(FileJournalStore.NAME));
    }
  }

  /**
   * An ended request.
   *
   * @param events none if its archive is no longer in the journal's directory
   */
  public record Ended(HistoryEntry entry, List<RequestEvent> events) {}

  /** The history cannot answer now. The message says why. */
  public static final class Unavailable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private Unavailable(String message) {
      super(message, null, false, false);
    }
  }

  @FunctionalInterface
  private interface Work<T> {
    T on(HistoryIndexer current) throws IOException;
  }

  private RequestHistory(ExtendedActorSystem system) {
    this.system = system;
    this.thread = system.dispatchers().lookup(DISPATCHER);
    this.turns = new Turns(thread, QUEUED_PER_CALLER);
  }

  public static RequestHistory get(ClassicActorSystemProvider system) {
    return ID.get(system.classicSystem());
  }

  /** Starts to follow a journal. Call it once. */
  public void follow(Sources given) {
    sources = given;
    system.registerOnTermination(this::stop);
    system
        .scheduler()
        .scheduleWithFixedDelay(
            PAUSE, PAUSE, this::keepUp, system.dispatchers().lookup(DISPATCHER));
  }

  /**
   * @param views the coordinator's open requests, newest first and then by id
   * @return empty if the history has no request that the call's cursor names
   */
  public CompletionStage<Optional<HistoryPage>> page(
      String caller, List<RequestView> views, HistoryPager.Call call) {
    return ask(
        caller,
        current -> {
          if (!current.titles().catchUp(turn()) && call.query().hasWords()) {
            throw new Unavailable("the ring's changes are being indexed: try again in a moment");
          }
          return pager.page(current, views, call);
        });
  }

  /** Returns true once it has a journal to follow. */
  public boolean isFollowing() {
    return sources != null;
  }

  /**
   * Returns false if no archive has a request that ended at this second or later. One that the
   * history has read counts even if it is gone. Lists a local directory.
   */
  public boolean mayHaveArchivedSince(long second) {
    Sources given = sources;
    if (given == null) {
      return false;
    }
    try {
      List<String> read = archivesRead;
      if (read == null) {
        read = HistoryStore.archivesRead(given.folder().resolve(FOLDER));
        archivesRead = read;
      }
      String stem = ArchiveBatch.stem(second);
      return Stream.concat(
              read.stream(),
              ArchiveBatch.archivesIn(given.folder()).stream()
                  .map(file -> String.valueOf(file.getFileName())))
          .anyMatch(name -> name.compareTo(stem) >= 0 && name.matches("archive-\\d{8}T.*"));
    } catch (NoSuchFileException noDirectory) {
      return false;
    } catch (IOException e) {
      return true; // The search reports it.
    }
  }

  /** Returns the request with this id, if it has ended. */
  public CompletionStage<Optional<Ended>> ended(String caller, String id) {
    return ask(
        caller,
        current -> {
          Optional<HistoryStore.Row> row = current.store().find(id, 0, Long.MAX_VALUE);
          return row.isEmpty()
              ? Optional.empty()
              : Optional.of(
                  new Ended(current.shown(row.get().entry()), current.ofEnded(row.get().entry())));
        });
  }

  /** Returns some of a requester's ended requests whose ids begin with four or more digits. */
  public CompletionStage<List<HistoryEntry>> startingWith(
      String requester, String prefix, int most) {
    var search = new HistoryStore.Search(List.of(Terms.hash(prefix)), 0, Long.MAX_VALUE);
    Predicate<HistoryEntry> matches =
        entry -> entry.id().startsWith(prefix) && entry.requester().equals(requester);
    return ask(
        requester,
        current ->
            current.store().before(current.store().size(), search, matches, most).stream()
                .map(HistoryStore.Row::entry)
                .toList());
  }

  /** Returns the events of an open or ended request; none if they are nowhere. */
  public CompletionStage<List<RequestEvent>> events(String caller, String id) {
    return ask(
        caller,
        current -> {
          Optional<HistoryStore.Row> row = current.store().find(id, 0, Long.MAX_VALUE);
          return row.isEmpty() ? current.inJournal(id) : current.ofEnded(row.get().entry());
        });
  }

  private <T> CompletionStage<T> ask(String caller, Work<T> work) {
    return turns
        .offer(caller, () -> answer(work))
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                new Unavailable(
                    "too many of your searches of the history are running: try again")));
  }

  private synchronized <T> T answer(Work<T> work) {
    try {
      HistoryIndexer current = opened();
      if (!catchUp(current)) {
        throw new Unavailable(
            "the history is being indexed, and has %d requests so far: try again in a moment"
                .formatted(current.store().size()));
      }
      return work.on(current);
    } catch (IOException e) {
      throw new Unavailable(failed(e));
    } catch (UncheckedIOException e) {
      throw new Unavailable(failed(Objects.requireNonNull(e.getCause())));
    }
  }

  /** Works in turns, so that calls get their answer meanwhile. */
  private synchronized void keepUp() {
    try {
      if (!stopped && !(catchUp(opened()) && opened().titles().catchUp(turn()))) {
        thread.execute(this::keepUp);
      }
    } catch (IOException e) {
      var _ = failed(e);
    }
  }

  private static BooleanSupplier turn() {
    long end = System.nanoTime() + TURN.toNanos();
    return () -> System.nanoTime() - end < 0;
  }

  private boolean catchUp(HistoryIndexer current) throws IOException {
    boolean done = current.catchUp(turn());
    List<String> read = current.store().checkpoint().archives();
    archivesRead = read;
    lastFailure = "";
    return done;
  }

  private HistoryIndexer opened() throws IOException {
    Sources given = sources;
    if (given == null || stopped) {
      throw new IOException("this coordinator does not follow a journal");
    }
    if (indexer == null) {
      HistoryStore store = HistoryStore.open(given.folder().resolve(FOLDER));
      indexer = new HistoryIndexer(given, new EventSerializer(system), store);
    }
    return indexer;
  }

  /** The next use starts again from the last checkpoint. */
  private String failed(IOException cause) {
    close();
    String failure = "the history of requests cannot be read: " + Causes.of(cause);
    if (!failure.equals(lastFailure)) {
      LOG.warn("{}", failure);
    }
    lastFailure = failure;
    return failure + ". Tell the coordinator's operator if that lasts";
  }

  private synchronized void stop() {
    stopped = true;
    close();
  }

  private void close() {
    try {
      if (indexer != null) {
        indexer.store().close();
      }
    } catch (IOException e) {
      LOG.warn("the history of requests could not be closed: {}", Causes.of(e));
    }
    indexer = null;
  }

  private static final class Id extends AbstractExtensionId<RequestHistory> {
    @Override
    public RequestHistory createExtension(ExtendedActorSystem system) {
      return new RequestHistory(system);
    }
  }
}
