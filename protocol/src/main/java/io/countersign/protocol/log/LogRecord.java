package io.countersign.protocol.log;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An audit log entry as written, with its number and hash link. Immutable; holds no secret.
 *
 * @param n the entry number, from 1
 * @param at the node's wall-clock time of writing, to the millisecond; informational only
 * @param prev SHA-256 of the previous line, 64 lower-case hex digits
 * @param kind the event type
 * @param request id of the related request
 * @param body the fields: String, Long, Boolean or a list of strings
 */
public record LogRecord(
    long n,
    Instant at,
    String prev,
    String kind,
    Optional<String> request,
    Map<String, Object> body) {
  static final String GENESIS = "genesis";
  static final String SEAL = "seal";

  /** Entry kind for a segment's snapshot: one per saved entry, then one as an end marker. */
  static final String MEMORY = "memory";

  private static final String LINE = "line";
  private static final String FIRST = "first";

  /** Creates an entry that is not linked into any log, for use in a {@link LogMemory}. */
  public static LogRecord of(Instant at, LogEntry entry) {
    return new LogRecord(1, at, Seals.NO_LINE_BEFORE, entry.kind(), entry.request(), entry.body());
  }

  /** Returns the body of the {@link #MEMORY} entry that saves this entry. */
  Map<String, Object> remembered() {
    return Map.of(LINE, line());
  }

  /**
   * Returns the body of a snapshot's end marker.
   *
   * @param first number of the snapshot's first entry. It exposes moved segment boundaries, which
   *     an attacker could arrange without the sealing key
   */
  static Map<String, Object> snapshotEndBody(long first) {
    return Map.of(FIRST, first);
  }

  /**
   * Parses a single log line without checking its hash link.
   *
   * @param line without its line feed
   * @throws IllegalArgumentException if it is not a canonically encoded entry
   */
  public static LogRecord ofLine(String line) {
    try {
      return LogLines.parse(line.getBytes(StandardCharsets.UTF_8));
    } catch (MalformedLine e) {
      throw new IllegalArgumentException(e.reason(), e);
    }
  }

  /** Returns the line as it appears in the log, without the line feed. */
  public String line() {
    return new String(LogLines.render(this), StandardCharsets.US_ASCII);
  }

  boolean isGenesis() {
    return kind.equals(GENESIS);
  }

  boolean isSeal() {
    return kind.equals(SEAL);
  }

  boolean isSnapshot() {
    return kind.equals(MEMORY);
  }

  /** Returns true if this is the end marker of the snapshot that starts at entry {@code first}. */
  boolean isEndOfSnapshot(long first) {
    return isSnapshot() && Long.valueOf(first).equals(body.get(FIRST));
  }

  /**
   * Returns the entry saved in this snapshot entry.
   *
   * @throws MalformedLine if it holds none
   */
  LogRecord savedEntry() throws MalformedLine {
    if (body.get(LINE) instanceof String line) {
      return LogLines.parse(line.getBytes(StandardCharsets.UTF_8));
    }
    throw new MalformedLine("a snapshot entry without a saved line");
  }

  /** Returns true if the body has this field. */
  public boolean has(String key) {
    return body.containsKey(key);
  }

  /**
   * Returns a string field.
   *
   * @throws IllegalArgumentException if the field is missing or has another type
   */
  public String text(String key) {
    if (body.get(key) instanceof String text) {
      return text;
    }
    throw wrong(key, "text");
  }

  /**
   * Returns an integer field.
   *
   * @throws IllegalArgumentException if the field is missing or has another type
   */
  public long number(String key) {
    if (body.get(key) instanceof Long number) {
      return number;
    }
    throw wrong(key, "number");
  }

  /**
   * Returns a boolean field.
   *
   * @throws IllegalArgumentException if the field is missing or has another type
   */
  public boolean flag(String key) {
    if (body.get(key) instanceof Boolean flag) {
      return flag;
    }
    throw wrong(key, "flag");
  }

  /**
   * Returns a list field, unmodifiable.
   *
   * @throws IllegalArgumentException if the field is missing or has another type
   */
  public List<String> texts(String key) {
    if (body.get(key) instanceof List<?> list) {
      return list.stream().map(String.class::cast).toList();
    }
    throw wrong(key, "list");
  }

  private IllegalArgumentException wrong(String key, String wanted) {
    return new IllegalArgumentException(
        "record " + n + " of kind " + kind + " has no " + wanted + " named " + key);
  }
}
