package io.countersign.device;

import static io.countersign.device.Refusals.assertRefuses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.ledger.GrantSlots;
import io.countersign.device.internal.ledger.Slot;
import io.countersign.device.internal.log.LedgerSnapshot;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.MandateEnd;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestKeySignatures;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.PrepareUse;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.Revoke;
import io.countersign.protocol.wire.DeviceProtocol.Revoked;
import io.countersign.protocol.wire.DeviceProtocol.Veto;
import io.countersign.protocol.wire.DeviceProtocol.Vetoed;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import io.countersign.protocol.wire.Refusal.Code;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A device that is asked to sign under a batch or grant. */
class MandateDeviceTest {
  private static final String SELF = "device-1";
  private static final TestMandates MAKE = new TestMandates(Bench.TEST_RING, Bench.NOW);
  private static final Mandate BATCH = MAKE.batch("a.jar", "b.exe");
  private static final Mandate GRANT = MAKE.grant(300);

  private final TestPeople people = new TestPeople(Bench.TEST_RING);
  private final Ring ring = Bench.RING.snapshot();
  private final CoreDevice device = new CoreDevice(1, DeviceLimits.DEFAULT, Bench.vault(1), ring);

  private static TestAttempt attempt(SignedRequest request) {
    return new TestAttempt(request, Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 3));
  }

  private static TestAttempt attempt(Mandate mandate, String name) {
    return attempt(mandate, MAKE.use(mandate, name).sign(), 0);
  }

  private static TestAttempt attempt(Mandate mandate, SignedRequest use, int slot) {
    return new TestAttempt(
        use, attempt(use).plan(), Use.grantSlot(mandate.parent().request(), slot));
  }

  private static PrepareUse use(
      Mandate mandate, SignedRequest use, int slot, List<String> approvals) {
    TestAttempt attempt = attempt(mandate, use, slot);
    Octets content = TestMandates.content(use.request().name());
    return new PrepareUse(
        new Prepare(use.id(), use.jws().text(), content, attempt.plan(), attempt.hash(), approvals),
        TestMandates.slot(mandate, slot));
  }

  private static Prepare prepare(SignedRequest use, List<String> approvals) {
    Octets content = TestMandates.content(use.request().name());
    return Bench.prepare(use, attempt(use).plan(), content, approvals);
  }

  private static PrepareUse use(Mandate mandate, SignedRequest use, int slot) {
    return use(mandate, use, slot, Bench.approvals(mandate.parent(), 1));
  }

  private static PrepareUse use(Mandate mandate, String name, int slot) {
    return use(mandate, MAKE.use(mandate, name).sign(), slot);
  }

  private static PrepareUse use(Mandate mandate, String name, List<String> approvals) {
    return use(mandate, MAKE.use(mandate, name).sign(), 0, approvals);
  }

  private static Veto end(Mandate ended, Mandate named, String signer) {
    IdentitySigner identity = Bench.TEST_RING.identity(signer);
    String text = MandateEnd.sign(named.parent(), identity.publicKey().serial(), identity::sign);
    return new Veto(ended.parent().id(), ended.parent().jws().text(), text);
  }

  private Veto refusal(Mandate mandate, String person) {
    SignedRequest parent = mandate.parent();
    Dissent dissent =
        new Dissent(
            1,
            parent.id().hex(),
            SELF,
            parent.request().digest(),
            person,
            Dissent.REFUSE,
            "enough",
            Bench.NOW.getEpochSecond());
    String serial = ring.agent(person).orElseThrow().serial();
    return new Veto(
        parent.id(),
        parent.jws().text(),
        SignedDissent.sign(dissent, serial, people.signer(person)).jws().text());
  }

  private void rule(List<String> purposes, String names) {
    MachineRule rule = new MachineRule(List.of(), List.of(), purposes, List.of(names), 0);
    var machine = new AccessPolicy.Machine("agent-1-1", List.of(rule), "");
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(machine)));
  }

  @Test
  void signsEachEntryOfABatchAndEachDocumentOfAGrant() {
    for (Mandate mandate : List.of(BATCH, GRANT)) {
      device.ask(use(mandate, "a.jar", 0), Voted.class);
      device.ask(use(mandate, "b.exe", 1), Voted.class);
      device.restart();
      device.ask(attempt(mandate, "a.jar").signPartially(), PartiallySigned.class);
      device.ask(
          attempt(mandate, MAKE.use(mandate, "b.exe").sign(), 1).signPartially(),
          PartiallySigned.class);
    }
  }

  @Test
  void allSignersMustVoteForTheSameSlotOfAGrant() {
    SignedRequest request = MAKE.use(GRANT, "a.jar").sign();
    assertRefuses(
        device,
        new PrepareUse(use(GRANT, request, 0).prepare(), TestMandates.slot(GRANT, 1)),
        Code.BAD_REQUEST,
        "header:hash");

    device.ask(use(GRANT, request, 1), Voted.class);
    TestAttempt own = attempt(GRANT, request, 1);
    TestAttempt other = attempt(GRANT, request, 0);
    device.ask(own.signPartially(List.of(own.vote(1), other.vote(2), own.vote(3))), Refused.class);
    device.ask(own.signPartially(), PartiallySigned.class);
    device.restart();
    device.ask(own.prove(), DeviceProtocol.Proved.class);
    assertThat(own.header().salt()).isEqualTo(attempt(request).header().salt());
  }

  @Test
  void neverSignsTheBatchOrGrantItself() {
    for (Mandate mandate : List.of(BATCH, GRANT)) {
      SignedRequest parent = mandate.parent();
      Prepare itself =
          Bench.prepare(
              parent, attempt(parent).plan(), mandate.content(), Bench.approvals(parent, 1));
      assertRefuses(device, itself, Code.NOT_AUTHORIZED, "request:purpose");
    }
  }

  @Test
  void refusesWhatIsNotInTheList() {
    assertRefuses(device, use(BATCH, "c.jar", 0), Code.BAD_REQUEST, "mandate:entry");
    assertRefuses(device, use(BATCH, "a.jar", 1), Code.BAD_REQUEST, "mandate:entry");
    assertRefuses(device, use(BATCH, "a.jar", 2), Code.BAD_REQUEST, "mandate:slot");
    assertRefuses(device, use(BATCH, "a.jar", -1), Code.BAD_REQUEST, "mandate:slot");
  }

  @Test
  void refusesOtherBytesUnderAnEntrysName() {
    TestMandates.Draft renamed = MAKE.use(BATCH, "c.jar");
    renamed.name = "a.jar";
    SignedRequest request = renamed.sign();
    Prepare prepare =
        Bench.prepare(
            request,
            attempt(request).plan(),
            TestMandates.content("c.jar"),
            Bench.approvals(BATCH.parent(), 1));
    assertRefuses(
        device,
        new PrepareUse(prepare, TestMandates.slot(BATCH, 0)),
        Code.BAD_REQUEST,
        "mandate:entry");
  }

  @Test
  void refusesAnotherListThanTheApprovedOneAlsoWhenThatIsCached() {
    device.ask(use(BATCH, "a.jar", 0), Voted.class);
    Use other = new Use(BATCH.parent().jws().text(), MAKE.batch("c.jar", "b.exe").content(), 0);
    assertRefuses(
        device,
        new PrepareUse(use(BATCH, "c.jar", 0).prepare(), other),
        Code.BAD_REQUEST,
        "request:digest");
  }

  @Test
  void countsOnlyApprovalsOfThisMandateAtThisDevice() {
    for (List<String> approvals :
        List.of(
            Bench.approvals(BATCH.parent(), 1),
            Bench.approvals(GRANT.parent(), 2),
            Bench.approvals(GRANT.parent(), 1).subList(0, 1))) {
      assertRefuses(device, use(GRANT, "a.jar", approvals), Code.NOT_AUTHORIZED, "quorum");
    }
    assertRefuses(
        device,
        prepare(MAKE.use(GRANT, "a.jar").sign(), Bench.approvals(GRANT.parent(), 1)),
        Code.NOT_AUTHORIZED,
        "quorum");
  }

  @Test
  void refusesARequestThatWasNotMadeUnderTheGrant() {
    assertRefuses(
        device,
        use(GRANT, MAKE.use(MAKE.grant(1), "a.jar").sign(), 0),
        Code.BAD_REQUEST,
        "mandate:foreign");
  }

  @Test
  void refusesAGrantForAdminOrForTheAdminKey() {
    String json = new String(GRANT.content().toByteArray(), StandardCharsets.UTF_8);
    Prepare prepare = use(GRANT, "a.jar", 0).prepare();
    Octets admin = TestMandates.content(json.replace("document", "admin"));
    Use ofAdmin = new Use(MAKE.parent(TestRing.MAIN, Grant.PURPOSE, admin).jws().text(), admin, 0);
    assertRefuses(device, new PrepareUse(prepare, ofAdmin), Code.BAD_REQUEST, "grant");
    Octets swa = TestMandates.content(json.replace(TestRing.MAIN, RingRecord.SWA));
    Use ofSwa = new Use(MAKE.parent(RingRecord.SWA, Grant.PURPOSE, swa).jws().text(), swa, 0);
    assertRefuses(device, new PrepareUse(prepare, ofSwa), Code.BAD_REQUEST, "mandate:parent");
  }

  @Test
  void refusesAnotherPurposeThanTheGranted() {
    Mandate other = MAKE.of(Grant.PURPOSE, MAKE.terms(TestRing.REQUESTER, "jws", 1800, 1));
    assertRefuses(device, use(other, "a.jar", 0), Code.BAD_REQUEST, "mandate:purpose");
  }

  static Stream<Octets> keySignatures() {
    return Stream.concat(
        Stream.of(TestKeySignatures.ofType(0x18)),
        TestKeySignatures.inOtherVersions(0x1f).stream());
  }

  @ParameterizedTest
  @MethodSource("keySignatures")
  void noGrantCoversASignatureOverAnOpenPgpKey(Octets bytes) {
    assertRefuses(
        device, use(GRANT, TestKeySignatures.NAME, 0), Code.BAD_REQUEST, "mandate:purpose");
    TestMandates.Draft draft = MAKE.use(GRANT, "a.jar");
    draft.content = bytes;
    SignedRequest file = draft.sign();
    TestAttempt attempt = attempt(GRANT, file, 0);
    Prepare prepare =
        new Prepare(
            file.id(),
            file.jws().text(),
            draft.content,
            attempt.plan(),
            attempt.hash(),
            Bench.approvals(GRANT.parent(), 1));
    assertRefuses(
        device,
        new PrepareUse(prepare, TestMandates.slot(GRANT, 0)),
        Code.BAD_REQUEST,
        "mandate:purpose");
  }

  @ParameterizedTest
  @MethodSource("keySignatures")
  void anApprovalOfFilesCoversNoSignatureOverAnOpenPgpKey(Octets bytes) {
    Batch.Entry named = TestMandates.enclosing(TestKeySignatures.NAME, bytes);
    Batch.Entry posing =
        new Batch.Entry(
            "b.jar", "document", named.alg(), named.size(), named.digest(), Octets.EMPTY, null);
    for (Mandate batch :
        List.of(
            MAKE.batch(named, TestMandates.entry("a.jar")),
            MAKE.inRelease(named),
            MAKE.batch(posing))) {
      assertRefuses(device, firstEntry(batch, bytes), Code.BAD_REQUEST, "mandate:purpose");
    }
  }

  @Test
  void aBatchOfNothingButSignaturesOverKeysIsSigned() {
    Octets bytes = TestKeySignatures.ofType(0x13);
    Batch.Entry entry = TestMandates.enclosing(TestKeySignatures.NAME, bytes);

    assertThat(device.ask(firstEntry(MAKE.batch(entry, entry), bytes)))
        .singleElement()
        .isInstanceOf(Voted.class);
  }

  private static PrepareUse firstEntry(Mandate batch, Octets bytes) {
    TestMandates.Draft draft = MAKE.use(batch, batch.entries().get(0).name());
    draft.content = bytes;
    SignedRequest use = draft.sign();
    TestAttempt attempt = attempt(batch, use, 0);
    List<String> approvals = Bench.approvals(batch.parent(), 1);
    return new PrepareUse(
        new Prepare(use.id(), use.jws().text(), bytes, attempt.plan(), attempt.hash(), approvals),
        TestMandates.slot(batch, 0));
  }

  @Test
  void aUseDoesNotOutliveItsGrant() {
    TestMandates.Draft longer = MAKE.use(GRANT, "a.jar");
    longer.notAfter += 60;
    assertRefuses(device, use(GRANT, longer.sign(), 0), Code.BAD_REQUEST, "mandate:validity");
    device.now = Bench.NOW.plusSeconds(1801);
    assertRefuses(device, use(GRANT, longer.sign(), 0), Code.EXPIRED, "mandate:expired");
  }

  @Test
  void aUseDoesNotOutliveTheApprovals() {
    String brief =
        Bench.signed(
            "agent-1-1",
            "agent-1-1",
            Bench.approvalOf("agent-1-1", GRANT.parent(), 1, Bench.NOW.getEpochSecond() + 60));
    List<String> approvals = List.of(brief, Bench.approval("agent-1-2", GRANT.parent(), 1));
    device.ask(use(GRANT, "a.jar", approvals), Voted.class);
    device.now = Bench.NOW.plusSeconds(61);
    assertRefuses(
        device, attempt(GRANT, "a.jar").signPartially(), Code.ATTEMPT_USED, "approval:expired");
    assertRefuses(device, use(GRANT, "b.exe", approvals), Code.NOT_AUTHORIZED, "quorum");
  }

  @Test
  void aSlotStaysWithItsDocumentAcrossARestart() {
    device.ask(use(GRANT, "a.jar", 299), Voted.class);
    device.restart();
    assertRefuses(device, use(GRANT, "b.exe", 299), Code.NOT_AUTHORIZED, "mandate:slot-used");
    assertRefuses(device, use(GRANT, "b.exe", 300), Code.BAD_REQUEST, "mandate:slot");
    TestMandates.Draft again = MAKE.use(GRANT, "a.jar");
    again.nonce = Mandate.nonce(GRANT.parent().id(), 8);
    device.ask(use(GRANT, again.sign(), 299), Voted.class);
    device.ask(use(GRANT, "b.exe", 43), Voted.class);
  }

  @Test
  void aSnapshotKeepsEverySlot() {
    List<Integer> used = List.of(0, 255, 256, 299);
    used.forEach(slot -> device.ask(use(GRANT, "file-" + slot, slot), Voted.class));
    AttemptLedger ledger = AttemptLedger.EMPTY;
    for (LogEntry entry : LedgerSnapshot.entries(device.state().ledger()).toList()) {
      ledger = LedgerSnapshot.restored(ledger, LogRecord.of(Bench.NOW, entry));
    }
    AttemptLedger restored = ledger;
    for (int slot : used) {
      restored.requireSlot(
          Slot.of(GRANT, slot, List.of()), MAKE.use(GRANT, "file-" + slot).request());
      assertThatThrownBy(() ->
              restored.requireSlot(
                  Slot.of(GRANT, slot, List.of()), MAKE.use(GRANT, "other").request()))
          .hasMessageContaining("mandate:slot-used");
    }
  }

  @Test
  void aClockThatGoesBackDoesNotReviveAForgottenGrant() {
    TestMandates.Draft brief = MAKE.use(GRANT, "a.jar");
    brief.notAfter = Bench.NOW.getEpochSecond() + 60;
    device.ask(use(GRANT, brief.sign(), 0), Voted.class);
    device.timeGoesBy(Duration.ofMinutes(29));
    assertRefuses(device, use(GRANT, "b.exe", 0), Code.NOT_AUTHORIZED, "mandate:slot-used");
    device.timeGoesBy(Duration.ofDays(1));
    assertThat(device.state().ledger().grants().all()).isEmpty();
    device.now = Bench.NOW;
    assertRefuses(device, use(GRANT, "b.exe", 0), Code.EXPIRED, "mandate:expired");
  }

  @Test
  void aFullDeviceRefusesNewGrantsAndServesTheOthersUntilOneIsEnded() {
    Mandate last = GRANT;
    for (int i = 0; i < GrantSlots.MAX_SLOTS / Grant.MAX_COUNT; i++) {
      last = MAKE.grant(Grant.MAX_COUNT - i);
      device.ask(use(last, "a.jar", 0), Voted.class);
    }
    assertRefuses(device, use(GRANT, "a.jar", 0), Code.BUSY, "mandate:full");
    device.ask(use(last, "b.exe", 9000), Voted.class);
    device.ask(end(last, last, TestRing.REQUESTER), Vetoed.class);
    device.ask(use(GRANT, "a.jar", 0), Voted.class);
  }

  @Test
  void onlyItsRequesterEndsAMandateAndThatStopsUsesUnderWay() {
    device.ask(use(GRANT, "a.jar", 0), Voted.class);
    assertRefuses(device, end(GRANT, GRANT, TestRing.COORDINATOR), Code.BAD_REQUEST, "mandate:end");
    assertRefuses(device, end(GRANT, BATCH, TestRing.REQUESTER), Code.BAD_REQUEST, "mandate:end");
    device.ask(end(GRANT, GRANT, TestRing.REQUESTER), Vetoed.class);
    device.restart();
    assertRefuses(device, attempt(GRANT, "a.jar").signPartially(), Code.EXPIRED, "request:vetoed");
    assertRefuses(device, use(GRANT, "b.exe", 0), Code.EXPIRED, "request:vetoed");
  }

  @Test
  void aResultIsWithheldIfTheBatchEndsDuringItsComputation() {
    device.holdingComputations().ask(use(BATCH, "a.jar", 0), Voted.class);
    device.ask(attempt(BATCH, "a.jar").signPartially());
    device.ask(end(BATCH, BATCH, TestRing.REQUESTER), Vetoed.class);
    assertThat(device.compute()).singleElement().isInstanceOf(Refused.class);
  }

  @Test
  void aPersonEndsAGrantEvenIfTheKeyHasNoVeto() {
    people.take(ring, people.add(RingChange.of(ring), "ada", List.of(SELF)));
    assertRefuses(device, refusal(BATCH, "ada"), Code.EXPIRED, "dissent:veto");
    device.ask(refusal(GRANT, "ada"), Vetoed.class);
    assertRefuses(device, use(GRANT, "a.jar", 0), Code.EXPIRED, "request:vetoed");
  }

  @Test
  void aRevokedDelegationEndsItsApprovalOfAGrant() {
    RingChange change = RingChange.of(ring);
    List.of("ada", "bo", "cy").forEach(name -> people.add(change, name, List.of(SELF)));
    people.take(ring, change);
    TestDelegation acts = new TestDelegation(people, ring);
    String terms = acts.plain("ada", "bo", Bench.NOW.plusSeconds(600));
    List<String> approvals =
        List.of(
            acts.approve("ada", SELF, GRANT.parent(), "", new Via(terms, List.of())).jws().text(),
            people.approve(ring, "cy", SELF, GRANT.parent(), "").jws().text());
    device.ask(use(GRANT, "a.jar", approvals), Voted.class);
    Octets id = Octets.ofHex(DelegationCertificate.read(terms).id());
    device.ask(new Revoke(id, acts.revocation(terms)), Revoked.class);

    assertRefuses(
        device, attempt(GRANT, "a.jar").signPartially(), Code.ATTEMPT_USED, "delegation:revoked");
    assertRefuses(
        device,
        use(GRANT, MAKE.use(GRANT, "b.exe").sign(), 1, approvals),
        Code.NOT_AUTHORIZED,
        "quorum");
  }

  @Test
  void besidePeopleAMachineWithoutRulesCountsForABatchAndNotForAGrant() {
    people.take(ring, people.add(RingChange.of(ring), "ada", List.of(SELF)));
    device.ask(use(BATCH, "a.jar", 0), Voted.class);
    assertRefuses(device, use(GRANT, "a.jar", 0), Code.NOT_AUTHORIZED, "quorum");
  }

  @Test
  void aMachineCountsOnlyForTheUsesThatItsRulesAllow() {
    rule(List.of(), "*.jar");
    device.ask(use(BATCH, "a.jar", 0), Voted.class);
    assertRefuses(device, use(BATCH, "b.exe", 1), Code.NOT_AUTHORIZED, "quorum");
    assertRefuses(device, use(GRANT, "a.jar", 0), Code.NOT_AUTHORIZED, "quorum");
    rule(List.of("grant", "jws"), "*.jar");
    assertRefuses(device, use(GRANT, "a.jar", 0), Code.NOT_AUTHORIZED, "quorum");
    rule(List.of("grant"), "*.jar");
    device.ask(use(GRANT, "a.jar", 0), Voted.class);
    assertRefuses(device, use(GRANT, "b.exe", 1), Code.NOT_AUTHORIZED, "quorum");
  }

  @Test
  void theApprovalsAreJudgedAgainAsThoseOfTheGrant() {
    device.ask(use(GRANT, "a.jar", 0), Voted.class);
    rule(List.of("document"), "*.jar");
    device.restart();
    assertRefuses(
        device, attempt(GRANT, "a.jar").signPartially(), Code.ATTEMPT_USED, "approval:rule");
  }
}
