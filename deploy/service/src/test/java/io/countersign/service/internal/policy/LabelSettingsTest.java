package io.countersign.service.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LabelSettingsTest {
  private static Policy with(String settings) throws Exception {
    return PolicyReader.parse(
        "domain = d, serial = 1, rules = [], labels { k { mechanism = " + settings + " } }");
  }

  @Test
  void nothingRotatesOrIsRetiredUnlessThePolicySaysSo() throws Exception {
    assertThat(with("ES256").minVersion("k")).isEqualTo(1);
    assertThat(with("ES256").labels().values())
        .extracting(Label::rotateAfter)
        .containsExactly(Duration.ZERO);
    assertThat(with("ES256, rotate-after = 90 days").labels().values())
        .extracting(Label::rotateAfter)
        .containsExactly(Duration.ofDays(90));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ES256, retired-roots = all | would accept signatures",
        "A256GCM, retired-roots = some | unknown retired-roots",
        "ES256, min-version = 0 | from 1 to 1000",
        "ES256, min-version = 1001 | from 1 to 1000",
        "ES256, min-version = 1.5 | from 1 to 1000",
        "ES256, rotate-after = 3m | at least 1 day",
        "ES256, rotate-after = 90 | needs a unit",
        "PS256, rotate-after = 90 days | no backup",
        "ES256, rotate-after = 90 days, importable = true | imported key"
      })
  void aBadSettingIsNamed(String settings, String problem) {
    assertThatThrownBy(() -> with(settings)).hasMessageContaining(problem);
  }
}
