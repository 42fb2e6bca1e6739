package io.countersign.protocol.log;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The point where replay starts: the last segment that begins with a complete, validly sealed
 * snapshot ({@link LogMemory}), or else the first segment. That seal covers all earlier lines.
 * Unusable snapshots are skipped here; replay reports any damage in them.
 *
 * @param segment the segment number, from 1
 * @param before the head that the segment's first line links to
 * @param remembered length of the snapshot, in bytes
 */
record ReplayStart(int segment, LogHead before, long remembered) {
  static final ReplayStart FIRST = new ReplayStart(1, new LogHead(0, Seals.NO_LINE_BEFORE), 0);

  /**
   * Finds the starting point in a store.
   *
   * @param now snapshots dated later are skipped: a clock that ran ahead may have dropped state
   *     that has not really expired
   */
  static ReplayStart of(LogStore store, LogOwner owner, Instant now) throws IOException {
    return of(store, owner.identity(), owner.verifier(), now);
  }

  static ReplayStart of(LogStore store, NodeIdentity identity, LogVerifier verifier, Instant now)
      throws IOException {
    List<Integer> segments = store.segments();
    for (int i = segments.size() - 1; i >= 0 && segments.get(i) > FIRST.segment(); i--) {
      Optional<ReplayStart> start = at(store, segments.get(i), identity, verifier, now);
      if (start.isPresent()) {
        return start.get();
      }
    }
    return FIRST;
  }

  /** Returns the start of a segment as its first line claims it, unverified. */
  static Optional<ReplayStart> claimed(LogStore store, int segment) throws IOException {
    return segment == FIRST.segment()
        ? Optional.of(FIRST)
        : firstEntry(store, segment)
            .map(first -> new ReplayStart(segment, new LogHead(first.n() - 1, first.prev()), 0));
  }

  /** Returns a segment's first entry, unverified, or empty if it is unreadable. */
  static Optional<LogRecord> firstEntry(LogStore store, int segment) throws IOException {
    try (InputStream in = store.read(segment, 0)) {
      LineReader.Line line = new LineReader(in).next();
      return line == null ? Optional.empty() : Optional.of(LogLines.parse(line.octets));
    } catch (MalformedLine e) {
      return Optional.empty();
    }
  }

  /** Returns true if replay starts with a snapshot. */
  boolean isSnapshot() {
    return remembered > 0;
  }

  private static Optional<ReplayStart> at(
      LogStore store, int segment, NodeIdentity identity, LogVerifier verifier, Instant now)
      throws IOException {
    try (InputStream in = store.read(segment, 0)) {
      LineReader lines = new LineReader(in);
      @Nullable ChainValidator chain = null;
      LogHead before = FIRST.before();
      boolean whole = false;
      // An unterminated line marks the end of what was written.
      for (LineReader.Line line = lines.next();
          line != null && line.terminated;
          line = lines.next()) {
        if (chain == null) {
          LogRecord first = LogLines.parse(line.octets);
          before = new LogHead(first.n() - 1, first.prev());
          chain = new ChainValidator(identity, before);
        }
        LogRecord record = chain.accept(line.octets);
        if (record.isSeal()) {
          if (whole) {
            return Seals.holds(identity, verifier, record)
                ? Optional.of(new ReplayStart(segment, before, line.end))
                : Optional.empty();
          }
          var _ = chain.takeBatch();
        } else if (!record.isSnapshot() || record.at().isAfter(now)) {
          return Optional.empty();
        }
        whole = record.isEndOfSnapshot(before.n() + 1);
      }
      return Optional.empty();
    } catch (MalformedLine e) {
      return Optional.empty();
    }
  }
}
