package io.countersign.protocol.log;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A streaming scan of a log store that holds at most one batch in memory and stops at the first
 * flaw. The caller decides whether an unsealed end is damage or an interrupted write.
 */
final class LogScan {

  /** Receives each sealed batch. Throwing marks the batch's seal as the flaw. */
  @FunctionalInterface
  interface Visitor {
    void batch(List<LogRecord> records, LogRecord seal, LogHead head) throws MalformedLine;
  }

  /**
   * The location and cause of a flaw. Line 0 means the whole segment.
   *
   * @param record the entry number expected at that location
   */
  record Flaw(
      int segment, long line, long offset, long record, String reason, boolean isWrongLink) {
    Flaw(int segment, long line, long offset, long record, String reason) {
      this(segment, line, offset, record, reason, false);
    }
  }

  private final LogStore store;
  private final ChainValidator chain;
  private final Visitor visitor;
  private int segment;
  private int sealSegment;
  private long batchStart;
  private long sealEnd;
  private long sealLine;
  private long end;
  private LogHead head;
  private @Nullable LogRecord lastSeal;
  private @Nullable Flaw flaw;

  private LogScan(LogStore store, NodeIdentity identity, ReplayStart start, Visitor visitor) {
    this.store = store;
    this.chain = new ChainValidator(identity, start.before());
    this.visitor = visitor;
    this.head = chain.head();
  }

  /** Scans the whole log, from genesis. */
  static LogScan over(LogStore store, NodeIdentity identity, Visitor visitor) throws IOException {
    return over(store, identity, ReplayStart.FIRST, visitor);
  }

  static LogScan over(LogStore store, NodeIdentity identity, ReplayStart start, Visitor visitor)
      throws IOException {
    return over(store, identity, start, Integer.MAX_VALUE, visitor);
  }

  /** Scans the segments before {@code end}. */
  static LogScan over(
      LogStore store, NodeIdentity identity, ReplayStart start, int end, Visitor visitor)
      throws IOException {
    LogScan scan = new LogScan(store, identity, start, visitor);
    List<Integer> segments =
        store.segments().stream().filter(number -> number >= start.segment()).toList();
    for (int i = 0; i < segments.size() && scan.flaw == null && start.segment() + i < end; i++) {
      int wanted = start.segment() + i;
      scan.segment = segments.get(i);
      if (scan.segment != wanted) {
        scan.flaw = new Flaw(wanted, 0, 0, scan.chain.next(), missing(store, wanted));
      } else {
        scan.scanSegment(i + 1 == segments.size());
      }
    }
    return scan;
  }

  private static String missing(LogStore store, int segment) {
    return store instanceof FileLogStore files && files.isArchived(segment)
        ? "the archived segment is missing: put it back, or give audit verify its directory with"
            + " --archive"
        : "the segment is missing";
  }

  private void scanSegment(boolean last) throws IOException {
    end = 0;
    try (InputStream in = store.read(segment, 0)) {
      LineReader lines = new LineReader(in);
      for (LineReader.Line line = lines.next(); line != null; line = lines.next()) {
        long record = chain.next();
        try {
          take(line);
        } catch (MalformedLine e) {
          flaw = new Flaw(segment, line.number, line.start, record, e.reason(), e.isWrongLink());
          return;
        }
        end = line.end;
      }
    }
    if (!last && (sealSegment != segment || sealEnd != end)) {
      flaw =
          new Flaw(
              segment,
              0,
              end,
              chain.next(),
              "a segment other than the last does not end with a seal");
    }
  }

  private void take(LineReader.Line line) throws MalformedLine {
    if (!line.terminated) {
      throw new MalformedLine(
          line.octets.length > LogLimits.LINE_OCTETS
              ? "a line of more than " + LogLimits.LINE_OCTETS + " bytes"
              : "a line without a line feed");
    }
    LogRecord record = chain.accept(line.octets);
    if (record.isSeal()) {
      visitor.batch(chain.takeBatch(), record, chain.head());
      batchStart = sealSegment == segment ? sealEnd : 0;
      sealSegment = segment;
      sealEnd = line.end;
      sealLine = line.number;
      lastSeal = record;
      head = chain.head();
    }
  }

  /** Returns the first flaw, or null. */
  @Nullable Flaw flaw() {
    return flaw;
  }

  /** Returns the last seal that the visitor accepted, or n = 0 if there is none. */
  LogHead head() {
    return head;
  }

  @Nullable LogRecord lastSeal() {
    return lastSeal;
  }

  /** Returns the line number of the last seal within its segment. */
  long sealLine() {
    return sealLine;
  }

  /** Returns the segment in which the scan ended, or 0 for an empty store. */
  int segment() {
    return segment;
  }

  /** Returns the segment of the last seal, or 0 if there is none. */
  int sealSegment() {
    return sealSegment;
  }

  /** Returns the length of the sealed part of {@link #segment()}, in bytes. */
  long sealedLength() {
    return sealSegment == segment ? sealEnd : 0;
  }

  /** Returns the offset of the last sealed batch in {@link #segment()}. */
  long lastBatchStart() {
    return sealSegment == segment ? batchStart : 0;
  }

  /** Returns the length of the accepted lines in {@link #segment()}, in bytes. */
  long acceptedLength() {
    return end;
  }
}
