package io.countersign.protocol.log;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Verifies every line and every seal of a log, and locates the first bad entry. It is read-only and
 * takes no lock, so it works on a running node's log as well as on an auditor's copy.
 */
public final class LogVerification {

  /** The result of a verification. */
  public sealed interface Result permits Sound, Damaged {}

  /**
   * Result for a log that is intact up to its head.
   *
   * @param head the last seal; compare it with the heads that other nodes recorded
   * @param records number of entries, excluding seals
   * @param seals number of seals, all validly signed
   * @param unsealedOctets bytes after the last seal, from a write in progress or an interrupted one
   */
  public record Sound(LogHead head, long records, long seals, long unsealedOctets)
      implements Result {}

  /**
   * Result for a damaged log, with the location of the first damage.
   *
   * @param file path of the segment
   * @param line from 1; 0 if the whole segment is affected
   * @param record number of the first bad or missing entry; 0 if the log could not be read that far
   * @param lastGood the last seal before the damage
   * @param reason a description of the damage
   */
  public record Damaged(String file, long line, long record, LogHead lastGood, String reason)
      implements Result {}

  /**
   * Receives entries in order, batch by batch, after each batch's seal is verified. For a damaged
   * log it receives the batches before the damage.
   */
  public interface Visitor {
    /** Receives an entry, including genesis but excluding seals. */
    void record(LogRecord record);

    /** Receives the seal of the preceding entries. */
    void seal(LogHead head);
  }

  static final Visitor NO_VISITOR =
      new Visitor() {
        @Override
        public void record(LogRecord record) {}

        @Override
        public void seal(LogHead head) {}
      };

  private LogVerification() {}

  /**
   * Verifies the log in a directory.
   *
   * @param identity the expected owner, from the ring's configuration record
   * @param verifier that node's public key
   */
  public static Result of(Path folder, NodeIdentity identity, LogVerifier verifier)
      throws IOException {
    return of(folder, identity, verifier, NO_VISITOR);
  }

  /**
   * Verifies the log in a directory and passes its entries to a visitor. Holds one batch in memory.
   *
   * @param identity the expected owner, from the ring's configuration record
   * @param verifier that node's public key
   */
  public static Result of(Path folder, NodeIdentity identity, LogVerifier verifier, Visitor visitor)
      throws IOException {
    try (FileLogStore store = FileLogStore.readOnly(folder)) {
      return of(store, identity, verifier, ReplayStart.FIRST, visitor);
    } catch (LogDamaged e) {
      return new Damaged(e.file(), e.line(), 0, new LogHead(0, Seals.NO_LINE_BEFORE), e.reason());
    }
  }

  /**
   * Returns the unverified owner named in a log's first line, or empty if that line is unreadable.
   *
   * @throws LogDamaged if the directory is missing, or it or its first segment is a symbolic link
   */
  public static Optional<NodeIdentity> claimed(Path folder) throws IOException {
    try (FileLogStore store = FileLogStore.readOnly(folder)) {
      if (!store.live().contains(1)) {
        return Optional.empty();
      }
      try (InputStream in = store.read(1, 0)) {
        LineReader.Line line = new LineReader(in).next();
        LogRecord first = line == null ? null : LogLines.parse(line.octets);
        return first == null || !first.isGenesis()
            ? Optional.empty()
            : Optional.of(new NodeIdentity(first.text("node"), first.text("serial")));
      } catch (MalformedLine | IllegalArgumentException e) {
        return Optional.empty();
      }
    }
  }

  static Result of(
      LogStore store,
      NodeIdentity identity,
      LogVerifier verifier,
      ReplayStart start,
      Visitor visitor)
      throws IOException {
    long[] count = new long[2];
    LogScan scan =
        LogScan.over(
            store,
            identity,
            start,
            (records, seal, head) -> {
              if (!Seals.holds(identity, verifier, seal)) {
                throw new MalformedLine("the seal's signature is wrong");
              }
              count[0] += records.size();
              count[1]++;
              records.forEach(visitor::record);
              visitor.seal(head);
            });
    LogScan.Flaw flaw = scan.flaw();
    Optional<String> damage = Recovery.damageAtEnd(store, scan, identity, verifier);
    if (flaw != null && damage.isPresent()) {
      return damaged(store, scan.head(), flaw, damage.get(), identity, verifier);
    }
    if (scan.sealSegment() == 0) {
      return new Damaged(store.name(0), 0, 1, scan.head(), "it contains no sealed entry");
    }
    return new Sound(scan.head(), count[0], count[1], unsealed(store, scan));
  }

  /**
   * Locates the damage. A broken link means that one of two lines was altered; if the second is
   * validly sealed, it was the first.
   */
  private static Damaged damaged(
      LogStore store,
      LogHead lastGood,
      LogScan.Flaw flaw,
      String reason,
      NodeIdentity identity,
      LogVerifier verifier)
      throws IOException {
    boolean other =
        flaw.record() > 1
            && flaw.isWrongLink()
            && isSealedAsItStands(store, flaw, identity, verifier);
    if (!other) {
      return new Damaged(store.name(flaw.segment()), flaw.line(), flaw.record(), lastGood, reason);
    }
    boolean sameSegment = flaw.line() > 1;
    int segment = sameSegment ? flaw.segment() : flaw.segment() - 1;
    return new Damaged(
        store.name(segment),
        sameSegment ? flaw.line() - 1 : lines(store, segment),
        flaw.record() - 1,
        lastGood,
        "the line was altered: the next line, which is validly sealed, has a different hash for"
            + " it");
  }

  private static boolean isSealedAsItStands(
      LogStore store, LogScan.Flaw flaw, NodeIdentity identity, LogVerifier verifier)
      throws IOException {
    try (InputStream in = store.read(flaw.segment(), flaw.offset())) {
      LineReader lines = new LineReader(in);
      byte[] before = new byte[0];
      for (long n = flaw.record(); n <= flaw.record() + LogLimits.BATCH_RECORDS; n++) {
        LineReader.Line line = lines.next();
        if (line == null || !line.terminated) {
          return false;
        }
        LogRecord record = LogLines.parse(line.octets);
        boolean linked = n == flaw.record() || record.prev().equals(Seals.hash(before));
        if (record.n() != n || !linked) {
          return false;
        }
        if (record.isSeal()) {
          return Seals.holds(identity, verifier, record);
        }
        before = line.octets;
      }
    } catch (MalformedLine e) {
      return false;
    }
    return false;
  }

  private static long lines(LogStore store, int segment) throws IOException {
    try (InputStream in = store.read(segment, 0)) {
      LineReader lines = new LineReader(in);
      long number = 0;
      for (LineReader.Line line = lines.next(); line != null; line = lines.next()) {
        number = line.number;
      }
      return number;
    }
  }

  private static long unsealed(LogStore store, LogScan scan) throws IOException {
    try (var in = store.read(scan.segment(), scan.sealedLength())) {
      return in.readNBytes(LogLimits.BATCH_OCTETS).length;
    }
  }
}
