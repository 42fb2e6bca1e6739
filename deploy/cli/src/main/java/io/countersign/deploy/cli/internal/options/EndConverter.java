package io.countersign.deploy.cli.internal.options;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.time.internal.Durations;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an end: a date (to its last second in UTC), a time with a zone, or a duration from now. */
public final class EndConverter implements ITypeConverter<Instant> {
  @Override
  public Instant convert(String typed) {
    String text = typed.strip();
    Instant now = Clock.systemUTC().instant();
    Instant end;
    try {
      end = parse(text, now);
    } catch (DateTimeException | IllegalArgumentException | ArithmeticException e) {
      throw new TypeConversionException(
          "give a date such as 2027-01-06, a time such as 2027-01-06T17:00+01:00, or a duration such as 14d; got '"
              + Name.printable(text)
              + "'");
    }
    if (!end.isAfter(now)) {
      throw new TypeConversionException(end + " is not in the future");
    }
    return end;
  }

  private static Instant parse(String text, Instant now) {
    if (!text.contains("-") && !text.matches("\\d*")) {
      return now.plus(Durations.parse(text, ChronoUnit.DAYS));
    }
    return text.contains("T")
        ? OffsetDateTime.parse(text).toInstant()
        : LocalDate.parse(text)
            .plusDays(1)
            .atStartOfDay(ZoneOffset.UTC)
            .toInstant()
            .minusSeconds(1);
  }
}
