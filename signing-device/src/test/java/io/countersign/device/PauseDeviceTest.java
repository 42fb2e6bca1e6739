package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.core.Input;
import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.ledger.Pauses;
import io.countersign.device.internal.log.LedgerSnapshot;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Seal;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.internal.pause.PauseReceipt;
import io.countersign.protocol.internal.pause.Repair;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPauses;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A device under a pause, with a coordinator that does not honour it. */
class PauseDeviceTest {
  private static final List<String> DEVICES =
      List.of("device-1", "device-2", "device-3", "device-4", "device-5");
  private static final TestMandates MAKE = new TestMandates(Bench.TEST_RING, Bench.NOW);

  private final TestPeople people = new TestPeople(Bench.TEST_RING);
  private final Ring ring = Bench.RING.snapshot();
  private final TestPauses pauses = new TestPauses(people, ring, Bench.NOW);
  private final CoreDevice device = new CoreDevice(1, DeviceLimits.DEFAULT, Bench.vault(1), ring);
  private final TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 3);
  private final SignedPause pause;

  PauseDeviceTest() {
    RingChange change = RingChange.of(ring);
    List.of("ada", "bo", "cy").forEach(name -> people.add(change, name, DEVICES));
    people.take(ring, change);
    people.upgrade(ring, 6);
    pause = pauses.ofKey("cy");
  }

  /** Returns "held", "ended", or the failed check. */
  private String send(PauseMessage message) {
    PauseMessage reply =
        DeviceProtocol.enclosed(
                device.ask(DeviceProtocol.enclose(message)).get(0), PauseMessage.class)
            .orElseThrow();
    if (reply instanceof PauseMessage.Receipt signed) {
      return PauseReceipt.verified(signed.receipt(), ring).ended() ? "ended" : "held";
    }
    return ((PauseMessage.Rejected) reply).check();
  }

  private String hold(SignedPause one) {
    return send(new PauseMessage.Hold(one.text(), ""));
  }

  private String end(String... resumes) {
    return send(new PauseMessage.End(pause.text(), List.of(resumes)));
  }

  private Refusal assertPaused(DeviceProtocol message) {
    Refusal refusal = device.ask(message, Refused.class).refusal();
    assertThat(refusal.check()).as(refusal.detail()).isEqualTo(Pause.CHECK);
    assertThat(refusal.code()).as("no fault of the sender").isEqualTo(Refusal.Code.NOT_READY);
    return refusal;
  }

  @Test
  void aPauseOutlivesARestartAndCannotBeReplayedAfterItsEnd() {
    assertThat(List.of(hold(pause), hold(pause))).containsOnly("held");
    assertThat(device.kinds()).containsExactly("pause");
    device.restart();
    assertThat(assertPaused(attempt.prepare(1)).detail())
        .contains("cy paused key main at", "CI was stolen");

    assertThat(end(pauses.resume("ada", pause), pauses.resume("bo", pause))).isEqualTo("ended");
    device.restart();
    assertThat(hold(pause)).isEqualTo("ended");
    attempt.votedBy(device);
  }

  @Test
  void aPauseIsNotConfirmedBeforeItIsDurable() {
    device.kill = Optional.of(new CoreDevice.Kill(1, CoreDevice.Moment.BEFORE_IT_IS_DURABLE));

    assertThatThrownBy(() -> hold(pause)).isInstanceOf(CoreDevice.Killed.class);
    assertThat(device.answers).isEmpty();
  }

  @Test
  void aPauseEndsVotesAndWithholdsAResultEvenIfItCameWhileDisarmed() {
    TestAttempt serial = TestAttempt.serial(2, 1, 2, 3);
    serial.votedBy(device);
    attempt.votedBy(device.holdingComputations());
    assertThat(device.ask(attempt.signPartially())).isEmpty();

    device.happens(
        new Input.Received(
            Bench.COORDINATOR,
            DeviceProtocol.enclose(new PauseMessage.Hold(pause.text(), "")),
            device.now,
            Optional.of(Gate.ALWAYS.shut("device-1"))));

    assertThat(device.compute()).singleElement().isInstanceOf(Refused.class);
    List.of(attempt.signPartially(), attempt.prove(), serial.signHop(), attempt.prepare(1))
        .forEach(this::assertPaused);
  }

  @Test
  void aPauseOfOneRequesterLeavesTheOthers() {
    assertThat(hold(pauses.of("cy", true, Pause.REQUESTER, TestRing.VISITOR))).isEqualTo("held");
    attempt.votedBy(device);
    hold(pauses.of("cy", true, Pause.REQUESTER, TestRing.REQUESTER));
    assertPaused(attempt.signPartially());
  }

  @Test
  void onlyAQuorumOfCurrentPeopleEndsExactlyThisPause() {
    hold(pause);
    String ada = pauses.resume("ada", pause);
    String bo = pauses.resume("bo", pause);
    String cy = pauses.resume("cy", pause);
    List<String> withMachines = new ArrayList<>(List.of(ada));
    for (String name : Bench.RING.record().cards().keySet()) {
      withMachines.add(
          Resume.of(ring, name, List.of(pause.id()), List.of(), List.of(), Bench.NOW)
              .sign(ring.agent(name).orElseThrow().serial(), Bench.TEST_RING.cardSigner(name)));
    }
    people.take(ring, people.add(RingChange.of(ring), "bo", DEVICES).revoke("cy"));

    assertThat(
            List.of(
                end(),
                end(ada, ada),
                end(ada, bo),
                end(ada, cy),
                end(ada, "nonsense"),
                end(withMachines.toArray(String[]::new)),
                end(ada, pauses.resume("bo", pauses.ofKey("ada")))))
        .containsOnly("pause:quorum");
    assertPaused(attempt.prepare(1));
    assertThat(end(ada, pauses.resume("bo", pause))).isEqualTo("ended");
  }

  @Test
  void aStolenCardNeitherFillsTheStoreNorHindersItsRevocation() {
    for (int i = 1; i < SignedPause.MAX_PER_CARD; i++) {
      assertThat(hold(pauses.of("cy", true, Pause.RING, ""))).isEqualTo("held");
    }
    hold(pauses.of("cy", true, Pause.REQUESTER, TestRing.REQUESTER));
    assertThat(hold(pause)).isEqualTo("quota:pauses");
    assertThat(hold(pauses.ofKey("ada"))).isEqualTo("held");
    device.localPause = Optional.of("root paused this device");

    Jws.Unsigned record = TestPeople.draft(ring, RingChange.of(ring).revoke("cy"), Bench.NOW);
    TestAttempt revoking = attempt(Bench.TEST_RING.adminRequest(record.octets(), Bench.NOW));
    device.ask(prepare(revoking, Octets.of(record.octets())), Voted.class);
    device.ask(revoking.signPartially(), PartiallySigned.class);
  }

  @Test
  void aRevokedCardsPauseReachesANewDeviceOnlyWithAnothersReceipt() {
    people.take(ring, RingChange.of(ring).revoke("cy"));
    String voucher = TestPauses.receipt(Bench.TEST_RING, "device-2", pause.id(), false);

    assertThat(hold(pause)).isEqualTo("pause:right");
    assertThat(send(new PauseMessage.Hold(pauses.ofKey("cy").text(), voucher)))
        .isEqualTo("pause:receipt");
    assertThat(
            send(
                new PauseMessage.Hold(
                    pause.text(),
                    TestPauses.receipt(Bench.TEST_RING, Bench.COORDINATOR, pause.id(), false))))
        .isEqualTo("pause:receipt");
    assertThat(send(new PauseMessage.Hold(pause.text(), voucher))).isEqualTo("held");
  }

  @Test
  void anEndEndsAGrantThatTheDeviceNeverSawAndSurvivesASnapshot() {
    Mandate grant = MAKE.grant(5);
    List<String> kept = List.of("ab".repeat(32));
    end(
        pauses.resume("ada", pause, List.of(grant.parent().id().hex()), kept),
        pauses.resume("bo", pause, List.of(), kept));
    device.restart();

    assertEnded(prepareUse(grant));

    hold(pauses.ofKey("ada"));
    device.timeGoesBy(Duration.ofDays(500));
    AttemptLedger restored = AttemptLedger.EMPTY;
    for (LogEntry entry : LedgerSnapshot.entries(device.state().ledger()).toList()) {
      restored = LedgerSnapshot.restored(restored, LogRecord.of(Bench.NOW, entry));
    }
    assertThat(restored.pauses().known())
        .hasSize(2)
        .isEqualTo(device.state().ledger().pauses().known());
  }

  @Test
  void anEndEndsAnOlderGrantThatTheCoordinatorHidFromTheResumers() {
    TestMandates earlier = new TestMandates(Bench.TEST_RING, Bench.NOW.minusSeconds(600));
    Mandate hidden = earlier.grant(5);
    Mandate kept = earlier.grant(6);
    Mandate keptByOne = earlier.grant(7);
    String keptId = kept.parent().id().hex();
    device.ask(prepareUse(hidden), Voted.class);
    hold(pause);
    end(
        pauses.resume("ada", pause, List.of(), List.of(keptId)),
        pauses.resume("bo", pause, List.of(), List.of(keptId, keptByOne.parent().id().hex())));

    assertEnded(under(hidden).signPartially());
    device.restart();
    assertEnded(prepareUse(hidden));
    assertEnded(prepareUse(keptByOne));
    device.ask(prepareUse(kept), Voted.class);
    device.ask(prepareUse(MAKE.grant(8)), Voted.class);
  }

  @Test
  void cardsWithClocksAYearAheadEndNoLaterGrant() {
    TestPauses ahead = new TestPauses(people, ring, Bench.NOW.plus(Duration.ofDays(365)));
    SignedPause future = ahead.ofKey("cy");
    List<String> resumes = List.of(ahead.resume("ada", future), ahead.resume("bo", future));

    assertThat(send(new PauseMessage.End(future.text(), resumes))).isEqualTo("ended");
    device.restart();
    device.ask(prepareUse(MAKE.grant(5)), Voted.class);
  }

  @Test
  void anOpenPgpRevocationIsSignedAndNothingThatPosesAsOne() {
    String key = FirstCertification.hashedKey(Bench.mainKey().verificationKey(), 1).hex();
    String fields = "050200000002" + "021d02";
    Octets real = packets(key, 0x20, fields);
    List<Octets> posing =
        List.of(
            Octets.of(Bench.DOCUMENT),
            packets(key, 0x1f, fields),
            packets(key + "41", 0x20, fields),
            packets(key, 0x20, fields + "03144141"),
            packets(key, 0x20, fields + fields),
            packets(key, 0x20, "041d024141"),
            packets(key + "990006040000000141", 0x28, fields),
            packets("990006040000000141", 0x20, fields));
    TestAttempt early = keySignature(posing.get(0));
    device.ask(prepare(early, posing.get(0)), Voted.class);
    hold(pause);

    assertPaused(early.signPartially());
    posing.forEach(content -> assertPaused(prepare(keySignature(content), content)));
    device.ask(prepare(keySignature(real), real), Voted.class);
    device.ask(keySignature(real).signPartially(), PartiallySigned.class);
    hold(pauses.of("cy", true, Pause.REQUESTER, TestRing.REQUESTER));
    assertPaused(keySignature(real).signPartially());
  }

  @Test
  void theOperatorsPauseEndsAVoteToo() {
    attempt.votedBy(device);
    device.localPause = Optional.of("root paused this device");
    assertPaused(attempt.prepare(1));
    assertPaused(attempt.signPartially());
    device.localPause = Optional.empty();
    device.ask(attempt.signPartially(), PartiallySigned.class);
  }

  @Test
  void aDeviceTakesNoPauseBeforeRecordVersion6EvenWithAReceipt() {
    CoreDevice old = new CoreDevice(1, DeviceLimits.DEFAULT, Bench.vault(1), Bench.RING.snapshot());
    String voucher = TestPauses.receipt(Bench.TEST_RING, "device-2", pause.id(), false);

    assertThat(old.ask(DeviceProtocol.enclose(new PauseMessage.Hold(pause.text(), voucher))))
        .containsExactly(DeviceProtocol.enclose(new PauseMessage.Rejected("pause:version")));
  }

  @Test
  void aReceiptOfAnEndStartsNoPause() {
    String ended = TestPauses.receipt(Bench.TEST_RING, "device-2", pause.id(), true);

    assertThat(send(new PauseMessage.Hold(pause.text(), ended))).isEqualTo("pause:receipt");
    assertThat(
            device
                .ask(DeviceProtocol.enclose(new PauseMessage.Receipt(ended)), Refused.class)
                .refusal()
                .check())
        .isEqualTo("message:type");
  }

  @Test
  void anEndedPauseIsConfirmedAgainAndNoLongerListed() {
    SignedPause other = pauses.ofKey("ada");
    hold(other);
    end(pauses.resume("ada", pause), pauses.resume("bo", pause));

    assertThat(end()).isEqualTo("ended");
    assertThat(device.ask(DeviceProtocol.enclose(new PauseMessage.AskPauses())))
        .containsExactly(DeviceProtocol.enclose(new PauseMessage.Pauses(List.of(other.text()), 1)));
  }

  @Test
  void theSecondResumersListsCountAsTheFirstOnesDo() {
    Mandate endedByBo = MAKE.grant(5);
    Mandate keptByAda = new TestMandates(Bench.TEST_RING, Bench.NOW.minusSeconds(600)).grant(6);
    end(
        pauses.resume("ada", pause, List.of(), List.of(keptByAda.parent().id().hex())),
        pauses.resume("bo", pause, List.of(endedByBo.parent().id().hex()), List.of()));

    assertEnded(prepareUse(endedByBo));
    assertEnded(prepareUse(keptByAda));
  }

  @Test
  void aReplayedLogEntryChangesNoEnd() {
    Pauses.Known held = new Pauses.Known(pause, false, Set.of(), 0, Set.of());
    Pauses.Known ended = new Pauses.Known(pause, true, Set.of("a"), 7, Set.of("b"));

    assertThat(AttemptLedger.EMPTY.pauses().with(held).with(ended).with(held).find(pause.id()))
        .contains(ended);
  }

  @Test
  void theCutoffEndsAHiddenRequestAndSparesAGrantWithinTheClockSkew() {
    end(pauses.resume("ada", pause), pauses.resume("bo", pause));
    Instant cutoff = Bench.NOW.minusSeconds(SignedRequest.CLOCK_SKEW_SECONDS);
    TestMandates before = new TestMandates(Bench.TEST_RING, cutoff.minusSeconds(1));
    Octets file = TestMandates.content("a");

    assertEnded(prepareUse(before.grant(5)));
    device.ask(prepareUse(new TestMandates(Bench.TEST_RING, cutoff).grant(5)), Voted.class);
    assertEnded(prepare(attempt(before.parent(TestRing.MAIN, "document", file)), file));
  }

  @Test
  void anEndedGrantRevokesNothing() {
    SignedRequest grant = MAKE.grant(5).parent();
    SignedRequest crl = MAKE.parent(TestRing.MAIN, "crl", TestMandates.content("a"));
    Pauses held =
        AttemptLedger.EMPTY.pauses().with(new Pauses.Known(pause, false, Set.of(), 0, Set.of()));
    Pauses ended = held.with(new Pauses.Known(pause, true, Set.of(), Long.MAX_VALUE, Set.of()));

    held.requireNone(crl.request(), grant.id(), grant.request(), Repair.REVOCATION);
    ended.requireNone(crl.request(), crl.id(), crl.request(), Repair.REVOCATION);
    assertThatThrownBy(
            () -> ended.requireNone(crl.request(), grant.id(), grant.request(), Repair.REVOCATION))
        .hasMessageContaining("were ended");
  }

  private void assertEnded(DeviceProtocol message) {
    assertThat(device.ask(message, Refused.class).refusal().check()).isEqualTo("request:vetoed");
  }

  private static TestAttempt under(Mandate grant) {
    SignedRequest use = MAKE.use(grant, "a").sign();
    return new TestAttempt(use, attempt(use).plan(), OptionalInt.of(0));
  }

  private DeviceProtocol prepareUse(Mandate grant) {
    TestAttempt under = under(grant);
    return new DeviceProtocol.PrepareUse(
        new Prepare(
            under.request().id(),
            under.request().jws().text(),
            TestMandates.content("a"),
            under.plan(),
            under.hash(),
            Stream.of("ada", "bo")
                .map(
                    name -> people.approve(ring, name, "device-1", grant.parent(), "").jws().text())
                .toList()),
        TestMandates.slot(grant, 0));
  }

  private static Octets packets(String keys, int type, String fields) {
    int length = fields.length() / 2;
    return Octets.ofHex(
        "%s04%02x0108%04x%s04ff%08x".formatted(keys, type, length, fields, length + 6));
  }

  private static TestAttempt keySignature(Octets content) {
    TestMandates.Draft draft = MAKE.use(MAKE.grant(1), KeySignatures.NAME + "revoke");
    draft.content = content;
    boolean ofWholeKey =
        KeySignatures.over(content).filter(form -> form.type() == 0x20).isPresent();
    Seal seal = new Seal(Octets.of(Bench.agreement(1).spki()), List.of());
    return attempt(ofWholeKey ? Bench.sign(draft.request().withSeal(seal)) : draft.sign());
  }

  private static TestAttempt attempt(SignedRequest request) {
    return new TestAttempt(request, Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 3));
  }

  private static Prepare prepare(TestAttempt one, Octets content) {
    return Bench.prepare(one.request(), one.plan(), content, Bench.approvals(one.request(), 1));
  }
}
