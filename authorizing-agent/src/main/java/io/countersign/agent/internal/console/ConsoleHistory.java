package io.countersign.agent.internal.console;

import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogMemory;
import io.countersign.protocol.log.LogRecord;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The latest change of each account, replayed from the audit log. Thread-safe. */
public final class ConsoleHistory implements LogMemory {
  /** The kinds of entries that change an account. */
  enum Kind {
    ENROLLED("console-enrolled"),
    CONSENTED("console-consented"),
    SIGNED_IN("console-signed-in"),
    REFUSED("console-refused"),
    CHANGED("console-changed"),
    ERASED("console-erased");

    private final String text;

    Kind(String text) {
      this.text = text;
    }
  }

  /**
   * An audit log entry about an account.
   *
   * @param revision counts the changes under this name, also across an erasure
   */
  record Event(Kind kind, String name, String serial, long revision, String detail) {
    LogEntry entry() {
      return LogEntry.of(
          kind.text,
          Map.of("agent", name, "serial", serial, "revision", revision, "detail", detail));
    }
  }

  private final Map<String, Event> latest = new LinkedHashMap<>();

  @Override
  public synchronized void accept(LogRecord record) {
    for (Kind kind : Kind.values()) {
      if (kind.text.equals(record.kind())) {
        String name = record.text("agent");
        latest.put(
            name,
            new Event(
                kind,
                name,
                record.text("serial"),
                record.number("revision"),
                record.text("detail")));
      }
    }
  }

  @Override
  public boolean holdsOnlyLogged() {
    return true;
  }

  @Override
  public synchronized Optional<Stream<LogRecord>> records(Instant now) {
    return Optional.of(
        List.copyOf(latest.values()).stream().map(event -> LogRecord.of(now, event.entry())));
  }

  synchronized Optional<Event> latest(String name) {
    return Optional.ofNullable(latest.get(name));
  }
}
