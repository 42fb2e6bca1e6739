package io.countersign.admin.internal.changes.member;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.testing.TestRing;
import org.junit.jupiter.api.Test;

class NodeMoveTest {
  private final Ring ring = TestRing.shared(2, 3).freshRing();

  private void move(String node, String host) {
    NodeMove.requireKnownHost(ring, node, host, "paris.example"::equals);
  }

  @Test
  void theOnlyCoordinatorDoesNotMoveToAMistypedName() {
    assertThatThrownBy(() -> move(TestRing.COORDINATOR, "pairs.example"))
        .hasMessageContainingAll("pairs.example does not resolve", "--force");
    move(TestRing.COORDINATOR, "paris.example");
    move("device-1", "pairs.example");
  }
}
