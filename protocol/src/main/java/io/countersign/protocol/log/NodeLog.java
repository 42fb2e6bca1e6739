package io.countersign.protocol.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's hash-chained, signed audit log, which is also its write-ahead log (I7). {@link #commit}
 * returns only once its entries are durable, so every action follows the order commit, act, answer.
 *
 * <p>If a commit fails, its actions must not be taken. The next commit first removes any remains.
 * If the process ends before that, the batch may be found after the restart, and then counts.
 *
 * <p>Commits block on the disk and belong on one dedicated thread. Never interrupt it: that closes
 * the file, and the log stays unwritable until reopened. The signing key stays behind {@link
 * LogSigner}.
 */
public final class NodeLog implements Closeable {
  /** Backward clock adjustments smaller than this are routine and are ignored. */
  private static final Duration CLOCK_STEP = Duration.ofMinutes(1);

  private final LogStore store;
  private final LogOwner owner;
  private final Clock clock;
  private final long segmentOctets;
  private final Optional<TornEnd> torn;
  private final RecentSeals seals;
  private final Optional<Rollback> rollback;
  private final Optional<Restoration> restoration;
  private volatile boolean unsettled;
  private final RestoreProgress progress;
  private volatile boolean halted;
  private volatile LogHead head;
  private volatile OptionalLong pendingWrite = OptionalLong.empty();
  private long writes;
  private int segment;
  private long length;
  private boolean needsRewind;
  private @Nullable LogMemory memory;

  /** The latest wall-clock time seen since the log was opened. */
  private Instant latest;

  /** Length of the snapshot at the start of the tail segment, in bytes. */
  private long remembered;

  /** The time of the tail segment's first entry. */
  private Instant begun;

  /** The latest date of a snapshot that was replayed or written since the log was opened. */
  private volatile Instant snapshotAt;

  private NodeLog(
      LogStore store,
      LogOwner owner,
      Clock clock,
      long segmentOctets,
      Recovery.Recovered recovered) {
    this.store = store;
    this.owner = owner;
    this.clock = clock;
    this.segmentOctets = segmentOctets;
    this.torn = recovered.torn();
    this.seals = recovered.seals();
    this.rollback = recovered.rollback();
    this.restoration = recovered.restoration();
    this.unsettled = recovered.unsettled();
    this.progress = recovered.progress();
    this.head = recovered.head();
    this.segment = recovered.segment();
    this.length = recovered.length();
    this.remembered = recovered.remembered();
    this.latest = recovered.at();
    this.begun = recovered.at();
    this.snapshotAt = recovered.snapshotAt();
  }

  /** Returns true if the directory holds a log, even a damaged one. */
  public static boolean exists(Path folder) throws IOException {
    return FileLogStore.exists(folder);
  }

  /**
   * Creates the log of a new node. This is separate from {@link #open} so that a node that lost its
   * log cannot start an empty one and forget its votes.
   *
   * @param folder created with mode 0700 if missing; its parent must exist
   * @throws FileAlreadyExistsException if a log exists already
   */
  public static NodeLog create(Path folder, LogOwner owner, Clock clock) throws IOException {
    FileLogStore.createFolder(folder);
    return create(FileLogStore.open(folder), owner, clock, LogLimits.SEGMENT_OCTETS);
  }

  /**
   * Creates a log in a store. Closes the store on failure.
   *
   * @param segmentOctets size in bytes at which a new segment is started, at least 1
   */
  public static NodeLog create(LogStore store, LogOwner owner, Clock clock, long segmentOctets)
      throws IOException {
    return orClose(
        store,
        () -> {
          owner.requireOneKey();
          if (!Recovery.hasNoSealedBatch(store, owner)) {
            throw new FileAlreadyExistsException(
                store.name(0), null, "there is a log already: open it, or choose another folder");
          }
          if (!store.segments().isEmpty()) {
            store.setAside(1, 0, clock.instant());
          }
          store.begin(1);
          LogHead none = new LogHead(0, Seals.NO_LINE_BEFORE);
          NodeLog log =
              new NodeLog(
                  store,
                  owner,
                  clock,
                  segmentOctets,
                  new Recovery.Recovered(
                      none,
                      1,
                      0,
                      0,
                      clock.instant(),
                      Instant.MIN,
                      Optional.empty(),
                      new RecentSeals(),
                      Optional.empty(),
                      Optional.empty(),
                      false,
                      new RestoreProgress()));
          log.begin();
          return log;
        });
  }

  /**
   * Opens an existing log, verifying and replaying it from the last snapshot ({@link LogMemory}),
   * or from the start if there is none.
   *
   * @param replay receives the snapshot's entries, then all later ones except genesis and seals, in
   *     order. It is called during verification: if this method throws, discard what was replayed
   * @throws LogDamaged if the log is missing, altered or another node's, or has a {@link Rollback}
   *     that no operator has accepted; the node must not act
   * @throws LogInUse if another process holds the log
   */
  public static NodeLog open(Path folder, LogOwner owner, Clock clock, Consumer<LogRecord> replay)
      throws IOException {
    return open(FileLogStore.open(folder), owner, clock, LogLimits.SEGMENT_OCTETS, replay);
  }

  /** Opens the log in a store. Closes the store on failure. */
  public static NodeLog open(
      LogStore store, LogOwner owner, Clock clock, long segmentOctets, Consumer<LogRecord> replay)
      throws IOException {
    return orClose(
        store,
        () -> {
          owner.requireOneKey();
          Consumer<LogRecord> withoutGenesis =
              record -> {
                if (!record.isGenesis()) {
                  replay.accept(record);
                }
              };
          Recovery.Recovered recovered =
              new Recovery(store, owner, clock).run(withoutGenesis, segmentOctets);
          if (recovered.rollback().isPresent()) {
            String cause = recovered.rollback().get().cause(owner.identity().name());
            throw new LogDamaged(store.name(0), 0, cause, Rollback.remedy());
          }
          NodeLog log = new NodeLog(store, owner, clock, segmentOctets, recovered);
          if (log.segmentAge().isPresent()) {
            log.begun =
                ReplayStart.firstEntry(store, log.segment).map(LogRecord::at).orElse(log.begun);
          }
          return log;
        });
  }

  /** Opens the log even if a rollback is pending. Closes the store on failure. */
  static NodeLog openForRepair(LogStore store, LogOwner owner, Clock clock) throws IOException {
    return orClose(
        store,
        () -> {
          owner.requireOneKey();
          Recovery.Recovered recovered =
              new Recovery(store, owner, clock).run(record -> {}, LogLimits.SEGMENT_OCTETS);
          return new NodeLog(store, owner, clock, LogLimits.SEGMENT_OCTETS, recovered);
        });
  }

  /** Returns the rollback that was pending when the log was opened. */
  Optional<Rollback> rollback() {
    return rollback;
  }

  /**
   * Returns true if this head is certainly not a seal of this log. Returns false for heads older
   * than the recent seals or than an accepted rollback. Thread-safe; does no I/O.
   */
  public boolean lacks(LogHead other) {
    return seals.lacks(other);
  }

  /**
   * Durably logs a rollback, so that the log does not open again until an operator accepts it. The
   * node must stop acting even if this fails. Thread-safe; blocks on the disk.
   */
  public synchronized void halt(Rollback found) throws LogUnwritable {
    halted = true;
    memory = null; // A later snapshot would let the next startup skip this entry.
    commit(List.of(found.entry()));
  }

  /** Returns true once {@link #halt} was called. Thread-safe. */
  public boolean isHalted() {
    return halted;
  }

  /** Returns the latest restore from a backup before the log was opened, if any. */
  public Optional<Restoration> restoration() {
    return restoration;
  }

  /** Returns true if the log was restored from a backup, and {@link #settle} has not run since. */
  public boolean isUnsettled() {
    return unsettled;
  }

  /** Returns true if this coordinator's head is to be given to {@link #settle}. */
  public boolean isUnsettledWith(String coordinator) {
    return unsettled || progress.awaits(coordinator, now());
  }

  /**
   * Compares a restored log with the highest head that a coordinator knows, and accepts the loss if
   * it lacks that head. Any later rollback that it shows halts the node. Thread-safe; blocks on the
   * disk.
   */
  public synchronized void settle(Rollback shown) throws LogUnwritable {
    Restoration restored = restoration.orElseThrow();
    List<LogEntry> entries = new ArrayList<>();
    entries.add(RestoreProgress.entry(restored, shown.shownBy()));
    boolean lost = lacks(shown.missing());
    if (lost) {
      Rollback.fillUpTo(this, shown.missing().n());
      entries.add(shown.entry());
      entries.add(shown.accepted(restored.user(), "restored from backup " + restored.copy()));
    } else if (unsettled) {
      entries.add(LogEntry.of(Restoration.COMPLETE, Map.of("id", restored.id())));
    }
    commit(entries).forEach(progress::accept);
    if (lost) {
      seals.clear();
      seals.add(head);
    }
    unsettled = false;
  }

  /** Returns the remains of an interrupted write that opening moved aside, if any. */
  public Optional<TornEnd> torn() {
    return torn;
  }

  /**
   * Registers the snapshot to write at the start of each new segment. A failed write unregisters
   * it, unless it {@link LogMemory#holdsOnlyLogged}.
   *
   * @param all must already reflect the replayed entries; it receives every entry committed from
   *     now on
   */
  public synchronized void remember(LogMemory all) {
    memory = all;
  }

  /**
   * Returns true if the clock was set back behind a snapshot that was replayed or written. The node
   * may then have dropped state that is still valid, which opening the log again restores.
   * Thread-safe; does no I/O.
   */
  public boolean hasFutureSnapshot() {
    return snapshotAt.isAfter(clock.instant().plus(CLOCK_STEP));
  }

  /** See {@link LogStore#writer}. */
  Optional<Executor> writer() {
    return store.writer();
  }

  /** Returns the number of the write that waits for the disk, if any. Thread-safe; does no I/O. */
  public OptionalLong pendingWrite() {
    return pendingWrite;
  }

  /** Returns the last durable seal. Thread-safe; does no I/O. */
  public LogHead head() {
    return head;
  }

  /**
   * Durably appends the entries as one sealed batch, with one write and one sync.
   *
   * @param entries 1 to {@link LogLimits#BATCH_RECORDS}
   * @return the entries as written, in the same order
   * @throws LogUnwritable if durability is not certain; none of the batch is committed
   * @throws IllegalArgumentException if the batch is empty or exceeds {@link LogLimits}
   */
  public synchronized List<LogRecord> commit(List<LogEntry> entries) throws LogUnwritable {
    if (entries.isEmpty() || entries.size() > LogLimits.BATCH_RECORDS) {
      throw new IllegalArgumentException(
          "a batch has 1 to " + LogLimits.BATCH_RECORDS + " entries, got " + entries.size());
    }
    Instant now = now();
    latest = now.isAfter(latest) ? now : latest;
    // Start a new segment only once this one holds at least as much new data as snapshot.
    if (length - remembered >= Math.max(segmentOctets, remembered) || isOld(now)) {
      orUnwritable(() -> {
        store.begin(segment + 1);
        segment++;
        length = 0;
        remembered = 0;
        begun = now;
      });
      writeSnapshot(now);
    }
    Batch batch = new Batch(head, now);
    for (LogEntry entry : entries) {
      batch.add(entry.kind(), entry.request(), entry.body());
    }
    write(batch);
    LogMemory known = memory;
    if (known != null) {
      batch.records.forEach(known::accept);
    }
    return batch.records;
  }

  /**
   * A log that waits to be settled keeps its segment, because a snapshot does not carry that state.
   */
  private boolean isOld(Instant now) {
    return memory != null
        && !(unsettled && store instanceof FileLogStore files && files.settles())
        && length > remembered
        && segmentAge()
            .filter(age -> Duration.between(begun, now).abs().compareTo(age) >= 0)
            .isPresent();
  }

  private Optional<Duration> segmentAge() {
    return store instanceof FileLogStore files ? files.segmentAge() : Optional.empty();
  }

  /**
   * Writes the snapshot. If that fails midway, the next startup replays from an earlier segment.
   * Writes nothing if the clock ran ahead since opening, because state may then have expired too
   * early.
   */
  private void writeSnapshot(Instant at) throws LogUnwritable {
    if (memory == null || at.isBefore(latest.minus(CLOCK_STEP))) {
      return;
    }
    Optional<Stream<LogRecord>> known = memory.records(at);
    if (known.isEmpty()) {
      return;
    }
    snapshotAt = at.isAfter(snapshotAt) ? at : snapshotAt;
    Stream<Map<String, Object>> bodies =
        Stream.concat(
            known.get().map(LogRecord::remembered),
            Stream.of(LogRecord.snapshotEndBody(head.n() + 1)));
    Batch batch = new Batch(head, at);
    try {
      for (Iterator<Map<String, Object>> all = bodies.iterator(); all.hasNext(); ) {
        if (batch.isNearlyFull()) {
          write(batch);
          batch = new Batch(head, at);
        }
        batch.add(LogRecord.MEMORY, Optional.empty(), LogEntry.checkedBody(all.next()));
      }
      write(batch);
    } finally {
      remembered = length;
    }
  }

  private Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.MILLIS);
  }

  private void begin() throws LogUnwritable {
    Batch batch = new Batch(head, now());
    Map<String, Object> body =
        Map.of(
            "format", (long) LogLimits.FORMAT,
            "node", owner.identity().name(),
            "serial", owner.identity().serial());
    batch.add(LogRecord.GENESIS, Optional.empty(), LogEntry.checkedBody(body));
    write(batch);
  }

  private void write(Batch batch) throws LogUnwritable {
    LogHead sealed = batch.seal(owner);
    if (batch.octets > LogLimits.BATCH_OCTETS) {
      throw new IllegalArgumentException(
          "a batch has at most " + LogLimits.BATCH_OCTETS + " bytes, got " + batch.octets);
    }
    orUnwritable(() -> {
      needsRewind = true;
      store.write(batch.lines);
      store.sync();
      needsRewind = false;
    });
    length += batch.octets;
    seals.add(sealed);
    head = sealed;
  }

  private interface Writing {
    void run() throws IOException;
  }

  /** Removes the remains of an earlier failure, then runs the write. */
  private void orUnwritable(Writing writing) throws LogUnwritable {
    pendingWrite = OptionalLong.of(++writes);
    try {
      if (needsRewind) {
        store.rewind(length);
        needsRewind = false;
      }
      writing.run();
    } catch (IOException e) {
      tryRewind();
      if (memory != null && !memory.holdsOnlyLogged()) {
        memory = null;
      }
      throw new LogUnwritable(
          store.name(segment)
              + " cannot be written, so this node does not act: "
              + e
              + ". Free space or repair the disk; the node resumes automatically",
          e);
    } finally {
      pendingWrite = OptionalLong.empty();
    }
  }

  /**
   * Removes the remains of a failed write at once. Truncating needs no space, whereas recovery at
   * startup copies them aside, which fails on a full disk. If this fails too, the next write
   * retries.
   */
  private void tryRewind() {
    try {
      if (needsRewind) {
        store.rewind(length);
        needsRewind = false;
      }
    } catch (IOException e) {
      needsRewind = true;
    }
  }

  /** Closes the files and releases the directory's lock. */
  @Override
  public synchronized void close() throws IOException {
    store.close();
  }

  private interface Opening {
    NodeLog run() throws IOException;
  }

  private static NodeLog orClose(LogStore store, Opening opening) throws IOException {
    boolean opened = false;
    try {
      NodeLog log = opening.run();
      opened = true;
      return log;
    } finally {
      if (!opened) {
        store.close();
      }
    }
  }
}
