package io.countersign.protocol.internal.link;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplayCacheTest {
  private static final Instant NOW = Fleet.NOW;
  private static final Instant EDGE = NOW.plus(TimeWindow.WIDTH);
  private static final Instant LATER = EDGE.plusSeconds(1);

  private final ReplayCache cache = new ReplayCache(4);

  private void admit(String owner, int nonce, Instant sent, Instant now) {
    cache.admit(owner, new byte[] {(byte) nonce}, sent, now);
  }

  @Test
  void remembersARequestForAsLongAsItsTimeIsAccepted() {
    admit("a", 1, EDGE, NOW);
    Instant last = EDGE.plus(TimeWindow.WIDTH);
    Fleet.assertRefused("link:replayed", () -> admit("a", 1, EDGE, last));
    Fleet.assertRefused("link:time", () -> admit("a", 1, EDGE, last.plusSeconds(1)));
  }

  @Test
  void aFullCacheRefusesInsteadOfForgetting() {
    List.of("a", "b", "c", "d").forEach(owner -> admit(owner, 1, NOW, NOW));
    Fleet.assertRefused(LinkException.BUSY, () -> admit("e", 1, NOW, NOW));
    Fleet.assertRefused("link:replayed", () -> admit("a", 1, NOW, NOW));
    admit("a", 2, LATER, LATER);
  }

  @Test
  void anonymousRequestsLeaveRoomForCertifiedTerminals() {
    admit(ReplayCache.ANONYMOUS, 1, NOW, NOW);
    Fleet.assertRefused(LinkException.BUSY, () -> admit(ReplayCache.ANONYMOUS, 2, NOW, NOW));
    admit("a", 1, NOW, NOW);
  }

  @Test
  void aClockThatGoesBackRevivesNoRequest() {
    admit("a", 1, NOW, NOW);
    admit("b", 1, LATER, LATER);
    Fleet.assertRefused("link:replayed", () -> admit("a", 1, NOW, NOW));
  }
}
