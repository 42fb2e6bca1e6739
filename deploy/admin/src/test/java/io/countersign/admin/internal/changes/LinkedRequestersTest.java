package io.countersign.admin.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.changes.policy.ApproverChanges;
import io.countersign.admin.internal.changes.policy.Changes;
import io.countersign.admin.internal.changes.policy.PolicyChanges;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LinkedRequestersTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String OPERATOR = TestRing.REQUESTER;
  private static final String LAPTOP = TestRing.VISITOR;

  private final TestPeople people = new TestPeople(MADE);
  private final Ring ring = MADE.freshRing();
  private final Instant now = Instant.ofEpochSecond(ring.record().issued());
  private final LinkedRequesters requesters = new LinkedRequesters(ring, OPERATOR, now);

  @BeforeEach
  void handOver() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy", "dee"));
    people.upgrade(ring, 6);
  }

  private void link(String requester, String person, String... keys) {
    var rights = new AccessPolicy.Requester(requester, person, List.of(keys));
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(rights)));
  }

  /** Applies the completed change, and returns its warnings. */
  private List<String> apply(RingChange change) {
    RingChange whole = requesters.endOfLeavers(change);
    List<String> warnings = requesters.warnings(whole.configuration(now));
    people.take(ring, whole);
    return warnings;
  }

  private List<String> keysOf(String requester) {
    return ring.policy().requester(requester).orElseThrow().keys();
  }

  @Test
  void thePersonsRecordRevokesTheirRequesterAndNoOther() {
    link(LAPTOP, "cy", TestRing.MAIN);
    link(OPERATOR, "ada", TestRing.MAIN, RingRecord.SWA);

    assertThat(apply(new ApproverChanges(ring).revoke(List.of("cy")).change())).isEmpty();

    assertThat(Changes.revoked(ring)).contains("cy", LAPTOP).doesNotContain(OPERATOR);
  }

  @Test
  void theLastRequesterThatCanProposeKeepsOnlyThatRight() {
    link(LAPTOP, "cy", TestRing.MAIN);
    link(OPERATOR, "cy", TestRing.MAIN, RingRecord.SWA);

    assertThat(apply(Changes.revoke(ring, "cy")))
        .singleElement()
        .asString()
        .contains(OPERATOR, "add-requester");

    assertThat(Changes.revoked(ring)).contains("cy", LAPTOP).doesNotContain(OPERATOR);
    assertThat(keysOf(OPERATOR)).containsExactly(RingRecord.SWA);
    assertThat(requesters.end(Changes.revoke(ring, "cy"), "cy"::equals).changesNothing()).isTrue();
  }

  @Test
  void aRevocationBelowAKeysQuorumGoesFirstAndItsRepetitionDoesTheRest() {
    link(LAPTOP, "", TestRing.MAIN);
    link(OPERATOR, "cy", TestRing.MAIN, RingRecord.SWA);
    people.take(ring, PolicyChanges.quorum(ring, TestRing.MAIN, 4, List.of()));

    assertThat(apply(Changes.revoke(ring, "cy")))
        .singleElement()
        .asString()
        .contains("member revoke cy");
    assertThat(Changes.revoked(ring)).contains("cy");

    people.take(ring, requesters.end(Changes.revoke(ring, "cy"), "cy"::equals));
    assertThat(keysOf(OPERATOR)).containsExactly(RingRecord.SWA);
  }

  @Test
  void aRequesterThatAnEarlierRecordLeftIsEndedOnlyWhenAskedFor() {
    link(LAPTOP, "cy", TestRing.MAIN);
    people.take(ring, Changes.revoke(ring, "cy"));

    assertThat(apply(Changes.revoke(ring, "dee"))).isEmpty();
    assertThat(ring.revokes(LAPTOP)).isFalse();

    people.take(ring, requesters.end(Changes.revoke(ring, "cy"), "cy"::equals));
    assertThat(ring.revokes(LAPTOP)).isTrue();
  }
}
