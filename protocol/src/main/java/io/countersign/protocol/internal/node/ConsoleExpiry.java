package io.countersign.protocol.internal.node;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * Encodes the expiry of the web console's certificate as an entry in the list of cards that an
 * approvers' node reports. No card can have the entry's name.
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
