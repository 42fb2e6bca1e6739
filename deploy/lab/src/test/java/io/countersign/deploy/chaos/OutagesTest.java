package io.countersign.deploy.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.chaos.Outages.Outage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OutagesTest {
  /** An allowance for the recovery, and for a change that the next outage must wait for. */
  private static final Duration WAITING = Duration.ofMinutes(3);

  private static List<Outage> drawn(List<String> kinds, int minutes) {
    Outages outages = new Outages(kinds);
    Random random = new Random(1);
    List<Outage> drawn = new ArrayList<>();
    Duration left = Duration.ofMinutes(minutes).minus(outages.gap());
    while (outages.fitInto(left)) {
      Outage next = outages.next(left, random).orElseThrow();
      drawn.add(next);
      left = left.minus(next.lasts()).minus(WAITING).minus(outages.gap());
    }
    return drawn;
  }

  @Test
  void anHourHasEveryOutage() {
    List<Outage> drawn = drawn(Settings.KINDS, 60);

    assertThat(drawn.stream().map(Outage::target).distinct()).hasSize(6);
    assertThat(drawn).allMatch(outage -> outage.lasts().toSeconds() >= 150);
  }

  @Test
  void aShortDrillHasNone() {
    assertThat(drawn(Settings.KINDS, 4)).isEmpty();
    assertThat(drawn(Settings.KINDS, 5)).hasSize(1);
  }

  @Test
  void drawsOnlyTheWantedKinds() {
    assertThat(drawn(List.of("kill"), 60)).isEmpty();
    assertThat(drawn(List.of("kill", "pause"), 60))
        .extracting(outage -> outage.target().kind())
        .containsOnly("pause");
  }
}
