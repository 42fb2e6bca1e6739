package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** An OpenPGP key's expiry as it is typed: {@code never}, a date, {@code 2y}, or days or weeks. */
public record Expiry(String text) {
  /** The latest expiry, because OpenPGP programs keep times in 32 bits. */
  private static final Instant LAST = Instant.ofEpochSecond(0xffffffffL);

  /** Returns the time, or nothing for never. A date means its start, in UTC. */
  public Optional<Instant> after(Instant now) {
    if (text.equalsIgnoreCase("never")) {
      return Optional.empty();
    }
    Instant end = parse(now);
    if (!end.isAfter(now) || end.isAfter(LAST)) {
      throw new FormatException(
          "the expiry %s is past, or after 2105: give another".formatted(end));
    }
    return Optional.of(end);
  }

  private Instant parse(Instant now) {
    if (text.matches("[0-9]{1,5}[dwy]")) {
      ChronoUnit unit =
          switch (text.charAt(text.length() - 1)) {
            case 'd' -> ChronoUnit.DAYS;
            case 'w' -> ChronoUnit.WEEKS;
            default -> ChronoUnit.YEARS;
          };
      return now.atOffset(ZoneOffset.UTC)
          .plus(Long.parseLong(text.substring(0, text.length() - 1)), unit)
          .toInstant();
    }
    try {
      return LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant();
    } catch (DateTimeException e) {
      throw new FormatException(
          "an expiry is a date such as 2035-01-31, a time from now such as 90d, 26w or 2y, or never");
    }
  }
}
