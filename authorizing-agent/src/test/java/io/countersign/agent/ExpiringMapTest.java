package io.countersign.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ExpiringMapTest {
  @Test
  void keepsWhatAFullScanKeepsWhileTheClockJumps() {
    Random random = new Random(1);
    ExpiringMap<Integer, Long> map = new ExpiringMap<>(Long::longValue);
    Map<Integer, Long> scanned = new LinkedHashMap<>();
    for (int i = 0; i < 2_000; i++) {
      int key = random.nextInt(20);
      long expires = random.nextInt(30);
      long now = random.nextInt(10);
      map.put(key, expires);
      map.trim(8, now);

      scanned.put(key, expires);
      if (scanned.size() > 8) {
        scanned.values().removeIf(second -> second < now);
      }
      if (scanned.size() > 8) {
        scanned.remove(scanned.keySet().iterator().next());
      }
      assertThat(map.asMap()).containsExactlyEntriesOf(scanned);
    }
  }

  @Test
  void visitsAValueOnlyToAddAndRemoveIt() {
    AtomicInteger visits = new AtomicInteger();
    ExpiringMap<Long, Long> map =
        new ExpiringMap<>(expires -> {
          visits.incrementAndGet();
          return expires;
        });
    for (long now = 0; now < 3_000; now++) {
      map.put(now, now + 86_400);
      map.trim(1_000, now);
    }
    assertThat(map.asMap()).hasSize(1_000);
    assertThat(visits).hasValueLessThanOrEqualTo(3_000 + 2_000);
  }
}
