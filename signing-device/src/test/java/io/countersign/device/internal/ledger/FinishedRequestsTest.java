package io.countersign.device.internal.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FinishedRequestsTest {
  private static final int HOUR = 3_600;
  private static final long NOW = 1_800_000_000L / HOUR * HOUR;

  private static Octets id(int number) {
    return Octets.of(new byte[] {(byte) (number >> 16), (byte) (number >> 8), (byte) number})
        .sha256();
  }

  /** The hour follows from the id, as a request's validity does. */
  private static long notAfter(int number) {
    return NOW + number % 48L * (HOUR / 2);
  }

  @Test
  void knowsTheHighestNumberOfEachUntilItsHourIsOver() {
    long seed = 20261121;
    Random random = new Random(seed);
    Map<Integer, Integer> expected = new HashMap<>();
    FinishedRequests finished = FinishedRequests.NONE;
    for (int i = 0; i < 20_000; i++) {
      int request = random.nextInt(15_000);
      int highest = 1 + random.nextInt(FinishedRequests.HIGHEST);
      finished = finished.with(id(request), notAfter(request), highest);
      expected.merge(request, highest, Math::max);
    }
    FinishedRequests all = finished;
    assertThat(all.size()).as("seed %d", seed).isBetween(expected.size(), 20_000);
    assertThat(expected)
        .allSatisfy((id, highest) -> assertThat(all.highest(id(id))).isEqualTo(highest));
    assertThat(all.highest(id(15_000))).isZero();

    long later = NOW + 5 * HOUR;
    FinishedRequests kept = all.keep(later);

    assertThat(all.keep(NOW)).isSameAs(all);
    assertThat(expected)
        .allSatisfy((id, highest) ->
            assertThat(kept.highest(id(id))).isEqualTo(notAfter(id) < later ? 0 : highest));
  }

  /** A day of a busy ring: an addition must not copy what is there. */
  @Test
  void takesHundredsOfThousands() {
    FinishedRequests finished = FinishedRequests.NONE;
    for (int i = 0; i < 300_000; i++) {
      finished = finished.with(id(i), NOW, 1);
    }

    assertThat(finished.size()).isEqualTo(300_000);
    assertThat(finished.highest(id(0))).isEqualTo(1);
    assertThat(finished.highest(id(299_999))).isEqualTo(1);
  }
}
