package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.Rings;
import io.countersign.coordinator.internal.event.EvidenceWriter;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.change.LocalChange;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import io.countersign.protocol.internal.unlock.AddressedAnswer;
import io.countersign.protocol.internal.unlock.AdvanceUnlock;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.LockState;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests requests in a 2-of-3 ring where two of ada, bo and cy decide every device. */
class PeopleTest {
  private static final List<String> ALL = List.of("device-1", "device-2", "device-3");

  private final TestRing made = Rings.SMALL.copy();
  private final Ring ring = made.ring();
  private final TestPeople people = new TestPeople(made);
  private final RequestBench bench = new RequestBench(made);

  @Test
  void twoPeopleSignAndNoNodeIsAsked() {
    start(false, false);
    assertThat(bench.last.effects()).isEmpty();
    assertThat(bench.view().missing())
        .isEqualTo("people 0 of 2 (needs: 2 of ada, bo, cy); waits for ada, bo, cy");

    approve("ada");
    bench.restart();
    assertThat(bench.view().people().text()).isEqualTo("people 1 of 2 (needs: bo or cy)");
    assertThat(wanted()).containsExactly("bo", "cy");

    approve("bo");
    play();
    assertThat(bench.view().state()).isEqualTo("signed");
    assertThat(bench.view().people().approved()).containsExactly("ada", "bo");
  }

  @Test
  void oneBadApprovalSpoilsTheWholeDecision() {
    start(false, false);
    String good = approval("ada", "device-1", 600);
    assertThat(refusal("ada", good + " " + approval("bo", "device-2", 600)))
        .isEqualTo("approval:agent");
    assertThat(refusal("ada", good + " " + good)).isEqualTo("approval:twice");
    assertThat(refusal("ada", approval("ada", "device-1", 20))).isEqualTo("approval:expired");
  }

  @Test
  void aWithdrawalCoversAllDevicesAndBreaksTheChainBehindIt() {
    start(false, true);
    bench.slot = false;
    String stale = approvals("bo", 600);
    approve("ada");
    assertThat(refusal("bo", stale)).isEqualTo("approval:chain");
    approve("bo");
    assertThat(wanted()).isEmpty();

    dissent("ada", Dissent.WITHDRAW);
    assertThat(bench.last.quorumView().chainsOf("bo", false).values())
        .hasSize(3)
        .allMatch(List::isEmpty);

    bench.now = bench.now.plusSeconds(1);
    bench.slot = true;
    approve("bo");
    approve("ada");
    assertThat(preparedWith()).containsExactly("bo", "ada");
  }

  @Test
  void aLapsedApprovalIsWantedAgainButNotWithoutEnd() {
    start(false, false);
    for (int i = 0; i < Decisions.APPROVALS_MAX; i++) {
      take("ada", Approval.TYPE, approval("ada", "device-1", 31));
      assertThat(bench.last.wake().orElseThrow()).isBeforeOrEqualTo(bench.now.plusSeconds(2));
      bench.tick(Duration.ofSeconds(2));
      assertThat(bench.last.quorumView().approvals("device-1")).isEmpty();
    }
    assertThat(refusal("ada", approval("ada", "device-1", 31))).isEqualTo("approval:again");
  }

  @Test
  void aNewCardAndANewPersonApproveAnOpenRequest() {
    start(false, false);
    approve("ada");
    change(people.add(RingChange.of(ring), "ada", ALL));
    change(people.add(RingChange.of(ring), "di", ALL));
    assertThat(wanted()).containsExactly("ada", "bo", "cy", "di");

    approve("di");
    approve("ada");
    play();
    assertThat(bench.view().state()).isEqualTo("signed");
  }

  @Test
  void nothingIsReleasedOnTheApprovalOfACardReplacedMeanwhile() {
    start(false, false);
    approve("ada");
    approve("bo");
    bench.answerAll();
    bench.answerAll();
    people.take(ring, people.add(RingChange.of(ring), "ada", ALL));

    bench.compute();

    assertThat(bench.view().state()).isEqualTo("collecting");
  }

  @Test
  void aVetoEndsTheRequestEvenWhileDevicesVote() {
    start(true, false);
    approve("ada");
    approve("bo");
    dissent("bo", Dissent.REFUSE);
    bench.restart();
    assertThat(bench.view().reason()).isEqualTo("bo vetoed it: wrong draft");
    assertThat(bench.stored.veto()).isPresent();
  }

  @Test
  void aRequestThatCannotReachItsQuorumSaysWhy() {
    start(false, false);
    dissent("bo", Dissent.REFUSE);
    assertThat(bench.stored.isOpen()).isTrue();

    requester("ada", List.of("swa", TestRing.MAIN));

    assertThat(bench.view().reason()).contains("bo declined", "ada controls the requester");
    assertThat(bench.stored.veto()).isEmpty();
  }

  @Test
  void aRequestEndsWhenItsRequesterLosesTheRight() {
    start(false, false);
    requester("", List.of("swa"));
    assertThat(bench.view().reason()).startsWith("request:rights");
  }

  @Test
  void aChangedQuorumAppliesToAnOpenRequest() {
    start(false, false);
    approve("ada");
    change(settings(Map.of("device-1", 3, "device-2", 3), false, false));
    approve("bo");
    assertThat(bench.view().missing()).endsWith("waits for cy");
  }

  @Test
  void machinesExtendAChainInTurn() {
    people.take(ring, settings(Map.of(), false, true));
    bench.submit("parallel");
    assertThat(chainedAsks()).hasSize(2).allMatch(ask -> ask.chain().isEmpty());
    AgentProtocol.AskChainedApproval first = chainedAsks().get(0);

    bench.approve(first.agent());

    AgentProtocol.AskChainedApproval second = chainedAsks().get(0);
    assertThat(second.chain()).map(SignedApproval::agentOf).containsExactly(first.agent());
    bench.approve(second.agent()); // It names no link.
    assertThat(bench.view().people().approved()).containsExactly(first.agent());
  }

  @Test
  void aMachineThatDefersIsAwaitedLikeAPerson() {
    bench.submit("parallel");
    String agent = bench.asked().get(0);
    Refusal deferred =
        Refusal.of(
            Refusal.Code.NOT_AUTHORIZED, AgentProtocol.Declined.DEFERRED, "left to a person");
    Ring.Agent known = ring.agent(agent).orElseThrow();
    bench.feed(
        new RequestInput.FromAgents(
            known.node(),
            new AgentProtocol.Declined(
                bench.stored.resolved().id(), agent, known.device(), false, deferred)));

    assertThat(bench.view().people().declined()).isEmpty();
    assertThat(wanted()).containsExactly(agent);
  }

  @Test
  void everySignerOfALocalChangeGetsTheApprovalsOfOneDevice() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    var staff = new AccessPolicy.LocalClass("staff", "device-3", 2, List.of(TestRing.MAIN));
    people.take(ring, RingChange.of(ring).policy(policy -> policy.withClasses(List.of(staff))));
    SigningRequest r = made.adminRequest(RequestBench.DOCUMENT, bench.now).request();
    SigningRequest local =
        new SigningRequest(
            r.v(),
            r.key(),
            r.purpose(),
            r.alg(),
            r.mode(),
            r.digest(),
            r.size(),
            LocalChange.requestName(3, "staff"),
            r.form(),
            r.requester(),
            r.notBefore(),
            r.notAfter(),
            r.nonce());
    var signer = made.identity(TestRing.REQUESTER);
    bench.feed(
        new RequestInput.Submitted(
            SignedRequest.sign(local, signer.publicKey().serial(), signer::sign),
            Optional.empty(),
            List.of()));
    assertThat(bench.last.quorumView().chainsOf("ada", false)).containsOnlyKeys("device-3");
    bench.down("device-3");

    approve("ada");
    approve("bo");
    assertThat(preparedWith()).containsExactly("ada", "bo");
    play();

    assertThat(EvidenceWriter.of(bench.stored, ring, line -> "").file().signers())
        .hasSize(2)
        .allMatch(one -> one.approvals().size() == 2);
  }

  @Test
  void onlyDevicesThatCountEnoughAnswersSign() {
    startLocked(Custody.Storage.REQUEST);
    approveAndAnswer("ada");
    bench.restart();
    assertThat(bench.questions().get("device-1")).isInstanceOf(DeviceProtocol.Unlock.class);
    approveAndAnswer("bo");
    assertThat(bench.attempts()).isZero();

    verdict("device-1", List.of("ada"), List.of("bo"));
    verdict("device-2", List.of("ada", "bo"), List.of());
    verdict("device-3", List.of("ada", "bo"), List.of());
    assertThat(bench.stored.signerNames()).containsExactly("device-2", "device-3");
    bench.answerAll();
    bench.answerAll();
    bench.compute();

    assertThat(bench.view().state()).isEqualTo("signed");
    assertThat(bench.questions().asMap().values())
        .hasSize(3)
        .allMatch(DeviceProtocol.Relock.class::isInstance);
  }

  @Test
  void aRestartOfDevicesNamesWhoMustApproveAgain() {
    startLocked(Custody.Storage.REQUEST);
    approveAndAnswer("ada");
    ALL.forEach(device -> verdict(device, List.of("ada"), List.of()));
    assertThat(bench.view().people().approved()).containsExactly("ada");

    report(LockState.LOCKED, "02");
    assertThat(bench.questions().names()).containsExactlyInAnyOrderElementsOf(ALL);
    ALL.forEach(device -> verdict(device, List.of(), List.of("ada")));
    bench.restart();

    assertThat(bench.view().missing())
        .contains("ada must approve again, to unlock device-1, device-2, device-3");
    assertThat(bench.view().people().approved()).isEmpty();
    assertThat(wanted()).containsExactly("ada", "bo", "cy");
    take("ada", Approval.TYPE, answers("ada"));
    assertThat(bench.view().people().text()).isEqualTo("people 1 of 2 (needs: bo or cy)");
  }

  @Test
  void theSecondApproverAnswersTheFirstOnesOfferWhileAnotherRequestOpensTheLock() {
    startLocked(Custody.Storage.REQUEST);
    approveAndAnswer("ada");
    ALL.forEach(device -> verdict(device, List.of("ada"), List.of()));

    report(LockState.LOCKED, "02", "next offer");
    assertThat(bench.last.quorumView().unlocking().offersFor("bo").values()).containsOnly("offer");

    ALL.forEach(device -> verdict(device, List.of(), List.of("ada")));
    report(LockState.LOCKED, "03", "last offer");
    assertThat(bench.last.quorumView().unlocking().offersFor("bo").values())
        .containsOnly("last offer");
  }

  @Test
  void aQuorumThatDoesNotFitALockSaysWhyAnotherPersonIsAwaited() {
    startLocked(Custody.Storage.REQUEST);
    var withoutBo =
        new LockState(
            TestRing.MAIN,
            LockState.LOCKED,
            2,
            List.of("ada", "cy"),
            Octets.ofHex("01"),
            "offer",
            "");
    for (String device : List.of("device-2", "device-3")) {
      bench.reportLocks(device, ring.sequence(), List.of(withoutBo));
    }
    approveAndAnswer("ada");
    take("bo", Approval.TYPE, approvals("bo", 600) + " " + answers("bo").split(" ", -1)[0]);

    assertThat(bench.view().missing())
        .isEqualTo(
            "people 1 of 2 (needs: cy); waits for cy; the approvals so far do not unlock device-2,"
                + " device-3, where only the cards of ada, cy fit the lock; run 'countersign key unlock main'");
  }

  @Test
  void aSilentDeviceDoesNotHoldUpTheOthers() {
    startLocked(Custody.Storage.REQUEST);
    approveAndAnswer("ada");
    approveAndAnswer("bo");
    verdict("device-2", List.of("ada", "bo"), List.of());
    verdict("device-3", List.of("ada", "bo"), List.of());

    bench.tick(Duration.between(bench.now, bench.last.wake().orElseThrow()));

    assertThat(bench.stored.signerNames()).containsExactly("device-2", "device-3");
  }

  @Test
  void anAnswerNeedsItsOwnApproversApproval() {
    startLocked(Custody.Storage.REQUEST);
    bench.down("device-3");
    bench.tick(Duration.ZERO);

    assertThat(bench.last.quorumView().unlocking().offersFor("ada"))
        .isEqualTo(Map.of("device-1", "offer", "device-2", "offer", "device-3", ""));
    assertThat(refusal("ada", answers("ada"))).isEqualTo("unlock:answer");
    assertThat(refusal("ada", approvals("ada", 600) + " " + answers("bo")))
        .isEqualTo("unlock:answer");
    assertThat(refusal("ada", "unlock:*")).isEqualTo("unlock:answer");
  }

  @Test
  void aKeyWithUnlockArmingWaitsUntilItIsArmed() {
    startLocked(Custody.Storage.ARMING);
    assertThat(bench.last.quorumView().unlocking().offersFor("ada")).isEmpty();
    approve("ada");
    approve("bo");
    assertThat(bench.view().missing())
        .contains("locked: device-1, device-2, device-3", "run 'countersign key unlock main'");

    report(LockState.ARMED, "01");
    play();

    assertThat(bench.view().state()).isEqualTo("signed");
  }

  @Test
  void anUnlockThatOpenedEnoughSharesIsCompletedWhenTheRestCannotOpen() {
    startUnlock(Custody.Storage.ARMING, false);
    open("device-1");
    open("device-2");
    assertThat(bench.view().over()).isFalse();

    change(RingChange.of(ring).revoke("ada"));

    assertThat(bench.view().state()).isEqualTo("completed");
  }

  @Test
  void anUnlockEndsWithItsResharing() {
    startUnlock(Custody.Storage.REQUEST, true);
    open("device-1");
    open("device-2");
    assertThat(bench.view().over()).isFalse();

    new TestResharing(made).commit(ring, TestRing.MAIN);
    bench.tick(Duration.ZERO);

    assertThat(bench.view().state()).isEqualTo("completed");
  }

  @Test
  void anUnusedUnlockSaysThatItIsNoLongerNeeded() {
    startUnlock(Custody.Storage.REQUEST, true);

    change(RingChange.of(ring).cancelReshare(TestRing.MAIN));

    assertThat(bench.view().reason()).contains("no longer needed");
  }

  @Test
  void anAdvanceUnlockWaitsForItsRecord() {
    String record = startAdvanceUnlock(TestRing.MAIN);
    assertThat(sentApprovals()).containsOnly(0);
    assertThat(bench.view().over()).isFalse();

    ring.take(ring.next(record));
    bench.tick(Duration.ZERO);

    assertThat(sentApprovals()).containsExactly(2, 2, 2);
    ALL.forEach(this::open);
    assertThat(bench.view().state()).isEqualTo("completed");
  }

  @Test
  void anotherRecordEndsAnAdvanceUnlock() {
    var _ = startAdvanceUnlock(TestRing.MAIN);

    change(RingChange.of(ring).refresh(TestRing.MAIN).refresh(RingRecord.SWA));

    assertThat(bench.view().reason()).contains("no longer needed");
  }

  @Test
  void theAdminKeyOpensAgainOnlyForAKeyThatIsUnlockedLate() {
    ring.take(ring.next(startAdvanceUnlock(RingRecord.SWA)));
    reportBoth(LockState.HELD, LockState.HELD);
    assertThat(sentApprovals()).doesNotContain(2);
    reportBoth(LockState.LOCKED, LockState.LOCKED);
    assertThat(sentApprovals()).doesNotContain(2);

    reportBoth(LockState.LOCKED, LockState.HELD);
    assertThat(sentApprovals()).containsExactly(2, 2, 2);

    new TestResharing(made).commit(ring, TestRing.MAIN);
    bench.tick(Duration.ZERO);
    assertThat(bench.view().state()).isEqualTo("completed");
  }

  /** Has ada and bo approve an unlock for a refresh of main, and returns its record, unapplied. */
  private String startAdvanceUnlock(String key) {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    people.take(
        ring,
        RingChange.of(ring)
            .custody(all ->
                all.withUnlock(TestRing.MAIN, Custody.Storage.REQUEST)
                    .withUnlock(RingRecord.SWA, Custody.Storage.REQUEST)));
    people.upgrade(ring, 6);
    reportBoth(LockState.LOCKED, LockState.LOCKED);
    Jws.Unsigned record = TestPeople.draft(ring, RingChange.of(ring).refresh(TestRing.MAIN));
    Octets input = Octets.of(record.octets());
    Octets content = UnlockDocument.of(ring, key, ALL, AdvanceUnlock.hashOf(input)).encode();
    String name = AdvanceUnlock.name(ring.sequence() + 1, input.sha256().hex());
    bench.feed(
        new RequestInput.Submitted(
            TestPurposes.request(
                made, key, UnlockDocument.PURPOSE, name, content.toByteArray(), bench.now),
            Optional.of(content),
            List.of()));
    approveAndAnswer("ada");
    approveAndAnswer("bo");
    return people.signed(record);
  }

  private void reportBoth(String admin, String main) {
    List<LockState> locks =
        Map.of(RingRecord.SWA, admin, TestRing.MAIN, main).entrySet().stream()
            .map(one ->
                new LockState(
                    one.getKey(),
                    one.getValue(),
                    2,
                    List.of("ada", "bo", "cy"),
                    Octets.ofHex("01"),
                    "offer",
                    ""))
            .toList();
    ALL.forEach(device -> bench.reportLocks(device, ring.sequence(), locks));
    bench.tick(Duration.ZERO);
  }

  /** Returns the number of approvals in each unlock message of the last step. */
  private List<Integer> sentApprovals() {
    return bench.last.effects().stream()
        .flatMap(effect ->
            effect instanceof RequestEffect.ToDevice sent
                    && sent.message() instanceof DeviceProtocol.Unlock unlock
                ? Stream.of(unlock.approvals().size())
                : Stream.<Integer>empty())
        .toList();
  }

  /** Ada and bo approve. Only they serve device-3. */
  private void startUnlock(String mode, boolean refresh) {
    people.take(ring, people.add(people.handOver(ring, "ada", "bo"), "cy", ALL.subList(0, 2)));
    people.take(
        ring, RingChange.of(ring).custody(custody -> custody.withUnlock(TestRing.MAIN, mode)));
    String order = "";
    if (refresh) {
      people.take(ring, RingChange.of(ring).refresh(TestRing.MAIN));
      order = ReshareOrder.pending(ring, bench.now).get(0).id().hex();
    }
    report(LockState.LOCKED, "01");
    Octets content = UnlockDocument.of(ring, TestRing.MAIN, ALL, order).encode();
    bench.feed(
        new RequestInput.Submitted(
            TestPurposes.request(
                made,
                TestRing.MAIN,
                UnlockDocument.PURPOSE,
                "unlock",
                content.toByteArray(),
                bench.now),
            Optional.of(content),
            List.of()));
    approveAndAnswer("ada");
    approveAndAnswer("bo");
  }

  private void open(String device) {
    bench.answer(
        device,
        new DeviceProtocol.Unlocking(
            bench.stored.resolved().id(), 2, List.of("ada", "bo"), List.of(), "", true, ""));
  }

  private void startLocked(String mode) {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    people.take(
        ring, RingChange.of(ring).custody(custody -> custody.withUnlock(TestRing.MAIN, mode)));
    report(LockState.LOCKED, "01");
    bench.submit("parallel");
  }

  private void report(String state, String offerId) {
    report(state, offerId, "offer");
  }

  private void report(String state, String offerId, String offer) {
    var lock =
        new LockState(
            TestRing.MAIN, state, 2, List.of("ada", "bo", "cy"), Octets.ofHex(offerId), offer, "");
    ALL.forEach(device -> bench.reportLocks(device, ring.sequence(), List.of(lock)));
    bench.tick(Duration.ZERO);
  }

  private void approveAndAnswer(String name) {
    take(name, Approval.TYPE, approvals(name, 600) + " " + answers(name));
  }

  private static String answers(String name) {
    var answer = new UnlockAnswer(name, Octets.ofHex("01"), Octets.ofHex("02"), Octets.ofHex("03"));
    return String.join(
        " ", ALL.stream().map(device -> new AddressedAnswer(device, answer).word()).toList());
  }

  private void verdict(String device, List<String> counted, List<String> again) {
    bench.answer(
        device,
        new DeviceProtocol.Unlocking(
            bench.stored.resolved().id(), 2, counted, again, "", false, ""));
  }

  private void start(boolean veto, boolean chained) {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    if (veto || chained) {
      people.take(ring, settings(Map.of(), veto, chained));
    }
    bench.submit("parallel");
  }

  private RingChange settings(Map<String, Integer> quorums, boolean veto, boolean chained) {
    var key = new AccessPolicy.Key(TestRing.MAIN, quorums, false, veto, chained, false);
    return RingChange.of(ring).policy(policy -> policy.with(key));
  }

  private void requester(String person, List<String> keys) {
    var entry = new AccessPolicy.Requester(TestRing.REQUESTER, person, keys);
    change(RingChange.of(ring).policy(policy -> policy.with(entry)));
  }

  private void change(RingChange change) {
    people.take(ring, change);
    bench.tick(Duration.ZERO);
  }

  private void play() {
    bench.play(Duration.ofSeconds(5), bench.honestBut((device, question) -> Optional.empty()));
  }

  private Set<String> wanted() {
    return bench.last.quorumView().awaited().wantedPeople().keySet();
  }

  private List<String> preparedWith() {
    String signer = bench.stored.signerNames().get(0);
    return ((DeviceProtocol.Prepare) bench.questions().get(signer))
        .approvals().stream().map(SignedApproval::agentOf).toList();
  }

  private List<AgentProtocol.AskChainedApproval> chainedAsks() {
    return bench.last.effects().stream()
        .filter(RequestEffect.ToAgents.class::isInstance)
        .map(effect ->
            (AgentProtocol.AskChainedApproval) ((RequestEffect.ToAgents) effect).message())
        .toList();
  }

  private void approve(String name) {
    take(name, Approval.TYPE, approvals(name, 600));
  }

  private String approvals(String name, long seconds) {
    return String.join(
        " ",
        bench.last.quorumView().devicesOf(name).stream()
            .map(device -> approval(name, device, seconds))
            .toList());
  }

  private String approval(String name, String device, long seconds) {
    SigningRequest request = bench.stored.resolved().request();
    long now = bench.now.getEpochSecond();
    Approval approval =
        new Approval(
            Approval.VERSION,
            bench.stored.resolved().id().hex(),
            device,
            ring.party(device).orElseThrow().serial(),
            request.digest(),
            request.key(),
            request.purpose(),
            name,
            now,
            Math.min(now + seconds, request.notAfter()));
    return SignedApproval.sign(
            approval,
            AgentKind.PERSON,
            bench.last.quorumView().lastLink(device),
            serial(name),
            people.signer(name))
        .jws()
        .text();
  }

  private void dissent(String name, String act) {
    Dissent dissent =
        new Dissent(
            Dissent.VERSION,
            bench.stored.resolved().id().hex(),
            "device-2",
            bench.stored.resolved().request().digest(),
            name,
            act,
            "wrong draft",
            bench.now.getEpochSecond());
    take(
        name,
        Dissent.TYPE,
        SignedDissent.sign(dissent, serial(name), people.signer(name)).jws().text());
  }

  private String serial(String name) {
    return ring.agent(name).orElseThrow().serial();
  }

  private void take(String name, String type, String evidence) {
    Decisions.Outcome outcome = decide(name, type, evidence);
    assertThat(outcome.refused()).isEmpty();
    bench.feed(new RequestInput.Decided(outcome.events()));
  }

  private String refusal(String name, String approvals) {
    Decisions.Outcome outcome = decide(name, Approval.TYPE, approvals);
    assertThat(outcome.events()).isEmpty();
    return ((CoordinatorCommand.NotTaken) outcome.refused().orElseThrow()).why().check();
  }

  private Decisions.Outcome decide(String name, String type, String evidence) {
    return new Decisions(ring, bench.stored, bench.last.quorumView(), bench.now)
        .of(bench.stored.resolved().id(), name, type, evidence);
  }

  @Test
  void aMissingBuildLeavesARequestPendingAndOneThatDiffersBlocksIt() {
    bench.submit("parallel");
    allDecline(Refusal.of(Refusal.Code.NOT_READY, Rebuilders.MISSING, "waits"));
    allDecline(Refusal.busy("compares", 500));
    assertThat(bench.view().people().declined()).isNotEmpty();
    assertThat(bench.view().canSucceed()).isTrue();

    allDecline(Refusal.of(Refusal.Code.NOT_AUTHORIZED, "agent:build-differs", "differs"));
    assertThat(bench.view().canSucceed()).isFalse();
  }

  @Test
  void aBuildThatStillDiffersBecomesARefusalOnceItIsOutvoted() {
    bench.submit("parallel");
    allDecline(Refusal.of(Refusal.Code.NOT_READY, Rebuilders.MISSING, "waits"));
    allDecline(Refusal.of(Refusal.Code.NOT_AUTHORIZED, Rebuilders.DIFFERS, "differs"));
    List.of("agent-1-1", "agent-1-2", "agent-2-1").forEach(bench::approve);
    assertThat(bench.stored.declined()).isEmpty();

    bench.approve("agent-2-2");
    assertThat(bench.stored.declined().keySet())
        .isNotEmpty()
        .allMatch(name -> name.startsWith("agent-3"));
    assertThat(bench.view().people().declined()).noneMatch(one -> one.agent().equals("agent-1-1"));
  }

  @Test
  void machinesAreNotCountedAsPeople() {
    people.upgrade(ring, 6);
    bench.submit("parallel");
    assertThat(bench.view().missing()).startsWith("approvers 0 of 4");
  }

  @Test
  void approversOfUnknownKindAreNotCountedAsPeople() {
    bench.submit("parallel");
    assertThat(bench.view().missing()).startsWith("approvers 0 of 4");
  }

  /** Starts a request that needs both machines of each device, and ada. */
  private void startWithMachinesAndAda() {
    people.take(ring, people.add(RingChange.of(ring), "ada", ALL));
    people.take(ring, settings(Map.of("device-1", 3, "device-2", 3, "device-3", 3), false, false));
    bench.submit("parallel");
    bench.tick(Duration.ofSeconds(2));
    List.of(1, 2, 3).forEach(bench::agree);
    bench.tick(Duration.ofMinutes(5));
  }

  private List<String> timeline() {
    return bench.stored.history().timeline().moments().stream()
        .map(one -> one.what() + " " + one.who() + " " + (one.time() - bench.stored.accepted()))
        .toList();
  }

  @Test
  void machinesApprovalsKeepTheirTimeWhenAPersonDecidesLater() {
    startWithMachinesAndAda();
    assertThat(bench.view().people().text()).startsWith("approvers 4 of 6");
    approve("ada");
    assertThat(timeline().subList(1, 7)).allMatch(line -> line.matches("approved agent-.* [0-2]"));
    assertThat(timeline().get(7)).isEqualTo("approved ada 302");
  }

  @Test
  void aRefusedRequestKeepsTheApprovalsThatItsReasonCounts() {
    startWithMachinesAndAda();
    dissent("ada", Dissent.REFUSE);
    bench.restart();
    assertThat(bench.view().reason()).contains("ada declined (wrong draft); approvers 4 of 6");
    assertThat(bench.view().people().approved()).hasSize(6);
    assertThat(bench.view().people().have()).isEqualTo(4);
    assertThat(timeline()).hasSize(9).endsWith("refused ada 302", "failed  302");
  }

  @Test
  void anExpiredRequestCountsTheApprovalsThatItHad() {
    startWithMachinesAndAda();
    bench.tick(Duration.ofDays(40));
    bench.restart();
    assertThat(bench.view().state()).isEqualTo("expired");
    assertThat(bench.view().people().approved()).hasSize(6);
    assertThat(bench.view().people().have()).isEqualTo(4);
  }

  private void allDecline(Refusal why) {
    for (RingRecord.AgentEntry agent : ring.record().agents()) {
      bench.feed(
          new RequestInput.FromAgents(
              agent.node(),
              new AgentProtocol.Declined(
                  bench.stored.resolved().id(), agent.name(), agent.device(), false, why)));
    }
  }

  @Test
  void aKeyThatDemandsComparisonCountsNoOtherApproval() {
    start(false, false);
    approve("ada");
    TestLimits.limit(people, ring, "format=raw compare=always");
    bench.restart();
    assertThat(bench.view().missing()).contains("people 0 of 2", "only approvers who compare");
    assertThat(refusal("bo", approvals("bo", 600))).isEqualTo("approval:seen");

    for (String name : List.of("ada", "bo")) {
      for (String device : ALL.subList(0, 2)) {
        take(
            name,
            Approval.TYPE,
            TestLimits.stating(
                    Seen.MATCHED,
                    approval(name, device, 600),
                    AgentKind.PERSON,
                    people.signer(name))
                .jws()
                .text());
      }
    }
    play();
    assertThat(bench.view().state()).isEqualTo("signed");
  }
}
