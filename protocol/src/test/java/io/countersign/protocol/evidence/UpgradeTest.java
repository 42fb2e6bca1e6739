package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.internal.record.ProposedRecord;
import io.countersign.protocol.internal.record.RecordName;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UpgradeTest extends PeopleRingFixture {
  @Test
  void onlyTheMoveToVersion5MayChangeNothingElse() {
    assertThatThrownBy(() -> ring.next(signed(ring.configuration(), Map.of())))
        .hasMessageContaining("it changes nothing");

    people.upgrade(ring);

    assertThat(ring.formatVersion()).isEqualTo(5);
    assertThatThrownBy(() -> people.upgrade(ring)).hasMessageContaining("it changes nothing");
  }

  @Test
  void noOtherChangeCarriesAnUpgrade() {
    propose(ring.configuration());

    Configuration more = change().refresh(TestRing.MAIN).configuration(now);
    assertThatThrownBy(() -> propose(more)).hasMessageContaining("does nothing else");
  }

  private void propose(Configuration next) {
    Octets document = Octets.of(RecordDraft.of(ring, next, 5, 1 << 20).unsigned().octets());
    SigningRequest request =
        new SigningRequest(
            SigningRequest.VERSION,
            RingRecord.SWA,
            Purposes.ADMIN,
            AdminDocument.ALGORITHM.label(),
            SigningRequest.MODE_ANY,
            document.sha256().hex(),
            document.length(),
            RecordName.ordinary(ring),
            SigningRequest.FORM_CONTENT,
            TestRing.REQUESTER,
            now.getEpochSecond(),
            now.getEpochSecond() + 60,
            "ab".repeat(16));
    ProposedRecord.check(request, document, ring, now, /* asIssued= */ false);
  }

  @Test
  void onlySharingsCommittedAfterTheUpgradeUseOffsets() {
    handOver();
    TestResharing resharing = new TestResharing(MADE);
    PublicRecord earlier = refreshed(resharing);
    people.upgrade(ring);
    assertThat(KeyEpochs.usesOffsets(ring, earlier)).isFalse();
    assertThat(RingState.encode(ring)).asString().doesNotContain("offsetsFrom");

    PublicRecord later = refreshed(resharing);

    for (Ring reader : List.of(ring, RingState.decodeTrusted(RingState.encode(ring)))) {
      assertThat(KeyEpochs.usesOffsets(reader, earlier)).isFalse();
      assertThat(KeyEpochs.usesOffsets(reader, later)).isTrue();
    }
  }

  private PublicRecord refreshed(TestResharing resharing) {
    take(change().refresh(TestRing.MAIN));
    resharing.commit(ring, TestRing.MAIN);
    return ring.key(TestRing.MAIN).orElseThrow().sharing(SigningMode.PARALLEL).orElseThrow();
  }

  @Test
  void anUpgradedRingRefreshesWithContinuityKeys() {
    handOver();
    people.upgrade(ring);
    take(change().refresh(TestRing.MAIN));
    new TestResharing(MADE).commit(ring, TestRing.MAIN);

    assertThat(KeyEpochs.continuityKey(ring, TestRing.MAIN, "device-1")).isPresent();
  }
}
