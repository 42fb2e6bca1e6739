package io.countersign.deploy.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConsoleCheckTest {
  @Test
  void aNodeNeedsItsConsoleOnceTheRecordListsAPersonThere() {
    TestRing made = TestRing.of(2, 3);
    Ring ring = made.freshRing();
    TestPeople people = new TestPeople(made);
    assertThat(ConsoleCheck.of("agents-1", Optional.empty(), ring)).isEmpty();

    people.take(
        ring,
        new TestDelegation(people, ring)
            .addServed(RingChange.of(ring), "uma", "agents-1", List.of("device-1")));

    assertThat(ConsoleCheck.of("agents-2", Optional.empty(), ring)).isEmpty();
    assertThat(ConsoleCheck.of("agents-1", Optional.empty(), ring).orElseThrow().toString())
        .contains("uma cannot sign in");
  }
}
