package io.countersign.agent.internal.delegation;

import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogMemory;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.log.Rollback;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The counted uses, the ends of certificates and the withdrawals, replayed from the audit log, so
 * that an older file undoes none. Thread-safe.
 */
public final class DelegationHistory implements LogMemory {
  static final String ENDED = "delegation-ended";
  static final String STATEMENT = "delegation-statement";
  private static final String COUNTED = "delegation-counted";

  /** Stands for the latest accepted rollback or restore in a snapshot. */
  private static final String GAP = "delegation-gap";

  private record Use(String delegation, String request, long until) {
    LogEntry entry() {
      return LogEntry.of(COUNTED, request, Map.of("delegation", delegation, "until", until));
    }
  }

  private final Set<Use> uses = new LinkedHashSet<>();

  /** The latest end of each certificate, and each delegate's latest dissent on a request. */
  private final Map<List<String>, LogRecord> latest = new LinkedHashMap<>();

  private long gap;
  private long lastSnapshot;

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
    } else if (kind.equals(ENDED) && record.has("until")) {
      latest.put(List.of(record.text("delegation")), record);
    } else if (kind.equals(STATEMENT)
        && record.has("until")
        && !record.text("act").equals(Statement.APPROVE)) {
      latest.put(
          List.of(
              record.text("delegation"), record.request().orElseThrow(), record.text("delegate")),
          record);
    } else if (kind.equals(GAP)) {
      gap = record.number("at");
    } else if (kind.equals(Rollback.ACCEPTED) || kind.equals(Restoration.RESTORED)) {
      gap = record.at().getEpochSecond();
    }
  }

  @Override
  public boolean holdsOnlyLogged() {
    return true;
  }

  @Override
  public synchronized Optional<Stream<LogRecord>> records(Instant now) {
    // A jump of the clock causes a snapshot, so one alone must not make the node forget.
    long second = now.getEpochSecond();
    long expired = Math.min(lastSnapshot, second);
    lastSnapshot = second;
    uses.removeIf(use -> use.until() < expired);
    latest.values().removeIf(record -> record.number("until") < expired);
    Stream<LogEntry> lost =
        gap == 0 ? Stream.empty() : Stream.of(LogEntry.of(GAP, Map.of("at", gap)));
    return Optional.of(
        Stream.concat(
            Stream.concat(
                    lost,
                    List.copyOf(uses).stream().filter(use -> use.until() >= second).map(Use::entry))
                .map(entry -> LogRecord.of(now, entry)),
            List.copyOf(latest.values()).stream().filter(end -> end.number("until") >= second)));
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

  /** Returns the reason for which the log has ended a certificate. */
  synchronized Optional<String> ending(Copy copy) {
    return Optional.ofNullable(latest.get(List.of(copy.id()))).map(end -> end.text("reason"));
  }

  /** Returns true for an approval that its signer has since withdrawn or refused. */
  synchronized boolean isWithdrawn(Copy copy, Statement said) {
    LogRecord dissent = latest.get(List.of(copy.id(), said.request(), said.agent()));
    return dissent != null
        && said.act().equals(Statement.APPROVE)
        && said.issued() <= dissent.number("issued");
  }

  /** Returns true if a certificate's uses, withdrawals or revocation may be among lost entries. */
  synchronized boolean precedesGap(DelegationCertificate terms) {
    return terms.notBefore() <= gap;
  }
}
