package io.countersign.protocol.evidence.internal.form;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OverlayTest {
  private static final int KEYS = 100;

  @Test
  void everyVersionOfABranchingHistoryIsLikeACopy() {
    Random random = new Random(1);
    List<Map<Integer, Integer>> overlays = new ArrayList<>(List.of(Map.of()));
    List<Map<Integer, Integer>> copies = new ArrayList<>(overlays);
    for (int step = 0; step < 300; step++) {
      int from = Math.max(0, step - random.nextInt(3));
      Map<Integer, Integer> changes = new LinkedHashMap<>();
      random.ints(random.nextInt(4), 0, KEYS).forEach(key -> changes.put(key, random.nextInt()));
      overlays.add(Overlay.of(overlays.get(from), changes));
      copies.add(new LinkedHashMap<>(copies.get(from)));
      copies.get(step + 1).putAll(changes);
    }

    assertThat(overlays).hasAtLeastOneElementOfType(Overlay.class);
    for (int at = 0; at < copies.size(); at++) {
      Map<Integer, Integer> overlay = overlays.get(at);
      Map<Integer, Integer> copy = copies.get(at);
      assertThat(List.copyOf(overlay.entrySet())).isEqualTo(List.copyOf(copy.entrySet()));
      for (int key = 0; key < KEYS; key++) {
        assertThat(overlay.get(key)).isEqualTo(copy.get(key));
        assertThat(overlay.containsKey(key)).isEqualTo(copy.containsKey(key));
      }
    }
  }
}
