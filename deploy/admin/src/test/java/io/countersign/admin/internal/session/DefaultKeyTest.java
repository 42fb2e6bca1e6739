package io.countersign.admin.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DefaultKeyTest {
  private static final TestRing MADE = TestRing.shared(2, 3);

  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);

  private void limit(String key, FormatGroup group) {
    AccessPolicy.Limits limits =
        new AccessPolicy.Limits(
            key,
            List.of(),
            List.of(),
            Map.of(Bound.FORMAT.label(), Bound.FORMAT.parse(group.label())));
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(limits)));
  }

  @Test
  void aFormatFindsItsKeyUnlessMainTakesIt() {
    List<String> agents =
        ring.record().agents().stream().map(RingRecord.AgentEntry::name).distinct().toList();
    people.take(
        ring,
        FurtherKey.of(ring, "packages", Purposes.DOCUMENT)
            .addedTo(MADE, ring, agents, MADE.identity(TestRing.REQUESTER)));
    people.upgrade(ring, 6);
    limit("packages", FormatGroup.OPENPGP);
    assertThat(SigningSession.defaultKey(ring, FormatGroup.OPENPGP)).isEmpty();

    limit(TestRing.MAIN, FormatGroup.RAW);
    assertThat(SigningSession.defaultKey(ring, FormatGroup.OPENPGP)).contains("packages");
    assertThat(SigningSession.defaultKey(ring, FormatGroup.CMS)).isEmpty();

    people.take(ring, RingChange.of(ring).deleteKey("packages"));
    assertThat(SigningSession.defaultKey(ring, FormatGroup.OPENPGP)).isEmpty();
  }
}
