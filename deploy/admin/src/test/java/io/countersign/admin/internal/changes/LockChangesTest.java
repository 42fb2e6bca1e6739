package io.countersign.admin.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.approving.unlock.UnlockRequests;
import io.countersign.admin.internal.changes.device.LocalOrderSummary;
import io.countersign.admin.internal.changes.policy.PolicyChanges;
import io.countersign.assessment.internal.facts.OpenShares;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.internal.survival.Survival;
import io.countersign.coordinator.internal.survival.SurvivalEvidence;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.LockState;
import io.countersign.sheets.internal.changes.Costs;
import io.countersign.sheets.internal.changes.Loss;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LockChangesTest {
  private static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");

  private final TestRing made = TestRing.shared(2, 3);
  private final Ring ring = made.freshRing();
  private final TestPeople people = new TestPeople(made);

  @Test
  void aSecondPersonCannotLeaveUntilTheLocksHaveFollowedTheFirstChange() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    Custody.Storage locked = new Custody.Storage(TestRing.MAIN, Custody.Storage.REQUEST, 0);
    people.take(ring, RingChange.of(ring).custody(custody -> custody.with(locked)));
    people.take(ring, people.add(RingChange.of(ring).revoke("cy"), "dee", DEVICES));
    Configuration before = ring.configuration();
    Configuration after =
        people.add(RingChange.of(ring).revoke("bo"), "eve", DEVICES).configuration(Instant.now());

    assertThatThrownBy(() -> losses(after, locks("ada", "bo", "cy")))
        .hasMessageContaining("would lose key main");
    assertThat(losses(after, locks("ada", "bo", "dee"))).noneMatch(Loss::isGrave);
    assertThat(LockChanges.reminders(before, after, List.of()))
        .singleElement()
        .asString()
        .contains("countersign key unlock main");
    assertThat(LockChanges.reminders(before, before, List.of())).isEmpty();
  }

  @Test
  void aLockThatIsNotReportedMayBeStale() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    Custody.Storage locked = new Custody.Storage(TestRing.MAIN, Custody.Storage.REQUEST, 0);
    people.take(ring, RingChange.of(ring).custody(custody -> custody.with(locked)));
    Configuration after =
        people.add(RingChange.of(ring), "bo", DEVICES).configuration(Instant.now());
    List<LocksView.Share> all = locks("ada", "bo", "cy").shares();

    assertThat(losses(after, new LocksView(all.subList(0, 2))))
        .extracting(Loss::kind)
        .containsExactly(Loss.Kind.UNPROVEN);
    assertThat(losses(after, new LocksView(all.subList(0, 1))).get(0).text())
        .contains("perhaps lose key main", "device-2, device-3");
  }

  @Test
  void aRevocationWarnsIfTheKeyThenDependsOnDevicesThatDoNotReport() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    lockMain();
    Configuration after = RingChange.of(ring).revoke("bo").configuration(Instant.now());

    assertThat(losses(after, new LocksView(List.of())))
        .extracting(Loss::phrase)
        .startsWith("perhaps lose key main for good");
  }

  @Test
  void onlyARequesterThatRevokesItselfIsWarned() {
    Configuration after =
        RingChange.of(ring).revoke(TestRing.REQUESTER).configuration(Instant.now());

    assertThat(LossCheck.ofProposer(ring, after, TestRing.REQUESTER).orElseThrow().text())
        .contains("never be changed again");
    assertThat(LossCheck.ofProposer(ring, after, TestRing.VISITOR)).isEmpty();
  }

  @Test
  void aRefreshOfARingOfMachinesCostsNothing() {
    Configuration after = RingChange.of(ring).refresh("main").configuration(Instant.now());

    assertThat(Survival.affected(ring, after)).isEmpty();
    assertThat(
            ChangeSummary.lines(
                LossCheck.of(ring, after, SurvivalEvidence.NONE, Set.of()),
                ring.configuration(),
                after,
                LocalOrderSummary::folded))
        .first()
        .asString()
        .startsWith("Record 1 ");
  }

  private List<Loss> losses(Configuration after, LocksView locks, String... losing) {
    Map<String, SurvivalEvidence.Report> up = new HashMap<>();
    DEVICES.forEach(name ->
        up.put(name, new SurvivalEvidence.Report(List.of("main/add", "swa/add"), List.of())));
    return LossCheck.of(
        ring,
        after,
        new SurvivalEvidence(up, locks, Set.of(), SurvivalEvidence.NONE.cards()),
        Set.of(losing));
  }

  private void lockMain() {
    Custody.Storage locked = new Custody.Storage(TestRing.MAIN, Custody.Storage.REQUEST, 0);
    people.take(ring, RingChange.of(ring).custody(custody -> custody.with(locked)));
  }

  @Test
  void aRevocationThatLosesAKeyMustNameIt() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    people.take(ring, PolicyChanges.quorum(ring, TestRing.MAIN, 3, List.of()));
    lockMain();
    Configuration before = ring.configuration();
    Configuration after = RingChange.of(ring).revoke("bo").configuration(Instant.now());
    LocksView locks = new LocksView(List.of());

    List<Loss> losses = losses(after, locks, "main");
    assertThatThrownBy(() -> losses(after, locks, "other"))
        .hasMessageContainingAll("lose key main for good", "member add", "--lose-key main");
    assertThat(losses).extracting(Loss::phrase).startsWith("lose key main for good");
    assertThat(Costs.of(ring, after)).startsWith(losses.get(0));
    assertThat(LockChanges.reminders(before, after, losses)).isEmpty();
  }

  @Test
  void aRevocationThatStrandsOneLockSaysSo() {
    RingChange handOver = people.handOver(ring, "ada", "bo");
    people.take(ring, people.add(handOver, "cy", DEVICES.subList(0, 2)));
    lockMain();
    Configuration after = RingChange.of(ring).revoke("bo").configuration(Instant.now());

    assertThat(Costs.of(ring, after))
        .extracting(Loss::phrase)
        .startsWith("lose the share of key main at device-3");
  }

  @Test
  void deletingALockedKeyStrandsNothing() {
    people.take(ring, people.handOver(ring, "ada", "bo"));
    lockMain();
    Configuration after = RingChange.of(ring).deleteKey(TestRing.MAIN).configuration(Instant.now());

    assertThat(Costs.of(ring, after)).extracting(Loss::kind).containsExactly(Loss.Kind.DELETION);
  }

  @Test
  void aRequestIsNeededOnlyForLocksThatDoNotFollowByThemselves() throws InterruptedException {
    int[] polls = {0};
    LocksView locks =
        LockRenewal.settled(
            List.of("swa", "main"),
            () ->
                new LocksView(List.of(share("swa", ++polls[0] < 12), share("main", polls[0] > 2))));

    assertThat(UnlockRequests.isStale(locks, "swa")).isFalse();
    assertThat(UnlockRequests.isStale(locks, "main")).isTrue();
    LocksView stuck = new LocksView(List.of(share("swa", true)));
    assertThat(UnlockRequests.isStale(LockRenewal.settled(List.of("swa"), () -> stuck), "swa"))
        .isTrue();
  }

  @Test
  void noRequestNamesALostLock() {
    LocksView.Share lost =
        new LocksView.Share("main", "device-2", LockState.LOCKED, 2, List.of("ada"), "lost");

    assertThat(UnlockRequests.isStale(new LocksView(List.of(lost)), "main")).isFalse();
    assertThat(
            OpenShares.toUnlock(
                new LocksView(List.of(lost, share("main", true))), List.of(), "main"))
        .containsExactly("device-1");
  }

  private static LocksView.Share share(String key, boolean stale) {
    return new LocksView.Share(
        key, "device-1", LockState.LOCKED, 2, List.of("ada", "bo"), stale ? "earlier cards" : "");
  }

  private static LocksView locks(String... cards) {
    return new LocksView(
        DEVICES.stream()
            .map(device ->
                new LocksView.Share(TestRing.MAIN, device, LockState.LOCKED, 2, List.of(cards), ""))
            .toList());
  }
}
