package io.countersign.deploy.cli.internal.options;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.time.internal.Durations;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a date in UTC, a time with a zone, or a duration ago, as seconds since 1970. */
public final class PastConverter {
  private PastConverter() {}

  /** Takes a date for its first second. */
  public static final class Start implements ITypeConverter<String> {
    @Override
    public String convert(String typed) {
      return seconds(typed.strip(), LocalTime.MIN);
    }
  }

  /** Takes a date for its last second. */
  public static final class End implements ITypeConverter<String> {
    @Override
    public String convert(String typed) {
      return seconds(typed.strip(), LocalTime.MAX);
    }
  }

  /**
   * As {@link Start}, and also reads times as logs show them. Without a zone, it is this host's.
   */
  public static final class Moment implements ITypeConverter<Instant> {
    private static final Pattern TIME =
        Pattern.compile(
            "(?i)(\\d{4}-\\d\\d-\\d\\d)[T ](\\d\\d?)(:\\d\\d(?::[\\d.]+)?) ?(Z|UTC|GMT|[+-][\\d:]+)?");

    @Override
    public Instant convert(String typed) {
      String text = typed.replaceAll("[\\s\\h]+", " ").strip().replaceFirst(" ago$", "");
      Matcher parts = TIME.matcher(text);
      if (!parts.matches()) {
        return Instant.ofEpochSecond(Long.parseLong(seconds(text, LocalTime.MIN)));
      }
      try {
        String zone = parts.group(4);
        return LocalDate.parse(parts.group(1))
            .atTime(
                LocalTime.parse("00" + parts.group(3)).withHour(Integer.parseInt(parts.group(2))))
            .atZone(
                zone == null ? ZoneId.systemDefault() : ZoneId.of(zone.toUpperCase(Locale.ROOT)))
            .toInstant()
            .truncatedTo(ChronoUnit.SECONDS);
      } catch (DateTimeException e) {
        throw new TypeConversionException("there is no time '" + Name.printable(text) + "'");
      }
    }
  }

  private static String seconds(String text, LocalTime ofDate) {
    try {
      return Long.toString(Math.max(0, parse(text, ofDate).getEpochSecond()));
    } catch (DateTimeException | IllegalArgumentException | ArithmeticException e) {
      throw new TypeConversionException(
          "give a date such as 2026-01-06, a time such as 2026-01-06T17:00+01:00, or a duration such as 30d; got '"
              + Name.printable(text)
              + "'");
    }
  }

  private static Instant parse(String text, LocalTime ofDate) {
    if (!text.contains("-") && !text.matches("\\d*")) {
      return Instant.now().minus(Durations.parse(text, ChronoUnit.DAYS));
    }
    return text.contains("T")
        ? OffsetDateTime.parse(text).toInstant()
        : LocalDate.parse(text).atTime(ofDate).toInstant(ZoneOffset.UTC);
  }
}
