package io.countersign.coordinator.internal.pause;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OpenRequestListTest {
  @Test
  void listsGrantsForCrlsAndCountsThoseThatDoNotFit() {
    TestRing made = TestRing.shared(2, 3, 2, 2);
    TestMandates make = new TestMandates(made, Instant.ofEpochSecond(1_700_000_000));
    OpenRequestList list = new OpenRequestList();
    for (int count = 1; count <= 103; count++) {
      Mandate grant = make.of(Grant.PURPOSE, make.terms(TestRing.REQUESTER, "crl", 60, count));
      list.put(made.ring(), grant.parent(), Optional.of(grant.content()), true);
    }

    assertThat(list.heldBy(pauseOf("main"))).hasSize(103);
    assertThat(list.heldBy(pauseOf("other"))).isEmpty();
    assertThat(list.signedOf(List.of(pauseOf("other"), pauseOf("main"))).unlisted()).isEqualTo(3);
  }

  private static Pause pauseOf(String key) {
    return new Pause(1, "0".repeat(64), "ada", true, Pause.KEY, key, "", 1, "0".repeat(32));
  }
}
