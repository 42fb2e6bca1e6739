package io.countersign.protocol.log;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An in-memory batch of log lines that continue the hash chain, ended by a seal. Not thread-safe.
 */
final class Batch {
  /** Bytes reserved for one snapshot entry and a seal. */
  private static final int MEMORY_OCTETS = LogLimits.LINE_OCTETS + 1024;

  final List<byte[]> lines = new ArrayList<>();
  final List<LogRecord> records = new ArrayList<>();
  private final Instant at;
  int octets;
  private long n;
  private String prev;

  Batch(LogHead after, Instant at) {
    this.at = at;
    n = after.n();
    prev = after.hash();
  }

  void add(String kind, Optional<String> request, Map<String, Object> body) {
    LogRecord record = new LogRecord(n + 1, at, prev, kind, request, body);
    records.add(record);
    append(record);
  }

  boolean isNearlyFull() {
    return records.size() == LogLimits.BATCH_RECORDS
        || octets > LogLimits.BATCH_OCTETS - MEMORY_OCTETS;
  }

  LogHead seal(LogOwner owner) {
    LogRecord open = new LogRecord(n + 1, at, prev, LogRecord.SEAL, Optional.empty(), Map.of());
    byte[] signature = owner.signer().sign(Seals.message(owner.identity(), open));
    Map<String, Object> body = Map.of(Seals.SIGNATURE, Seals.encode(signature));
    append(new LogRecord(n + 1, at, prev, LogRecord.SEAL, Optional.empty(), body));
    return new LogHead(n, prev);
  }

  private void append(LogRecord record) {
    byte[] line = LogLines.render(record);
    n = record.n();
    prev = Seals.hash(line);
    byte[] ended = Arrays.copyOf(line, line.length + 1);
    ended[line.length] = '\n';
    octets += ended.length;
    lines.add(ended);
  }
}
