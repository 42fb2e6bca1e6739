package io.countersign.protocol.log;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A log timestamp with its canonical text. The last one is cached, because the entries of a batch
 * share it. Thread-safe.
 */
record Timestamp(Instant at, String text) {
  private static final DateTimeFormatter FORM =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);
  private static final AtomicReference<Timestamp> LAST =
      new AtomicReference<>(formatted(Instant.EPOCH));

  static Timestamp of(Instant time) {
    Instant at = time.truncatedTo(ChronoUnit.MILLIS);
    return LAST.updateAndGet(last -> last.at.equals(at) ? last : formatted(at));
  }

  private static Timestamp formatted(Instant at) {
    return new Timestamp(at, FORM.format(at));
  }

  /**
   * Parses a timestamp, canonical or not.
   *
   * @throws java.time.DateTimeException if the text is not a timestamp
   */
  static Instant parse(String text) {
    Timestamp last = Objects.requireNonNull(LAST.get());
    return last.text.equals(text) ? last.at : Instant.parse(text);
  }
}
