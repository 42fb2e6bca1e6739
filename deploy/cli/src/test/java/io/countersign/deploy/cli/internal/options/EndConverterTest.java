package io.countersign.deploy.cli.internal.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class EndConverterTest {
  private final EndConverter converter = new EndConverter();

  @Test
  void readsADateATimeAndADuration() {
    Instant earliest = Instant.now().plus(Duration.ofDays(14));

    assertThat(converter.convert("2999-01-06 ")).isEqualTo("2999-01-06T23:59:59Z");
    assertThat(converter.convert("2999-01-06T17:00+01:00")).isEqualTo("2999-01-06T16:00:00Z");
    assertThat(converter.convert("14d"))
        .isBetween(earliest, Instant.now().plus(Duration.ofDays(14)));
  }

  @Test
  void refusesThePastAndWhatIsAmbiguous() {
    assertThatThrownBy(() -> converter.convert("2020-01-06")).hasMessageContaining("future");
    for (String typed :
        List.of("", "20270106", "06/01/2027", "2999-02-30", "2999-01-06T17:00", "-1d")) {
      assertThatThrownBy(() -> converter.convert(typed)).hasMessageContaining("give a date");
    }
  }
}
