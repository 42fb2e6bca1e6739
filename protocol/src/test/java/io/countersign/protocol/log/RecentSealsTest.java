package io.countersign.protocol.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class RecentSealsTest {
  @Test
  void judgesTheSealsItStillHoldsAndNoOlderOnes() {
    RecentSeals seals = new RecentSeals();
    long last = 2L * (RecentSeals.CAPACITY + 1);
    for (long n = 2; n <= last; n += 2) {
      seals.add(head(n, n));
    }

    for (long n = 2; n <= last; n += 2) {
      assertThat(seals.lacks(head(n, n))).isFalse();
    }
    assertThat(seals.lacks(head(2, 1))).as("dropped, so not judged").isFalse();
    assertThat(seals.lacks(head(last - 2, 1))).as("another hash").isTrue();
    assertThat(seals.lacks(head(last - 1, last))).as("not a seal").isTrue();
    assertThat(seals.lacks(head(last + 2, last))).as("beyond the end").isTrue();
  }

  private static LogHead head(long n, long hash) {
    return new LogHead(n, HexFormat.of().toHexDigits(hash).repeat(4));
  }
}
