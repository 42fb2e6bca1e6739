package io.countersign.admin.internal.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunningCommandTest {
  @ParameterizedTest
  @CsvSource({
    "0.1.0-SNAPSHOT, true",
    "0.7.0-SNAPSHOT, true",
    "0.8.0-SNAPSHOT, false",
    "0.10.0, false"
  })
  void theClassPathShowsAReleaseThatIsTooOld(String version, boolean tooOld) {
    String path = "/opt/deploy-0.3.0/lib/deploy-%s.jar:/opt/lib/other-0.5.1.jar".formatted(version);

    assertThat(new RunningCommand("java\0-cp\0" + path + "\0Main").isTooOld()).isEqualTo(tooOld);
  }
}
