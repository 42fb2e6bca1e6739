package io.countersign.protocol.log;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks a log's structure line by line: syntax, numbering, hash links, genesis first, and a seal
 * after at most {@link LogLimits#BATCH_RECORDS} entries. Does not verify signatures.
 */
final class ChainValidator {
  private final NodeIdentity identity;
  private final List<LogRecord> batch = new ArrayList<>();
  private LogHead head;
  private long n;
  private String prev;

  /**
   * @param before the head that the first line must link to
   */
  ChainValidator(NodeIdentity identity, LogHead before) {
    this.identity = identity;
    this.head = before;
    this.n = before.n();
    this.prev = before.hash();
  }

  /**
   * Checks the next line and returns its entry.
   *
   * @throws MalformedLine if the line is invalid at this position; this object is then unusable
   */
  LogRecord accept(byte[] line) throws MalformedLine {
    LogRecord record = LogLines.parse(line);
    if (record.n() != n + 1) {
      throw new MalformedLine("number is " + record.n() + ", wanted " + (n + 1));
    }
    if (!record.prev().equals(prev)) {
      throw MalformedLine.wrongLink();
    }
    if (record.isGenesis() != (n == 0)) {
      throw new MalformedLine("the first entry, and only that one, must be of kind genesis");
    }
    if (record.isGenesis()) {
      requireGenesis(record);
    }
    if (record.isSeal() != record.has(Seals.SIGNATURE)) {
      throw new MalformedLine("a seal must have a signature, and no other entry may have one");
    }
    if (record.isSeal() && batch.isEmpty()) {
      throw new MalformedLine("a seal without entries before it");
    }
    if (!record.isSeal() && batch.size() == LogLimits.BATCH_RECORDS) {
      throw new MalformedLine("more than " + LogLimits.BATCH_RECORDS + " entries without a seal");
    }
    n = record.n();
    prev = Seals.hash(line);
    if (record.isSeal()) {
      head = new LogHead(n, prev);
    } else {
      batch.add(record);
    }
    return record;
  }

  /** Removes and returns the entries since the last seal. */
  List<LogRecord> takeBatch() {
    List<LogRecord> taken = List.copyOf(batch);
    batch.clear();
    return taken;
  }

  /** Returns the number of the next line. */
  long next() {
    return n + 1;
  }

  /** Returns the last seal, or n = 0 if there is none yet. */
  LogHead head() {
    return head;
  }

  private void requireGenesis(LogRecord record) throws MalformedLine {
    Object format = record.body().get("format");
    if (!Long.valueOf(LogLimits.FORMAT).equals(format)) {
      throw new MalformedLine(
          "the log is of format "
              + format
              + ", this program reads format "
              + LogLimits.FORMAT
              + "; upgrade Countersign on this machine");
    }
    Object name = record.body().get("node");
    Object serial = record.body().get("serial");
    if (!identity.name().equals(name) || !identity.serial().equals(serial)) {
      throw new MalformedLine(
          "the log is of node "
              + name
              + " with serial "
              + serial
              + ", wanted "
              + identity.name()
              + " with serial "
              + identity.serial());
    }
  }
}
