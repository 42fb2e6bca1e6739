package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.ClientException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests which entries of a batch their ranges finish. */
class RangesTest {
  private final List<Integer> callSizes = new ArrayList<>();

  private static String view(int slot, String state) {
    return
"""
{"id":"%d","state":"%s","missing":"","reason":"","canSucceed":true,"signature":""}
"""
        .formatted(slot, state);
  }

  /** Returns the slots below 70 that are left to be sent alone. Slot 0 is in no range. */
  private List<Integer> left(IntFunction<String> result) throws InterruptedException {
    Ranges ranges =
        new Ranges(
            Ranges.plan(70, slot -> slot == 0 ? 1_000_000 : 20_000),
            new Uploads(),
            slot -> Map.of("slot", slot),
            entries -> {
              callSizes.add(entries.size());
              return entries.stream()
                  .map(entry -> result.apply((Integer) entry.getOrDefault("slot", -1)))
                  .collect(Collectors.joining(",", "{\"entries\":[", "]}"))
                  .getBytes(StandardCharsets.UTF_8);
            });
    List<Integer> left = new ArrayList<>();
    for (int slot : IntStream.range(0, 70).toArray()) {
      ranges
          .ended(slot)
          .ifPresentOrElse(
              answer -> assertThat(answer.status().id()).isEqualTo(Integer.toString(slot)),
              () -> left.add(slot));
    }
    return left;
  }

  @Test
  void anOpenOrRejectedEntryIsLeft() throws Exception {
    assertThat(
            left(slot ->
                slot == 5 ? "{\"status\":422}" : view(slot, slot == 40 ? "signing" : "signed")))
        .containsExactly(0, 5, 40);
    assertThat(callSizes).containsExactly(32, 32, 5);
  }

  @Test
  void aCoordinatorWithoutTheRouteIsAskedOnce() throws Exception {
    assertThat(
            left(slot -> {
              throw new ClientException("method-not-allowed", 405, "use GET");
            }))
        .hasSize(70);
    assertThat(callSizes).containsExactly(32);
  }

  @Test
  void aLostCallLeavesOnlyItsOwnRange() throws Exception {
    assertThat(
            left(slot -> {
              if (slot == 1) {
                throw new ClientException("unreachable", 0, "no connection");
              }
              return view(slot, "signed");
            }))
        .isEqualTo(IntStream.rangeClosed(0, 32).boxed().toList());
  }

  @Test
  void longerEntriesMakeShorterRanges() {
    assertThat(Ranges.plan(32, slot -> 100_000)).map(List::size).containsExactly(7, 7, 7, 7, 4);
    assertThat(Ranges.plan(31, slot -> 0)).isEmpty();
  }
}
