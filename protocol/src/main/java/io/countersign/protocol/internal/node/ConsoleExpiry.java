package io.countersign.protocol.internal.node;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * The end of a console's certificate, as an entry among the cards that an approvers' node reports.
 * No card can have its name, so earlier releases ignore the entry.
 */
public final class ConsoleExpiry {
  public static final String NAME = "/console";

  private ConsoleExpiry() {}

  public static String report(Instant end) {
    return NAME + " " + end;
  }

  /** Parses the text after the name; empty if that is no time. */
  public static Optional<Instant> read(String text) {
    try {
      return Optional.of(Instant.parse(text));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
