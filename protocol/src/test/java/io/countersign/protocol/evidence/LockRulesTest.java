package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.TestRing.VISITOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Custody.Holder;
import io.countersign.protocol.evidence.Custody.Storage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that changes and orders leave each device able to share a locked key's unlock key. */
class LockRulesTest extends PeopleRingFixture {
  private static final List<String> HERE = List.of("device-1");
  private static final List<String> TEAM = List.of("ada", "bo", "cy");
  private static final List<String> NINE =
      List.of("dee", "eve", "fay", "gus", "hal", "ivy", "jon", "kim", "lee");
  private static final String TOO_MANY =
      "key main cannot be locked: device-1 has 13 approvers for it, at most 12";

  @BeforeEach
  void startWithPeople() {
    handOver();
  }

  @Test
  void aDeviceHasAtMostTwelveApproversForALockedKey() {
    take(lock(addNine(BOTH)));

    refused(TOO_MANY, people.add(change(), "max", HERE));
  }

  @Test
  void anOrderMustKeepTheKeyLockableWhicheverComesFirst() {
    take(person(addNine(List.of(SWA)), "max", "", HERE, List.of(SWA)));
    List<String> thirteen = Stream.of(TEAM, NINE, List.of("max")).flatMap(List::stream).toList();
    List<Holder> holders =
        List.of(new Holder("device-1", 2, thirteen), new Holder("device-2", 2, TEAM));

    take(change().reshare(MAIN, 2, holders));
    refused(TOO_MANY, lock(change()));

    take(lock(change().cancelReshare(MAIN)));
    refused(TOO_MANY, change().reshare(MAIN, 2, holders));
  }

  @Test
  void anObstacleThatARevocationLeftBlocksNoOtherChange() {
    take(lock(change().put(rights("cy", "device-1", List.of(SWA)))));
    take(change().revoke("ada"));

    take(unrelatedChange());

    assertThat(ring.policy().requester(VISITOR)).isPresent();
  }

  @Test
  void anOrderThatARevocationWeakenedBlocksNoOtherChange() {
    List<Holder> holders =
        DEVICES.stream().map(device -> new Holder(device, 2, List.of("ada", "bo"))).toList();
    take(lock(change()).reshare(MAIN, 2, holders));
    take(change().revoke("ada"));

    take(unrelatedChange());

    assertThat(ring.policy().custody().reshare(MAIN)).isPresent();
  }

  private RingChange addNine(List<String> keys) {
    RingChange change = change();
    NINE.forEach(name -> person(change, name, "", HERE, keys));
    return change;
  }

  private RingChange unrelatedChange() {
    return policy(p -> p.with(new AccessPolicy.Requester(VISITOR, "", List.of(SWA))));
  }

  private static RingChange lock(RingChange change) {
    return change.custody(custody -> custody.withUnlock(MAIN, Storage.ARMING));
  }
}
