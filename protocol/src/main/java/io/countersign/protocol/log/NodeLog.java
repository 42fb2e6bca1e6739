package io.countersign.protocol.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The log of one node (I7). {@link #commit} returns only when its records are durable, so the order
 * of every act is: commit, act, answer. When a commit fails, nothing of it may be done. A later
 * commit first removes what the failed one may have left; if the process ends before that, it may
 * be found written after a restart, and then counts.
 *
 * <p>Thread: one writer. Commits block on the disk and belong on a thread of their own, which must
 * not be interrupted: an interrupt closes the file and the log stays unwritable until it is opened
 * again. Secrets: the signer's key, behind {@link LogSigner}.
 */
public final class NodeLog implements Closeable {
  /** Clocks are set back by less than this all the time. */
  private static final Duration CLOCK_STEP = Duration.ofMinutes(1);

  private final LogStore store;
  private final LogOwner owner;
  private final Clock clock;
  private final long segmentOctets;
  private final Optional<TornEnd> torn;
  private final RecentSeals seals;
  private final Optional<Rollback> rollback;
  private volatile LogHead head;
  private int segment;
  private long length;
  private boolean doubtful;
  private @Nullable LogMemory memory;

  /** The latest time of this life. */
  private Instant latest;

  /** Octets at the beginning of the tail that are its memory. */
  private long remembered;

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
    this.head = recovered.head();
    this.segment = recovered.segment();
    this.length = recovered.length();
    this.remembered = recovered.remembered();
    this.latest = recovered.at();
  }

  /** True when the folder holds a log, sound or not. */
  public static boolean exists(Path folder) throws IOException {
    return FileLogStore.exists(folder);
  }

  /**
   * Creates the log of a new node. A separate act from {@link #open}, so that a node whose log was
   * lost does not begin a new one and forget what it has voted for.
   *
   * @param folder created with mode 0700 if it is missing; its parent must exist
   * @throws FileAlreadyExistsException if there is a log already
   */
  public static NodeLog create(Path folder, LogOwner owner, Clock clock) throws IOException {
    FileLogStore.createFolder(folder);
    return create(FileLogStore.open(folder), owner, clock, LogLimits.SEGMENT_OCTETS);
  }

  /**
   * Creates the log in a store; the store is closed if that fails.
   *
   * @param segmentOctets size from which a new segment is begun, at least 1
   */
  public static NodeLog create(LogStore store, LogOwner owner, Clock clock, long segmentOctets)
      throws IOException {
    return orClose(
        store,
        () -> {
          owner.requireOneKey();
          if (!Recovery.isUnborn(store, owner)) {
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
                      Optional.empty(),
                      new RecentSeals(),
                      Optional.empty()));
          log.begin();
          return log;
        });
  }

  /**
   * Opens the log of a node that has run: replays its records and verifies them, from the last
   * {@link LogMemory} on if it has one, else from the first.
   *
   * @param replay receives every record but genesis and seals, in order, or first what was
   *     remembered of those before. It is called while the log is being verified: if this method
   *     throws, what was built from the records is void.
   * @throws LogDamaged if the log is missing, altered or of another node, or records a {@link
   *     Rollback} that nobody has accepted; the node must not act
   * @throws LogInUse if another process has the log
   */
  public static NodeLog open(Path folder, LogOwner owner, Clock clock, Consumer<LogRecord> replay)
      throws IOException {
    return open(FileLogStore.open(folder), owner, clock, LogLimits.SEGMENT_OCTETS, replay);
  }

  /** Opens the log in a store; the store is closed if that fails. */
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
          Recovery.Recovered recovered = new Recovery(store, owner, clock).run(withoutGenesis);
          if (recovered.rollback().isPresent()) {
            String cause = recovered.rollback().get().cause(owner.identity().name());
            throw new LogDamaged(store.name(0), 0, cause, Rollback.remedy());
          }
          return new NodeLog(store, owner, clock, segmentOctets, recovered);
        });
  }

  /** Opens the log even if it records a rollback; the store is closed if that fails. */
  static NodeLog openForRepair(LogStore store, LogOwner owner, Clock clock) throws IOException {
    return orClose(
        store,
        () -> {
          owner.requireOneKey();
          Recovery.Recovered recovered = new Recovery(store, owner, clock).run(record -> {});
          return new NodeLog(store, owner, clock, LogLimits.SEGMENT_OCTETS, recovered);
        });
  }

  /** The rollback that was pending when the log was opened. */
  Optional<Rollback> rollback() {
    return rollback;
  }

  /**
   * True if this head is certainly not a seal of this log. Heads that are older than the recent
   * seals, or than an accepted rollback, are not judged. Any thread; never waits for the disk.
   */
  public boolean lacks(LogHead other) {
    return seals.lacks(other);
  }

  /**
   * Records a rollback durably, so that the log does not open again until it is accepted. The node
   * must stop acting, whether or not this succeeds. Any thread; waits for the disk.
   */
  public synchronized void halt(Rollback found) throws LogUnwritable {
    memory = null; // A later memory would let the next start skip this entry.
    commit(List.of(found.entry()));
  }

  /** What an interrupted write had left and opening set aside; never acknowledged. */
  public Optional<TornEnd> torn() {
    return torn;
  }

  /**
   * Has this written at the beginning of each new segment, as long as nothing fails.
   *
   * @param all knows what was replayed, and is told what is committed from now on
   */
  public synchronized void remember(LogMemory all) {
    memory = all;
  }

  /** As {@link LogStore#writer}. */
  Optional<Executor> writer() {
    return store.writer();
  }

  /** The last durable seal. Any thread; never waits for the disk. */
  public LogHead head() {
    return head;
  }

  /**
   * Writes the entries as one batch with its seal, in one write, and makes them durable with one
   * sync before it returns.
   *
   * @param entries 1 to {@link LogLimits#BATCH_RECORDS}
   * @return the records as they stand in the log, in the order of the entries
   * @throws LogUnwritable if that is not certain: nothing of the batch counts
   * @throws IllegalArgumentException if the batch is empty, or longer than {@link LogLimits} allow
   */
  public synchronized List<LogRecord> commit(List<LogEntry> entries) throws LogUnwritable {
    if (entries.isEmpty() || entries.size() > LogLimits.BATCH_RECORDS) {
      throw new IllegalArgumentException(
          "a batch has 1 to " + LogLimits.BATCH_RECORDS + " entries, got " + entries.size());
    }
    Instant now = now();
    latest = now.isAfter(latest) ? now : latest;
    // A segment has more that is new than what it repeats.
    if (length - remembered >= Math.max(segmentOctets, remembered)) {
      orUnwritable(
          () -> {
            store.begin(segment + 1);
            segment++;
            length = 0;
            remembered = 0;
          });
      writeMemory(now);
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
   * Where this fails half-way, the next start reads from an earlier segment on. So it does if the
   * clock was ahead in this life: then much was believed to be over that is not.
   */
  private void writeMemory(Instant at) throws LogUnwritable {
    if (memory == null || at.isBefore(latest.minus(CLOCK_STEP))) {
      return;
    }
    Optional<Stream<LogRecord>> known = memory.records(at);
    if (known.isEmpty()) {
      return;
    }
    Stream<Map<String, Object>> bodies =
        Stream.concat(
            known.get().map(LogRecord::remembered), Stream.of(LogRecord.endOfMemory(head.n() + 1)));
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
          "a batch has at most " + LogLimits.BATCH_OCTETS + " octets, got " + batch.octets);
    }
    orUnwritable(
        () -> {
          doubtful = true;
          store.write(batch.lines);
          store.sync();
          doubtful = false;
        });
    length += batch.octets;
    seals.add(sealed);
    head = sealed;
  }

  private interface Writing {
    void run() throws IOException;
  }

  /** After what an earlier failure may have left is taken away. */
  private void orUnwritable(Writing writing) throws LogUnwritable {
    try {
      if (doubtful) {
        store.rewind(length);
        doubtful = false;
      }
      writing.run();
    } catch (IOException e) {
      clearAway();
      memory = null; // Its node may believe that it has done what has come to nothing.
      throw new LogUnwritable(
          store.name(segment)
              + " cannot be written, so this node does not act: "
              + e
              + ". Free space or repair the disk; it goes on by itself",
          e);
    }
  }

  /**
   * What a failed write left takes no space to remove, but a node that finds it at its start sets a
   * copy aside, which a full disk does not take. Where even this fails, the next write tries again.
   */
  private void clearAway() {
    try {
      if (doubtful) {
        store.rewind(length);
        doubtful = false;
      }
    } catch (IOException e) {
      doubtful = true;
    }
  }

  /** Closes the files and gives the folder free. */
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
