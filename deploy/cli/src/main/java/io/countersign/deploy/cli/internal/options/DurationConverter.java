package io.countersign.deploy.cli.internal.options;

import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converters for duration options such as "90s" or "3 days". Each subclass names the unit of a bare
 * number. Negative durations are refused.
 */
public abstract class DurationConverter implements ITypeConverter<Duration> {
  private final ChronoUnit bareUnit;

  DurationConverter(ChronoUnit bareUnit) {
    this.bareUnit = bareUnit;
  }

  @Override
  public Duration convert(String text) {
    Duration duration;
    try {
      duration = Durations.parse(text, bareUnit);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
    if (duration.isNegative()) {
      throw new TypeConversionException("it must not be negative, got " + text);
    }
    return duration;
  }

  public static final class Millis extends DurationConverter {
    Millis() {
      super(ChronoUnit.MILLIS);
    }
  }

  /** The converter for {@code --erase-after}: milliseconds, a duration with a unit, or "never". */
  public static final class EraseAfter extends DurationConverter {
    EraseAfter() {
      super(ChronoUnit.MILLIS);
    }

    @Override
    public Duration convert(String text) {
      return text.strip().equalsIgnoreCase("never") ? HeartbeatPolicy.NEVER : super.convert(text);
    }
  }

  public static final class Seconds extends DurationConverter {
    Seconds() {
      super(ChronoUnit.SECONDS);
    }
  }

  public static final class Minutes extends DurationConverter {
    Minutes() {
      super(ChronoUnit.MINUTES);
    }
  }

  public static final class Hours extends DurationConverter {
    Hours() {
      super(ChronoUnit.HOURS);
    }
  }

  public static final class Days extends DurationConverter {
    Days() {
      super(ChronoUnit.DAYS);
    }
  }
}
