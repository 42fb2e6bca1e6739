package io.countersign.protocol.log;

import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Startup recovery of a log: verifies the hash chain from its {@link Beginning}, replays the entries and moves an interrupted write aside. Only the last seal's signature is verified, since it covers all earlier lines. If it is wrong, {@link LogVerification} locates the first bad line.
 */
final class Recovery {
  private final LogStore store;
  private final LogOwner owner;
  private final Clock clock;

  Recovery(LogStore store, LogOwner owner, Clock clock) {
    this.store = store;
    this.owner = owner;
    this.clock = clock;
  }

  /**
   * The state of a log after recovery.
   * @param remembered length of the snapshot at the start of the tail, in bytes
   * @param at the time of recovery
   * @param rollback a logged rollback that is not yet accepted
   */
  record Recovered(
      LogHead head,
      int segment,
      long length,
      long remembered,
      Instant at,
      Optional<TornEnd> torn,
      RecentSeals seals,
      Optional<Rollback> rollback) {}

  Recovered run(Consumer<LogRecord> replay) throws IOException {
    Instant now = clock.instant();
    Beginning beginning = Beginning.of(store, owner, now);
    Replay known = new Replay(replay, beginning, now);
    LogWalk walk = LogWalk.over(store, owner.identity(), beginning, known);
    requireSealed(walk);
    requireSignature(walk);
    int segment = walk.segment();
    long length = walk.sealedLength();
    Optional<TornEnd> torn = setAside(walk, segment, length);
    store.resume(segment, walk.lastBatchStart(), length);
    known.requireWhole(store.name(beginning.segment()));
    long remembered = segment == beginning.segment() ? beginning.remembered() : 0;
    return new Recovered(
        walk.head(), segment, length, remembered, now, torn, known.seals, known.rollback);
  }

  /**
   * Forwards entries to the reader. Unpacks the snapshot at which replay starts, and skips later snapshots, which add nothing.
   */
  private static final class Replay implements LogWalk.Visitor {
    private final Consumer<LogRecord> reader;
    private final Instant now;
    private final long first;
    private final RecentSeals seals = new RecentSeals();
    private boolean recalls;
    private Optional<Rollback> rollback = Optional.empty();

    Replay(Consumer<LogRecord> reader, Beginning beginning, Instant now) {
      this.reader = reader;
      this.now = now;
      this.first = beginning.before().n() + 1;
      this.recalls = beginning.isMemory();
    }

    @Override
    public void batch(List<LogRecord> records, LogRecord seal, LogHead head) throws MalformedLine {
      for (LogRecord record : records) {
        if (recalls) {
          recall(record);
        } else if (!record.isMemory()) {
          noteRollback(record);
          reader.accept(record);
        }
      }
      seals.add(head);
    }

    private void noteRollback(LogRecord record) {
      if (record.kind().equals(Rollback.FOUND)) {
        rollback = Rollback.of(record);
      } else if (record.kind().equals(Rollback.ACCEPTED)) {
        rollback = Optional.empty();
        seals.clear();
      }
    }

    private void recall(LogRecord record) throws MalformedLine {
      if (record.at().isAfter(now)) {
        throw new MalformedLine("the snapshot is dated in the future");
      }
      if (record.isEndOfMemory(first)) {
        recalls = false;
      } else {
        reader.accept(record.recalled());
      }
    }

    /**
     * Requires that the snapshot ended. It was complete when first read, so a failure means that the files are changing.
     */
    void requireWhole(String segment) throws LogDamaged {
      if (recalls) {
        throw LogDamaged.at(segment, 1, "the snapshot in this segment has no end marker");
      }
    }
  }

  /**
   * Returns true if the store has no sealed batch: it is empty, or its creation was interrupted.
   */
  static boolean isUnborn(LogStore store, LogOwner owner) throws IOException {
    LogWalk walk = LogWalk.over(store, owner.identity(), (records, seal, head) -> {});
    return isUnborn(store, walk, owner);
  }

  private static boolean isUnborn(LogStore store, LogWalk walk, LogOwner owner) throws IOException {
    return walk.sealSegment() == 0
        && walk.segment() <= 1
        && damageAtEnd(store, walk, owner.identity(), owner.verifier()).isEmpty();
  }

  private void requireSealed(LogWalk walk) throws IOException {
    if (isUnborn(store, walk, owner)) {
      throw new LogDamaged(
          store.name(0),
          0,
          "there is no log in it, or its creation was interrupted",
          "For a new node, create its log. For a node that has run before, restore the folder");
    }
  }

  private void requireSignature(LogWalk walk) throws IOException {
    LogRecord seal = walk.lastSeal();
    if (seal != null && !Seals.holds(owner.identity(), owner.verifier(), seal)) {
      LogVerification.Result result = LogVerification.of(store, owner.identity(), owner.verifier());
      if (result instanceof LogVerification.Damaged damaged) {
        throw LogDamaged.at(damaged.file(), damaged.line(), damaged.reason());
      }
      throw LogDamaged.at(
          store.name(walk.sealSegment()), walk.sealLine(), "the seal's signature is wrong");
    }
  }

  private Optional<TornEnd> setAside(LogWalk walk, int segment, long length) throws IOException {
    LogWalk.Flaw flaw = walk.flaw();
    if (flaw == null && walk.acceptedLength() == length) {
      return Optional.empty();
    }
    Optional<String> damage = damageAtEnd(store, walk, owner.identity(), owner.verifier());
    if (flaw != null && damage.isPresent()) {
      throw LogDamaged.at(store.name(flaw.segment()), flaw.line(), damage.get());
    }
    return Optional.of(new TornEnd(store.setAside(segment, length, clock.instant()), segment));
  }

  /**
   * Returns the damage after the last seal, or empty if there is at most an interrupted write.
   */
  static Optional<String> damageAtEnd(
      LogStore store, LogWalk walk, NodeIdentity identity, LogVerifier verifier)
      throws IOException {
    LogWalk.Flaw flaw = walk.flaw();
    int tail = store.segments().stream().mapToInt(Integer::intValue).max().orElse(0);
    if (flaw == null) {
      return Optional.empty();
    }
    if (flaw.segment() != tail || flaw.line() == 0) {
      return Optional.of(flaw.reason());
    }
    byte[] octets;
    try (InputStream in = store.read(tail, walk.sealedLength())) {
      octets = in.readNBytes(LogLimits.BATCH_OCTETS + 1);
    }
    boolean unfinished =
        octets.length <= LogLimits.BATCH_OCTETS
            && new UnsealedEnd(octets, walk.sealedLength())
                .isUnfinishedWrite(
                    Math.toIntExact(flaw.offset() - walk.sealedLength()),
                    line -> isSeal(line, identity, verifier));
    return unfinished ? Optional.empty() : Optional.of(flaw.reason());
  }

  private static boolean isSeal(byte[] line, NodeIdentity identity, LogVerifier verifier) {
    try {
      LogRecord record = LogLines.parse(line);
      return record.isSeal() && Seals.holds(identity, verifier, record);
    } catch (MalformedLine e) {
      return false;
    }
  }
}
