package io.countersign.deploy.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A short {@link FuzzRun} that runs with every build. */
class FuzzTest {
  private static final int INPUTS = 300;

  /** Never reached, so that every machine tries the same inputs. */
  private static final Duration MOST = Duration.ofHours(1);

  static Iterable<String> names() {
    return Entries.all().keySet();
  }

  @ParameterizedTest
  @MethodSource("names")
  void onlyTheErrorsOfTheEntryComeOut(String name) throws IOException {
    assertThat(FuzzRun.run(Entries.named(name), 1, INPUTS, MOST).faults()).isEmpty();
  }
}
