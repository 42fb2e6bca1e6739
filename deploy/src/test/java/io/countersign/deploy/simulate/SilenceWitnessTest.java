package io.countersign.deploy.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The judge of I5 itself: two of three sources are needed, and sixteen seconds of silence erase.
 */
class SilenceWitnessTest {
  private static final String DEVICE = "amber";

  private final Timeline timeline = new Timeline(new Random(1));
  private final Trace trace = new Trace(timeline, null);
  private final SilenceWitness witness = new SilenceWitness(trace, timeline, KnownRing.get());

  private void beats(long millis, int... sources) {
    timeline.step(Duration.ofMillis(millis));
    for (int source : sources) {
      witness.beats(DEVICE, "pulse-" + source, timeline.now());
    }
  }

  private Optional<String> erasing(long millis) {
    timeline.step(Duration.ofMillis(millis));
    witness.destroys(DEVICE);
    witness.erased(DEVICE);
    return trace.broken();
  }

  @Test
  void beatsThatComeTooLateSaveNoDeviceHoweverMany() {
    beats(14_400, 2);
    beats(16_001, 1);
    beats(16_003, 3);

    assertThat(erasing(16_004)).isEmpty();
  }

  @Test
  void aSilenceThatEndedAWhileAgoErasesNobody() {
    beats(15_000, 1, 2);

    assertThat(erasing(16_500)).isPresent();
  }

  @Test
  void aBeatThatWasLostWithItsProcessSavesNoDevice() {
    beats(15_000, 1, 2);
    witness.begins(DEVICE);

    assertThat(erasing(16_500)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sourcesMayConfirmALongTimeOffUnlessTheDeviceHasArmed(boolean armed) {
    beats(2_000, 1, 2);
    witness.begins(DEVICE);
    beats(16_000, 2, 3);
    if (armed) {
      witness.arms(DEVICE);
    }
    beats(17_300, 1);

    assertThat(erasing(17_800).isPresent()).isEqualTo(armed);
  }

  @Test
  void aDeviceThatHearsItsSourcesAndNeverArmsMustNotErase() {
    beats(1_000, 1, 2);
    witness.begins(DEVICE);
    for (long millis = 6_000; millis <= 20_000; millis += 2_000) {
      beats(millis, 1, 2);
    }

    assertThat(erasing(20_500)).isPresent();
  }
}
