package io.countersign.device;

import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.device.internal.check.RecordVote;
import io.countersign.device.internal.check.ShareInventory;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecordVoteIT {
  private static final TestRing MADE = TestRing.shared(2, 4);
  private static final List<String> DEVICES =
      List.of("device-1", "device-2", "device-3", "device-4");

  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);
  private Optional<Keepers> lock = Optional.empty();

  RecordVoteIT() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
  }

  @Test
  void twoSeparateGroupsOfDevicesCannotSignAutomaticRecords() {
    SignedRequest request = new TestResharing(MADE).request(ring, new byte[1], Instant.now());

    assertThat(DEVICES)
        .map(device -> refusal(device, request, Octets.EMPTY, false))
        .containsExactly("", "", "", "record:signer");
    people.take(ring, RingChange.of(ring).revoke("device-2"));
    assertThat(AutomaticRecord.signers(ring)).containsExactly("device-1", "device-3", "device-4");
  }

  @Test
  void aSecondCardIsNotReplacedBeforeTheLockHasFollowedTheFirst() {
    lockMain();
    RingChange first = people.add(RingChange.of(ring), "ada", DEVICES);
    assertThat(refusal(first, false)).isEmpty();
    people.take(ring, first);

    RingChange second = people.add(RingChange.of(ring), "bo", DEVICES);
    assertThat(refusal(second, false)).isEqualTo("record:lock");
    assertThat(refusal(second, true)).as("another device may be bound to it").isEmpty();
    assertThat(refusal(RingChange.of(ring).revoke("bo"), false)).isEmpty();
    lock = Optional.of(Keepers.of(ring, MAIN, "device-1"));
    assertThat(refusal(second, false)).isEmpty();
  }

  @Test
  void aDeviceWhoseLockIsLostLeavesChangesOfCardsToTheOthers() {
    lockMain();
    people.take(ring, people.add(RingChange.of(ring), "ada", DEVICES));
    people.take(ring, people.add(RingChange.of(ring), "bo", DEVICES));

    assertThat(refusal(people.add(RingChange.of(ring), "cy", DEVICES), false))
        .isEqualTo("record:lock");
    assertThat(refusal(RingChange.of(ring).revoke("cy"), false)).isEmpty();
    assertThat(refusal(people.add(RingChange.of(ring), "dee", DEVICES), false)).isEmpty();
  }

  private void lockMain() {
    Custody.Storage locked = new Custody.Storage(MAIN, Custody.Storage.REQUEST, 0);
    people.take(ring, RingChange.of(ring).custody(custody -> custody.with(locked)));
    lock = Optional.of(Keepers.of(ring, MAIN, "device-1"));
  }

  @Test
  void noConsentIsSignedOrLeftOutUnderTheRulesOfVersion3() {
    AccessPolicy.Key owned = new AccessPolicy.Key(MAIN, Map.of(), false, false, false, true);
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(owned)));
    Configuration next =
        people.add(RingChange.of(ring), "dee", DEVICES).configuration(Instant.now());
    OwnerConsent consent = OwnerConsent.needed(ring, next).get(0);
    Octets granted = TestPurposes.sign(MADE.dealing(MAIN), consent.algorithm(), consent.unsigned());
    Software build =
        Software.of(new Software.Build("ab".repeat(32), "1", "cd".repeat(32), 1), List.of());

    assertThat(
            refusal(
                RecordDraft.of(ring, next, Map.of(MAIN, granted), 1, Wire.MAX_CONTENT).unsigned(),
                false))
        .isEqualTo("record:consent");
    assertThat(refusal(RingChange.of(ring).policy(policy -> policy.with(build)), false))
        .isEqualTo("record:consent");
  }

  private String refusal(RingChange change, boolean repeated) {
    return refusal(TestPeople.draft(ring, change), repeated);
  }

  private String refusal(Jws.Unsigned record, boolean repeated) {
    SignedRequest request = MADE.adminRequest(record.octets(), Instant.now());
    return refusal("device-1", request, Octets.of(record.octets()), repeated);
  }

  private String refusal(String device, SignedRequest request, Octets record, boolean repeated) {
    ShareInventory holdings =
        new ShareInventory() {
          @Override
          public boolean isUsable(KeyId keyId) {
            return true;
          }

          @Override
          public Optional<Keepers> lock(String key) {
            return lock.filter(one -> key.equals(MAIN));
          }
        };
    try {
      new RecordVote(ring, device, holdings).check(request.request(), record, repeated);
      return "";
    } catch (RefusalException refused) {
      return refused.refusal().check();
    }
  }
}
