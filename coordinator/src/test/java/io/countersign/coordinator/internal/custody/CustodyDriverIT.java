package io.countersign.coordinator.internal.custody;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.facts.BoundDevices;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.FakeHolder.Fault;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.node.Handlers;
import io.countersign.protocol.internal.record.ProposedRecord;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the driver on a 2-of-4 ring, whose commits need three acknowledgements. */
class CustodyDriverIT {
  private static final List<String> ALL = List.of("device-1", "device-2", "device-3", "device-4");
  private static final TestRing MADE = TestRing.shared(2, 4, 2, 2);

  private final CustodyBench bench = new CustodyBench(MADE);

  private RingChange change() {
    return RingChange.of(bench.ring);
  }

  private void refresh() {
    bench.take(change().refresh(MAIN));
  }

  @Test
  void renewedProposalsDelayAScheduledRefreshForAWeekInAll() {
    bench.take(change().custody(c -> c.with(new Custody.Storage(MAIN, Custody.Storage.FILE, 900))));
    RequestState first = propose();
    bench.tick(Duration.ofDays(6));
    RequestState second = propose();
    bench.restart(second, bench.expire(first));
    bench.tick(Duration.ofDays(1));
    assertThat(bench.submitted).isEmpty();

    bench.tick(Duration.ofHours(1));
    assertThat(bench.submitted).hasSize(1);
  }

  @Test
  void aProposalDelaysTheSuccessorOfARefusedCommitForAWeek() {
    refresh();
    bench.refuse(bench.accept(), "share:lost");
    propose();
    bench.tick(Duration.ofDays(6));
    assertThat(bench.submitted).hasSize(1);

    bench.tick(Duration.ofDays(2));
    assertThat(bench.submitted).hasSize(2);
  }

  @Test
  void aRestoreThatBlocksAllRecordsIsNamedWithTheWayOut() {
    refresh();
    bench.accept();
    bench.holders.get("device-1").promised = bench.lastSubmitted().content();
    bench.restored.add("device-2");
    bench.down.addAll(List.of("device-3", "device-4"));
    bench.tick(Duration.ZERO);
    assertThat(bench.order().blocked()).isTrue();
    assertThat(BoundDevices.in(bench.order().waitingFor())).containsExactly("device-1");
    assertThat(bench.order().text())
        .contains("restore of device-2", "Start or restore device-3, device-4", "stop device-1,");

    for (String returned : List.of("device-3", "device-4")) {
      bench.down.remove(returned);
      assertThat(BoundDevices.in(bench.order().waitingFor())).isEmpty();
      bench.down.add(returned);
    }

    bench.restart();
    assertThat(BoundDevices.in(bench.order().waitingFor())).containsExactly("device-1");

    bench.restored.add("device-1");
    bench.holders.get("device-1").promised = Octets.EMPTY;
    bench.tick(Duration.ZERO);
    assertThat(BoundDevices.in(bench.order().waitingFor())).isEmpty();
  }

  private RequestState propose() {
    byte[] other = TestPeople.draft(bench.ring, change().revoke(TestRing.VISITOR)).octets();
    return bench.accept(MADE.adminRequest(other, Instant.now()), Octets.of(other));
  }

  @Test
  void aNewCoordinatorLearnsOfARecordThatDevicesAreBoundTo() {
    bench.holders.get("device-2").bound = Octets.of(new byte[] {'a'});
    bench.holders.get("device-3").bound = Octets.of(new byte[] {'b'});
    bench.holders.get("device-4").bound = Octets.of(new byte[] {'b'});
    bench.restart();

    assertThat(bench.progress().applied()).hasSize(4).allMatch(one -> one.isValid(bench.ring));
    assertThat(bench.progress().promised())
        .containsExactly(
            new RecordProgress.Promise("b", List.of("device-3", "device-4")),
            new RecordProgress.Promise("a", List.of("device-2")));
  }

  @Test
  void aCopyThatNoRecordListsReportsOnlyWhatItIsBoundTo() {
    bench.holders.get("device-2").bound = Octets.of(new byte[] {'a'});
    bench.holders.get("device-2").listed = false;
    bench.restart();

    assertThat(bench.progress().applied()).hasSize(3).allMatch(one -> one.isValid(bench.ring));
    assertThat(bench.progress().promised())
        .containsExactly(new RecordProgress.Promise("a", List.of("device-2")));
  }

  @Test
  void aRefreshNeedsNoWaitingAndEndsWithReceipts() {
    refresh();
    assertThat(bench.order().phase()).isEqualTo(CustodyView.COMMITTING);
    assertThat(bench.order().acknowledged()).isEqualTo(ALL);

    bench.down.add("device-4");
    bench.sign();
    assertThat(bench.view().orders()).isEmpty();
    assertThat(bench.main().epoch()).isEqualTo(1);
    assertThat(bench.main().undestroyed()).containsExactly("device-4");

    bench.down.clear();
    bench.tick(Duration.ofMinutes(1));
    assertThat(bench.main().destroyed()).isEqualTo(ALL);
    assertThat(bench.logged("destruction-receipt", "device")).isEqualTo(ALL);
  }

  @Test
  void anUnexpectedFailureOfADraftIsReportedAndDoesNotStopLaterCommits() {
    bench.identityFails = true;
    refresh();
    assertThat(bench.submitted).isEmpty();
    assertThat(bench.logged("automatic-record-refused", "reason"))
        .contains("the key is unavailable");

    bench.identityFails = false;
    bench.tick(Duration.ofHours(1));
    bench.sign();
    assertThat(bench.main().epoch()).isPositive();
  }

  @Test
  void noRunIsUsedUpWhileDevicesAreDownOrLocked() {
    bench.down.addAll(List.of("device-3", "device-4"));
    refresh();
    bench.tick(Duration.ofHours(1));
    assertThat(bench.order().runs()).isZero();
    assertThat(bench.order().blocked()).isTrue();
    assertThat(bench.order().text())
        .isEqualTo("waiting: waits for device-3 (down: start it), device-4 (down: start it)");

    ALL.subList(0, 3).forEach(name -> bench.holders.get(name).fault = Fault.LOCKED);
    bench.down.clear();
    bench.tick(Duration.ZERO);
    bench.tick(Duration.ofHours(1));
    assertThat(bench.order().blocked()).isTrue();
    assertThat(bench.order().text())
        .contains("device-1 (locked: run 'countersign key unlock main')");

    bench.holders.get("device-3").fault = Fault.NONE;
    bench.tick(Duration.ofMinutes(1));
    assertThat(bench.order().runs()).isEqualTo(1);
    assertThat(bench.logged("reshare-planned", "sources"))
        .containsExactly(List.of("device-3", "device-4"));
  }

  @ParameterizedTest
  @CsvSource({"WRONG_DEALING, reshare:(sum|range)", "WRONG_SUB_SHARE, reshare:share"})
  void aWrongSourceIsNamedAndLeftOut(Fault fault, String check) {
    bench.holders.get("device-1").fault = fault;
    refresh();

    assertThat(bench.order().culprits())
        .singleElement()
        .matches(c -> c.device().equals("device-1") && c.check().matches(check));
    assertThat(bench.logged("reshare-culprit", "device")).containsExactly("device-1");
    assertThat(bench.logged("reshare-planned", "sources"))
        .containsExactly(ALL.subList(0, 2), ALL.subList(1, 3));
    assertThat(bench.logged("reshare-acknowledged", "epoch")).containsExactly(2L);
  }

  @Test
  void aFalseComplaintCostsOnlyTheComplainerItsShare() {
    bench.holders.get("device-4").fault = Fault.FALSE_COMPLAINT;
    refresh();

    assertThat(bench.logged("reshare-culprit", "device")).containsExactly("device-4");
    assertThat(bench.order().runs()).isEqualTo(1);
    assertThat(bench.order().acknowledged()).isEqualTo(ALL.subList(0, 3));
  }

  @Test
  void lostMessagesAreResentAndASilentSourceIsReplacedWithoutBlame() {
    bench.lost = (to, m) -> m instanceof ReshareMessage.Deal && to.equals("device-1");
    refresh();
    assertThat(bench.order().text()).isEqualTo("dealing: waits for device-1");

    bench.lost = bench.lost.or((to, m) -> m instanceof ReshareMessage.Deliver);
    bench.tick(Distribution.DEADLINE);
    assertThat(bench.order().phase()).isEqualTo(CustodyView.DELIVERING);

    bench.lost = (to, m) -> false;
    bench.tick(Duration.ofSeconds(2));
    assertThat(bench.order().acknowledged()).isEqualTo(ALL);
    assertThat(bench.order().runs()).isEqualTo(2);
    assertThat(bench.order().culprits()).isEmpty();
  }

  @Test
  void aDeviceThatWasAwayCatchesUpButNotWhileARecordIsRequested() {
    bench.down.add("device-4");
    refresh();
    assertThat(bench.submitted).isEmpty();
    bench.tick(Invitation.TIMEOUT);
    // The fixture keeps the new shares, so that the fakes can deal again.
    bench.shares.commit(bench.ring, MAIN, "device-4");
    bench.tick(Duration.ofHours(1));
    assertThat(bench.main().absent()).containsExactly("device-4");
    assertThat(bench.order().cause()).isEqualTo("catch-up");
    assertThat(bench.order().runs()).isZero();

    byte[] other = TestPeople.draft(bench.ring, change().revoke(TestRing.VISITOR)).octets();
    RequestState open = bench.accept(MADE.adminRequest(other, Instant.now()), Octets.of(other));
    bench.down.clear();
    bench.tick(Duration.ZERO);
    assertThat(bench.order().text())
        .startsWith("waiting: a request for another record is open")
        .contains(open.resolved().id().hex(), "of operator", "at the latest");

    bench.expire(open);
    bench.sign();
    assertThat(bench.main().absent()).isEmpty();
  }

  @Test
  void aScheduledRefreshStartsWhenItIsDue() {
    bench.take(change().custody(c -> c.with(new Custody.Storage(MAIN, Custody.Storage.FILE, 900))));
    assertThat(bench.view().orders()).isEmpty();

    bench.tick(Duration.ofSeconds(900));
    assertThat(bench.logged("reshare-started", "cause")).containsExactly("scheduled");
    assertThat(bench.submitted).hasSize(1);
  }

  @Test
  void aRestartDuringARunLeadsToAHigherEpoch() {
    bench.lost = (to, m) -> m instanceof ReshareMessage.Deal;
    refresh();
    bench.tick(Distribution.DEADLINE);
    ALL.forEach(name -> bench.holders.get(name).restart());
    bench.lost = (to, m) -> false;
    bench.restart();

    assertThat(bench.logged("reshare-acknowledged", "epoch")).containsExactly(3L);
  }

  @Test
  void aRequestedRecordIsFinishedUnchangedAfterARestartAndAfterItExpires() {
    refresh();
    CustodyEffect.Submit first = bench.lastSubmitted();
    RequestState open = bench.accept();
    bench.restart(open);
    bench.tick(RecordSigning.VALIDITY);
    assertThat(bench.submitted).hasSize(1);

    bench.restart(bench.expire(open));
    bench.tick(Duration.ofSeconds(1));
    assertThat(bench.lastSubmitted().request().id()).isNotEqualTo(first.request().id());
    assertThat(bench.lastSubmitted().content()).isEqualTo(first.content());
    assertThat(bench.logged("reshare-started", "epoch")).containsExactly(1L);
  }

  @Test
  void withoutAJournalThePromisedRecordIsFinishedAndAFalsePromiseIgnored() {
    refresh();
    Octets promised = bench.lastSubmitted().content();
    bench.holders.get("device-1").promised =
        Octets.of(TestPeople.draft(bench.ring, change().revoke(TestRing.VISITOR)).octets());
    bench.holders.get("device-2").promised = promised;
    bench.submitted.clear();
    bench.restart();

    assertThat(bench.submitted).extracting(CustodyEffect.Submit::content).containsExactly(promised);
    assertThat(bench.unreadable).hasSize(1);
    bench.holders.names().forEach(name -> bench.holders.get(name).promised = Octets.EMPTY);
    bench.sign();
    assertThat(bench.main().epoch()).isEqualTo(1);
  }

  @Test
  void aPromiseThatIsLearnedLateReplacesTheDraftOnceItsRequestHasFailed() {
    refresh();
    Octets promised = bench.lastSubmitted().content();
    bench.holders.get("device-2").promised = promised;
    bench.lost = (to, m) -> m instanceof ReshareMessage.AskPromise;
    bench.restart();
    assertThat(bench.lastSubmitted().content()).isNotEqualTo(promised);
    RequestState open = bench.accept();

    bench.lost = (to, m) -> false;
    bench.tick(RecordSigning.VALIDITY.plusSeconds(1));
    bench.expire(open);
    assertThat(bench.lastSubmitted().content()).isEqualTo(promised);
  }

  @Test
  void theCommitOfALostShareIsGivenUpAndOtherRecordsGoFirst() {
    refresh();
    bench.refuse(bench.accept(), "share:lost");
    bench.tick(Duration.ofMinutes(1));
    assertThat(bench.logged("reshare-acknowledged", "epoch")).containsExactly(1L, 2L);

    byte[] other = TestPeople.draft(bench.ring, change().revoke(TestRing.VISITOR)).octets();
    RequestState open = bench.accept(MADE.adminRequest(other, Instant.now()), Octets.of(other));
    bench.tick(RecordSigning.VALIDITY);
    assertThat(bench.submitted).hasSize(1);

    bench.expire(open);
    bench.sign();
    assertThat(bench.main().epoch()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(longs = {-50, 50})
  void aCommitRequestedUnderAWrongClockIsRequestedAgainOnceTheClockIsSet(long minutes) {
    bench.skew = Duration.ofMinutes(minutes);
    refresh();
    RequestState misdated = bench.accept();
    bench.skew = Duration.ZERO;
    bench.tick(Duration.ofSeconds(2));
    bench.restart(misdated);
    bench.tick(Duration.ofSeconds(2));

    CustodyEffect.Submit again = bench.lastSubmitted();
    Instant now = Instant.now().plusSeconds(4);
    again.request().requireValidAt(now);
    ProposedRecord.check(again.request().request(), again.content(), bench.ring, now, false);
    bench.sign();
    assertThat(bench.view().orders()).isEmpty();
  }

  @Test
  void ifAnotherRecordTakesTheNumberTheSameSharingIsCommittedNext() {
    refresh();
    bench.accept();
    bench.take(change().revoke(TestRing.VISITOR));
    bench.sign();

    assertThat(bench.ring.sequence()).isEqualTo(3);
    assertThat(bench.main().epoch()).isEqualTo(1);
    assertThat(bench.logged("reshare-started", "epoch")).containsExactly(1L);
  }

  @Test
  void aLeavingDeviceIsRevokedAfterItsReceipts() {
    RingChange change = change();
    for (String key : List.of(MAIN, SWA)) {
      var record = bench.ring.key(key).orElseThrow().record();
      change.reshare(
          key, 2, ReshareOrder.holders(bench.ring.configuration(), record).subList(0, 3));
    }
    new TestPeople(MADE).take(bench.ring, change.leave("device-4"));
    bench.shares.commit(bench.ring, MAIN);
    bench.shares.commit(bench.ring, SWA);
    bench.lost = (to, m) -> to.equals("device-4");
    bench.tick(Duration.ZERO);
    bench.tick(Receipts.TIMEOUT_WHILE_DOWN);
    assertThat(bench.submitted).isEmpty();

    bench.lost = (to, m) -> false;
    bench.tick(Duration.ofSeconds(6));
    bench.sign();
    assertThat(bench.ring.revokes("device-4")).isTrue();
    assertThat(bench.main().destroyed()).contains("device-4");
    assertThat(bench.view().leaving()).isEmpty();
  }

  @Test
  void anUnreadableReplyIsReportedAndEveryInputHasAHandler() {
    bench.feed(
        new CustodyInput.FromDevice("device-1", new DeviceProtocol.Reshare("Dealt", Octets.EMPTY)));

    assertThat(bench.unreadable).hasSize(1);
    Handlers.in(CustodyDriver.class, "take").assertCover(CustodyInput.class);
  }
}
