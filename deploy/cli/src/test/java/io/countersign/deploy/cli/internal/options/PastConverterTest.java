package io.countersign.deploy.cli.internal.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class PastConverterTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-01-06",
        "2026-01-06T00:00:00Z",
        " 2026-01-06  0:00 utc\r",
        "2026-01-06 01:00:00.5 +0100",
        "2026-01-05t19:00-05:00"
      })
  void readsATimeAsPeopleTypeIt(String typed) {
    assertThat(new PastConverter.Moment().convert(typed))
        .isEqualTo(Instant.parse("2026-01-06T00:00:00Z"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "3",
        "06/01/2026",
        "2026-02-30 10:00",
        "2026-01-06 25:00",
        "2026-01-06 10:00 CST"
      })
  void refusesAnAmbiguousOrImpossibleTime(String typed) {
    assertThatThrownBy(() -> new PastConverter.Moment().convert(typed))
        .isInstanceOf(TypeConversionException.class);
  }
}
