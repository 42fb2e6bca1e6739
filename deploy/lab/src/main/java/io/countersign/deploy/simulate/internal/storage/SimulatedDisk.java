package io.countersign.deploy.simulate.internal.storage;

import io.countersign.deploy.simulate.internal.runtime.Timeline;
import io.countersign.protocol.guard.Mark;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The disk of one simulated machine, holding log segments, the journal and the guard's mark.
 * Unsynced writes survive {@code kill -9} but may be lost in a power cut. The disk can be full or
 * slow, and can kill a process at a chosen operation.
 */
public final class SimulatedDisk {
  private static final int SLOW_ONE_IN = 200;
  private static final long QUICK_NANOS = 2_000_000;
  private static final long SLOW_NANOS = 1_500_000_000L;

  private final Timeline timeline;
  private final Random random;
  private final Consumer<String> recorded;
  private final Map<Integer, SimulatedFile> segments = new TreeMap<>();
  private final Map<Integer, Integer> told = new TreeMap<>();
  private final SimulatedFile journal = new SimulatedFile();
  private final Map<Long, String> records = new TreeMap<>();
  private @Nullable Mark mark;
  private boolean full;
  private boolean instant;
  private BiConsumer<Step, String> watcher = (step, content) -> {};

  /** The number of durable log entries. */
  private long entries;

  /** A moment next to a write, at which a watcher may kill the process. */
  public enum Step {
    BEFORE_LOG,
    AFTER_LOG,
    BEFORE_JOURNAL,
    AFTER_JOURNAL,
    BEFORE_RECORD,
    AFTER_RECORD
  }

  /** A copy of the log, the records and the guard's mark. It can be restored only once. */
  public record Backup(
      Map<Integer, SimulatedFile> segments,
      Map<Integer, Integer> told,
      long entries,
      Map<Long, String> records,
      @Nullable Mark mark) {}

  /** Creates an empty disk; {@code recorded} receives each log line once it is durable. */
  public SimulatedDisk(Timeline timeline, Random random, Consumer<String> recorded) {
    this.timeline = timeline;
    this.random = random;
    this.recorded = recorded;
  }

  /** One process's access to the disk. Its operations fail once the process has ended. */
  public final class Mount {
    private int stepsLeft = -1;
    private @Nullable Runnable end;
    private boolean ended;

    /**
     * Ends the process at the given number of disk steps from now, just before or after a write or
     * sync.
     */
    public void endAt(int steps, Runnable then) {
      stepsLeft = steps;
      end = then;
    }

    public void end() {
      ended = true;
    }

    public boolean isEnded() {
      return ended;
    }

    public Map<Integer, SimulatedFile> segments() {
      return segments;
    }

    public SimulatedFile journal() {
      return journal;
    }

    /** Returns the configuration records after record 0, by sequence number. */
    public Map<Long, String> records() {
      return records;
    }

    /** Shows the watcher what is about to be written, or has been. */
    void reach(Step step, String content) {
      if (!ended) {
        watcher.accept(step, content);
      }
    }

    /** Counts one disk step, and throws if the process has ended or a write meets a full disk. */
    public void require(boolean writes) throws IOException {
      step();
      if (ended) {
        throw new IOException("the process has ended");
      }
      if (writes && full) {
        throw new IOException("No space left on device");
      }
    }

    private void step() {
      if (stepsLeft > 0 && --stepsLeft == 0 && end != null) {
        ended = true;
        timeline.ready(end);
      }
    }

    /** Called after a log segment is synced. */
    void synced(int segment) {
      tell(segment);
    }

    public Optional<Mark> mark() {
      return Optional.ofNullable(mark);
    }

    public void save(Mark next) throws IOException {
      require(true);
      mark = next;
    }

    /** Returns an executor that runs write tasks after a simulated disk delay. */
    Executor writer() {
      return task -> {
        if (timeline.isBlocking()) {
          task.run();
        } else if (ended || instant) {
          timeline.ready(task);
        } else {
          boolean slow = random.nextInt(SLOW_ONE_IN) == 0;
          timeline.after((long) (random.nextDouble() * (slow ? SLOW_NANOS : QUICK_NANOS)), task);
        }
      };
    }
  }

  /** Reports the log lines that have become durable. */
  private void tell(int segment) {
    SimulatedFile medium = segments.get(segment);
    if (medium == null) {
      return;
    }
    int from = told.getOrDefault(segment, 0);
    if (medium.durable() > from) {
      String text = new String(medium.copy(from, medium.durable()), StandardCharsets.US_ASCII);
      int end = text.lastIndexOf('\n') + 1;
      List<String> lines = text.substring(0, end).lines().toList();
      entries += lines.size();
      lines.forEach(recorded);
      told.put(segment, from + end);
      lines.forEach(line -> watcher.accept(Step.AFTER_LOG, line));
    }
  }

  /** Reports every later step, with the content written. */
  public void watch(BiConsumer<Step, String> steps) {
    watcher = steps;
  }

  /** Makes writes take no simulated time. */
  public void skipDelays() {
    instant = true;
  }

  public Mount mount() {
    return new Mount();
  }

  public Backup backUp() {
    Map<Integer, SimulatedFile> copies = new TreeMap<>();
    segments.forEach((number, medium) -> copies.put(number, medium.durableCopy()));
    return new Backup(copies, Map.copyOf(told), entries, Map.copyOf(records), mark);
  }

  /** Returns the number of stored records after record 0. */
  public int recordCount() {
    return records.size();
  }

  /** Replaces the log, the records and the mark with a backup. No process may be running. */
  public void restore(Backup backup) {
    segments.clear();
    backup.segments().forEach((number, file) -> segments.put(number, file.durableCopy()));
    told.clear();
    told.putAll(backup.told());
    entries = backup.entries();
    records.clear();
    records.putAll(backup.records());
    mark = backup.mark();
  }

  /** Sets whether the disk is full. */
  public void fill(boolean isFull) {
    full = isFull;
  }

  /** Simulates a power cut: only a random prefix of each file's unsynced tail survives. */
  public void loseUnsynced() {
    segments.values().forEach(this::lose);
    lose(journal);
  }

  private void lose(SimulatedFile medium) {
    int unsynced = medium.length() - medium.durable();
    medium.cut(medium.durable() + (unsynced == 0 ? 0 : random.nextInt(unsynced + 1)));
  }
}
