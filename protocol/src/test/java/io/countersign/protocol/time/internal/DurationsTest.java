package io.countersign.protocol.time.internal;

import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
  @ParameterizedTest
  @CsvSource({
    "90s, PT90S",
    "15m, PT15M",
    "12H, PT12H",
    "3d, P3D",
    "3 days, P3D",
    "1 Day, P1D",
    "2w, P14D",
    "1h30m, PT90M",
    "1.5h, PT90M",
    "250ms, PT0.25S",
    "' 5 min ', PT5M",
    "-5s, -PT5S"
  })
  void readsUnits(String text, Duration expected) {
    assertThat(Durations.parse(text, HOURS)).isEqualTo(expected);
  }

  @Test
  void aBareNumberHasTheCallersUnit() {
    assertThat(Durations.parse("24", HOURS)).isEqualTo(Duration.ofDays(1));
    assertThat(Durations.parse("86400", MILLIS)).isEqualTo(Duration.ofMillis(86_400));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-", "d", "soon", "3 months", "1h30", "1,5h", "1e3", "5s!"})
  void refusesOtherTextAndShowsExamples(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Durations.parse(text, MILLIS))
        .withMessageContaining("such as 90s");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.5ms", "99999999999999999999d"})
  void refusesWhatMillisecondsCannotHold(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Durations.parse(text, MILLIS))
        .withMessageContaining("milliseconds");
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0 seconds, 0 seconds",
    "30500, 30 seconds 500 milliseconds, 30 seconds",
    "86400, 1 minute 26 seconds 400 milliseconds, 1 minute 26 seconds",
    "86400000, 1 day, 1 day",
    "262861000, 3 days 1 hour 1 minute 1 second, 3 days 1 hour"
  })
  void printsWhatItCanReadBack(long millis, String exact, String approximate) {
    Duration duration = Duration.ofMillis(millis);
    assertThat(Durations.text(duration)).isEqualTo(exact);
    assertThat(Durations.parse(exact, HOURS)).isEqualTo(duration);
    assertThat(Durations.approximate(duration)).isEqualTo(approximate);
  }
}
