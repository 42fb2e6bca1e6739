package io.countersign.protocol.internal.node;

import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Coalescer;
import io.countersign.protocol.wire.HeadWitness;
import java.time.Clock;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes the audit entries that no action waits for: refusals, unreadable messages and peers' log
 * heads. A flood can fill neither the disk nor the log's queue (I8): a {@link Coalescer}
 * rate-limits refusals, and entries beyond {@link #MAX_PENDING} unfinished writes are only counted.
 * Not thread-safe.
 */
public final class NoticeLog {
  /** The most entries that may wait for the disk at once. */
  public static final int MAX_PENDING = 128;

  /** The kind of log entry for a message that cannot be opened or makes no sense. */
  public static final String BAD_MESSAGE = "bad-message";

  private final Coalescer limiter;
  private final String overflowKind;
  private final Supplier<Logger> processLog;
  private final Consumer<LogEntry> append;
  private int pending;
  private long skipped;

  /**
   * Creates the writer. Its owner calls {@link #flush} every {@link Coalescer#WINDOW}.
   *
   * @param overflowKind the kind of the entry that counts what a slow disk made it skip
   * @param processLog also receives refusals and alarms, as warnings
   * @param append starts a write; the owner calls {@link #written} when it is durable
   */
  public NoticeLog(
      Clock clock, String overflowKind, Supplier<Logger> processLog, Consumer<LogEntry> append) {
    this.limiter = new Coalescer(clock);
    this.overflowKind = overflowKind;
    this.processLog = processLog;
    this.append = append;
  }

  /** Logs a message that failed the given check. */
  public void badMessage(String check, String detail) {
    refused(BAD_MESSAGE, Map.of("check", check), null, detail);
  }

  /**
   * Logs a refusal, or counts it if too many like it were logged recently.
   *
   * @param fields the entry's fields, including {@code check}; refusals of one kind with equal
   *     fields share a rate limit
   */
  public void refused(
      String kind, Map<String, Object> fields, @Nullable Octets request, String detail) {
    limiter.note(kind, fields, request, detail).ifPresent(this::warnAndWrite);
  }

  /**
   * Logs peers' log heads, so that a peer cannot truncate its log unnoticed (I7).
   *
   * @param source the start of the detail logged for an invalid head, such as "amber passed on"
   * @return the witness to use for the next heads
   */
  public HeadWitness witnessed(HeadWitness.Taken heads, String source) {
    for (HeadWitness.Finding finding : heads.findings()) {
      if (finding.alarm()) {
        processLog.get().warn("{}", finding.text());
      }
      write(finding.entry());
    }
    heads.wrong().ifPresent(problem -> badMessage("heads:statement", source + " " + problem));
    return heads.witness();
  }

  /** Logs the number of suppressed refusals for each rate-limit window that has ended. */
  public void flush() {
    limiter.flush().forEach(this::warnAndWrite);
  }

  /** Completes one write, and logs how many entries were skipped in the meantime. */
  public void written() {
    pending--;
    if (skipped > 0) {
      Map<String, Object> body = Map.of("check", "log:slow", "notRecorded", skipped);
      skipped = 0;
      warnAndWrite(LogEntry.of(overflowKind, body));
    }
  }

  private void warnAndWrite(LogEntry entry) {
    processLog.get().warn("{} {} {}", entry.kind(), entry.request().orElse("-"), entry.body());
    write(entry);
  }

  private void write(LogEntry entry) {
    if (pending >= MAX_PENDING) {
      skipped++;
      return;
    }
    pending++;
    append.accept(entry);
  }
}
