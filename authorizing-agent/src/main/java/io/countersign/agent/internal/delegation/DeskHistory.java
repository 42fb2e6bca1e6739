package io.countersign.agent.internal.delegation;

import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogMemory;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.log.Rollback;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The uses of certificates with a count, replayed from the audit log, so that an older file revives
 * none. Thread-safe.
 */
public final class DeskHistory implements LogMemory {
  private static final String COUNTED = "delegation-counted";

  /** Stands for the latest accepted rollback or restore in a snapshot. */
  private static final String GAP = "delegation-gap";

  private record Use(String delegation, String request, long until) {
    LogEntry entry() {
      return LogEntry.of(COUNTED, request, Map.of("delegation", delegation, "until", until));
    }
  }

  private final Set<Use> uses = new LinkedHashSet<>();
  private long gap;

  static LogEntry counted(DelegationCertificate terms, String request) {
    return new Use(terms.id(), request, terms.until()).entry();
  }

  @Override
  public synchronized void accept(LogRecord record) {
    String kind = record.kind();
    if (kind.equals(COUNTED)) {
      uses.add(
          new Use(
              record.text("delegation"), record.request().orElseThrow(), record.number("until")));
    } else if (kind.equals(GAP)) {
      gap = record.number("at");
    } else if (kind.equals(Rollback.ACCEPTED) || kind.equals(Restoration.RESTORED)) {
      gap = record.at().getEpochSecond();
    }
  }

  @Override
  public synchronized Optional<Stream<LogRecord>> records(Instant now) {
    uses.removeIf(use -> use.until() < now.getEpochSecond());
    Stream<LogEntry> lost =
        gap == 0 ? Stream.empty() : Stream.of(LogEntry.of(GAP, Map.of("at", gap)));
    return Optional.of(
        Stream.concat(lost, List.copyOf(uses).stream().map(Use::entry))
            .map(entry -> LogRecord.of(now, entry)));
  }

  /** Returns the copy with every use that the log knows. */
  synchronized Copy completed(Copy stored) {
    Copy copy = stored;
    String id = stored.id();
    for (Use use : uses) {
      if (use.delegation().equals(id)) {
        copy = copy.counting(use.request());
      }
    }
    return copy;
  }

  /** Returns true if uses of a certificate with a count may be among lost entries. */
  synchronized boolean hasLostCount(DelegationCertificate terms) {
    return terms.count() > 0 && terms.notBefore() <= gap;
  }
}
