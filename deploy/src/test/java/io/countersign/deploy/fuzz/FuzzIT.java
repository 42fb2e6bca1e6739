package io.countersign.deploy.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A short {@link FuzzRun} from a fixed seed. */
@Tag("slow")
class FuzzIT {
  /** The mutated inputs for each entry. */
  private static final int INPUTS = 300;

  /**
   * The size of extreme inputs in an entry of several parts; chaos-4-fuzz.sh uses the full size.
   */
  private static final int LONGEST = 4096;

  /** Never reached, so that every machine tries the same inputs. */
  private static final Duration MOST = Duration.ofHours(1);

  static Iterable<String> names() {
    return Entries.names();
  }

  @ParameterizedTest
  @MethodSource("names")
  void onlyTheErrorsOfTheEntryComeOut(String name) throws IOException {
    Map<String, Entry> parts = Entries.named(name);
    for (Map.Entry<String, Entry> part : parts.entrySet()) {
      int longest = parts.size() == 1 ? part.getValue().most() : LONGEST;
      assertThat(FuzzRun.run(part.getValue(), 1, INPUTS / parts.size(), MOST, longest).faults())
          .as(part.getKey())
          .isEmpty();
    }
  }
}
