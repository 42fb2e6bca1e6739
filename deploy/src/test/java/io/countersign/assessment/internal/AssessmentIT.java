package io.countersign.assessment.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.update.RingView;
import io.countersign.admin.internal.session.RequesterFiles;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.Margin;
import io.countersign.assessment.internal.facts.PartyState;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.assessment.internal.findings.OrphanFindings;
import io.countersign.assessment.internal.findings.StandbyFindings;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.cli.internal.unlock.LockText;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.access.UnlockHint;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipt;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.LockState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each situation gives one finding, and each command of its cure parses. */
class AssessmentIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String MAIN = TestRing.MAIN;
  private static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");

  private final TestPeople people = new TestPeople(MADE);
  private final Ring ring = MADE.freshRing();
  private final TestReports reports = new TestReports(ring);

  @BeforeEach
  void handOver() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
  }

  /** Leaves out the advice to upgrade, which each of these older rings gets. */
  private static Assessment ofOlderRing(Facts facts) {
    Assessment all = Assessment.of(facts);
    return new Assessment(
        all.margins(),
        all.findings().stream().filter(one -> !one.has(FindingCause.RING_OUTDATED)).toList(),
        all.parties(),
        all.sites());
  }

  @Test
  void anOlderRingOnOneMachineIsToldToUpgrade() {
    assertThat(Assessment.of(reports.facts()).findings())
        .map(AssessmentIT::commands)
        .containsExactly(List.of("ring upgrade"));
    people.upgrade(ring, 6);
    assertThat(Assessment.of(reports.facts()).findings()).isEmpty();
  }

  private Assessment assessment() {
    Assessment found = ofOlderRing(reports.facts());
    found.findings().stream()
        .flatMap(finding -> finding.cure().stream())
        .filter(step -> !step.command().isEmpty())
        .map(step -> step.command().toArray(String[]::new))
        .forEach(words ->
            assertThat(CountersignCommand.commandLine(words).parseArgs(words).unmatched())
                .isEmpty());
    return found;
  }

  private List<Finding> with(String cause) {
    return assessment().findings().stream().filter(one -> one.cause().equals(cause)).toList();
  }

  private Finding only(String cause, State state) {
    List<Finding> found = assessment().findings();
    assertThat(found).extracting(Finding::cause).containsExactly(cause);
    assertThat(found.get(0).state()).isEqualTo(state);
    return found.get(0);
  }

  private static List<String> commands(Finding finding) {
    return finding.cure().stream()
        .filter(step -> !step.command().isEmpty())
        .map(step -> String.join(" ", step.command()))
        .filter(line -> !line.startsWith("ring join") && !line.startsWith("backup seal"))
        .map(line -> line.replace(".join", ""))
        .toList();
  }

  private int margin() {
    return assessment().margins().stream()
        .filter(m -> m.key().equals(MAIN))
        .findFirst()
        .orElseThrow()
        .spare();
  }

  private void lock(String mode) {
    people.take(ring, RingChange.of(ring).custody(custody -> custody.withUnlock(MAIN, mode)));
    DEVICES.forEach(device -> reports.lock(device, LockState.LOCKED, "", "ada", "bo", "cy"));
  }

  private void backUp(String device, String... custodians) {
    List<Custody.Custodian> cards =
        Stream.of(custodians)
            .map(
                name -> new Custody.Custodian(name, Octets.of(people.agreement(name).spki()).hex()))
            .toList();
    Custody.Copy copy =
        CopyEntries.draft(ring, ring.party(device).orElseThrow(), Custody.Copy.BACKUP, 2, cards);
    people.take(ring, RingChange.of(ring).custody(custody -> custody.with(copy)));
  }

  @Test
  void aRevokedPersonsRequesterIsReportedUntilItIsLinkedToAnother() {
    people.upgrade(ring, 6);
    people.take(ring, TestPeople.link(ring, "cy"));
    assertThat(with("requester-orphaned")).isEmpty();

    people.take(ring, RingChange.of(ring).revoke("cy"));
    List<Finding> found = with("requester-orphaned");
    assertThat(found).hasSize(1).isEqualTo(OrphanFindings.afterRevoking(ring, "cy"));
    assertThat(commands(found.get(0)))
        .containsExactly("member revoke cy", "member rights operator --person PERSON");
    assertThat(OrphanFindings.afterRevoking(ring, "bo")).isEmpty();

    var proposing = new AccessPolicy.Requester(TestRing.REQUESTER, "cy", List.of("swa"));
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(proposing)));
    assertThat(commands(with("requester-orphaned").get(0)))
        .containsExactly(
            "member revoke operator", "member rights operator --person PERSON --key KEYS");

    people.take(ring, TestPeople.link(ring, "bo"));
    assertThat(with("requester-orphaned")).isEmpty();
  }

  @Test
  void theEndOfAConsolesCertificateIsAnnounced() {
    reports.signs(
        List.of(
            new SignOfLife("agents-1/console", SignOfLife.UP, -1, "1970-01-21T00:00:00Z"),
            new SignOfLife("agents-2/console", SignOfLife.UP, -1, "1970-01-23T00:00:00Z"),
            new SignOfLife("agents-3/console", SignOfLife.UP, -1, "1969-12-31T00:00:00Z")));
    assertThat(with("console-tls-expiring"))
        .extracting(Finding::subject)
        .containsExactly("console of agents-1");
    assertThat(with("console-tls-expired"))
        .extracting(Finding::subject)
        .containsExactly("console of agents-3");
  }

  @Test
  void aHotStandbyIsStaleOnceItsReceiptsStop() {
    Custody.Copy copy = CopyEntries.hot(ring, "device-1", people.enrol("spare"));
    people.take(ring, RingChange.of(ring).custody(custody -> custody.with(copy)));
    String receipt =
        CopyReceipt.sign(
            ring,
            copy.id(),
            "file",
            TestRing.REQUESTER,
            MADE.identity(TestRing.REQUESTER),
            Instant.EPOCH);
    CopyReceipts receipts = CopyReceipts.NONE.with(ring, List.of(receipt));
    Facts late =
        new Facts(ring, Instant.ofEpochSecond(301), Optional.empty(), List.of()).with(receipts);

    assertThat(new StandbyFindings(ring, CopyReceipts.NONE, Instant.EPOCH).find())
        .extracting(Finding::state)
        .containsExactly(State.ADVICE);
    assertThat(new StandbyFindings(ring, receipts, Instant.ofEpochSecond(300)).find()).isEmpty();
    assertThat(Assessment.of(late).findings())
        .anyMatch(one -> one.has(FindingCause.STANDBY_STALE) && one.state().isFault());
    assertThat(late.copies()).extracting(CopyState::restorable).containsExactly(false);
  }

  @Test
  void aCoordinatorThatHasJustStartedSuggestsNoRepair() {
    reports.state("down", "device-1").signs(List.of());
    assertThat(commands(with("device-down").get(0))).isNotEmpty();

    reports.signs(List.of(new SignOfLife("hub", SignOfLife.STARTING, 0, "")));
    assertThat(commands(with("device-down").get(0))).isEmpty();
    assertThat(with("device-down").get(0).state()).isEqualTo(State.UNKNOWN);
  }

  @Test
  void aRollbackOnThisMachineReplacesTheAdviceToStart() {
    reports.state("down", "device-1");
    Finding halted =
        Finding.of(
            FindingCause.NODE_ROLLED_BACK,
            Wording.subject(ring.party("device-1").orElseThrow()),
            State.NEEDS_STEP,
            "has halted");
    assertThat(assessment().with(List.of(halted)).findings()).containsExactly(halted);
  }

  @Test
  void aHealthyRingHasNoFinding() {
    lock(Custody.Storage.REQUEST);
    assertThat(assessment().findings()).isEmpty();
    assertThat(margin()).isEqualTo(1);
  }

  @Test
  void aLostLockCostsTheMargin() {
    lock(Custody.Storage.REQUEST);
    reports.lock("device-1", LockState.LOCKED, "lost", "ada");

    Finding found = only("lock-lost", State.NEEDS_STEP);
    assertThat(margin()).isZero();
    assertThat(found.text()).endsWith("one more loss and key main cannot sign");
    assertThat(commands(found)).containsExactly("device replace device-1 --with device-4");
  }

  @Test
  void aKeyWithTooFewLocksIsLostAndHidesItsSymptoms() {
    lock(Custody.Storage.REQUEST);
    people.take(ring, RingChange.of(ring).refresh(MAIN));
    reports
        .lock("device-1", LockState.LOCKED, "lost", "ada")
        .lock("device-2", LockState.LOCKED, "lost");
    reports.blocked("device-1", "refused");

    assertThat(commands(only("key-lost", State.LOST)))
        .containsExactly("key reshare main --cancel", "key delete main");
  }

  @Test
  void aDeviceThatIsAwayMayStillHaveItsLock() {
    lock(Custody.Storage.REQUEST);
    reports.lock("device-1", LockState.LOCKED, "lost", "ada").state("down", "device-2");

    assertThat(assessment().findings()).extracting(Finding::state).containsOnly(State.NEEDS_STEP);
    assertThat(margin()).isEqualTo(-1);
  }

  @Test
  void aKeyThatDependsOnALostDirectoryIsGivenUpByName() {
    lock(Custody.Storage.REQUEST);
    reports.lock("device-1", LockState.LOCKED, "lost", "ada").state("down", "device-2");

    assertThat(assessment().findings().stream().flatMap(one -> commands(one).stream()))
        .contains("member revoke device-2 --lose-key main")
        .noneMatch(line -> line.startsWith("device replace"));
  }

  @Test
  void aLockForEarlierCardsDependsOnThoseCards() {
    lock(Custody.Storage.REQUEST);
    DEVICES.forEach(one -> reports.lock(one, LockState.LOCKED, "for earlier cards", "ada", "bo"));

    assertThat(commands(only("lock-behind", State.NEEDS_STEP))).containsExactly("key unlock main");
    assertThat(assessment().margins()).anyMatch(one -> one.needed().equals(List.of("ada", "bo")));
  }

  /** Leaves one lock to cy and the role desk, whose only holder has left. */
  private void vacateRole(String mode) {
    people.take(ring, people.add(RingChange.of(ring), "dee", DEVICES));
    people.take(
        ring,
        new TestDelegation(people, ring).addRole(RingChange.of(ring), "desk", DEVICES, "dee"));
    people.take(ring, RingChange.of(ring).revoke("dee"));
    lock(mode);
    reports.lock("device-1", LockState.LOCKED, "for earlier cards", "cy", "desk");
  }

  private void assertHandsOverTheRole(String cause) {
    assertThat(assessment().findings())
        .filteredOn(one -> one.cause().equals(cause))
        .singleElement()
        .satisfies(one ->
            assertThat(commands(one))
                .startsWith("member add-role desk --holders ada", "key unlock main"));
  }

  @Test
  void aVacantRoleGetsAHolderBeforeItsLockIsRenewed() {
    vacateRole(Custody.Storage.REQUEST);
    assertHandsOverTheRole("lock-behind");
  }

  @Test
  void aVacantRoleGetsAHolderBeforeItsDeviceIsArmed() {
    vacateRole(Custody.Storage.ARMING);
    assertHandsOverTheRole("key-locked");
  }

  @Test
  void aVacantRoleGetsAHolderBeforeItsDeviceIsBackedUp() {
    backUp("device-1", "ada", "bo");
    vacateRole(Custody.Storage.REQUEST);
    people.take(ring, RingChange.of(ring).revoke("bo"));
    assertHandsOverTheRole("backup-due");
  }

  @Test
  void aVacantRoleGetsAHolderOnlyIfAResharingWaitsForItsLock() {
    vacateRole(Custody.Storage.REQUEST);
    people.take(ring, RingChange.of(ring).refresh(MAIN));
    reports.blocked("device-1", "locked");
    assertHandsOverTheRole("resharing-locked");

    reports.lock("device-1", LockState.LOCKED, "", "ada", "bo", "cy");
    reports.lock("device-2", LockState.LOCKED, "for earlier cards", "cy", "desk");
    assertThat(commands(only("resharing-locked", State.NEEDS_STEP)))
        .containsExactly("key unlock main");
  }

  @Test
  void aKeyThatIsArmedOnTooFewDevicesNeedsAnUnlock() {
    lock(Custody.Storage.ARMING);
    reports.lock("device-1", LockState.ARMED, "", "ada", "bo", "cy");
    assertThat(commands(only("key-locked", State.NEEDS_STEP))).containsExactly("key unlock main");

    reports.lock("device-2", LockState.ARMED, "", "ada", "bo", "cy");
    only("key-locked", State.ADVICE);
  }

  @Test
  void aKeyThatIsOpenOnlyForItsResharingNeedsAnUnlock() {
    lock(Custody.Storage.ARMING);
    people.take(ring, RingChange.of(ring).refresh(MAIN));
    reports.underWay();
    reports.lock("device-1", LockState.HELD, "", "ada", "bo", "cy");
    reports.lock("device-2", LockState.HELD, "", "ada", "bo", "cy");

    assertThat(assessment().findings())
        .extracting(one -> one.cause() + " " + one.state().name())
        .containsExactlyInAnyOrder("resharing ADVICE", "key-locked NEEDS_STEP");
  }

  @Test
  void anOldCopyOfADeviceIsReplacedAfterThePendingOrderIsCancelled() {
    people.take(ring, RingChange.of(ring).refresh(MAIN));
    reports.condition(DeviceCondition.SHARE_MISSING, "device-2").blocked("device-2", "refused");

    Finding found = only("share-missing", State.NEEDS_STEP);
    assertThat(found.text()).doesNotContain("guard").contains("resharing of key main stands still");
    assertThat(commands(found))
        .containsExactly("key reshare main --cancel", "device replace device-2 --with device-4");
  }

  @Test
  void belowTheThresholdOnlyACopyHelpsUntilItIsStale() {
    backUp("device-1", "ada", "bo");
    reports.condition(DeviceCondition.SHARE_MISSING, "device-1", "device-2");
    assertThat(commands(only("share-missing", State.NEEDS_STEP)))
        .contains("backup restore FILE --card CARD --card CARD --replace");

    for (String key : List.of(MAIN, RingRecord.SWA)) {
      people.take(ring, RingChange.of(ring).refresh(key));
      new TestResharing(MADE).commit(ring, key);
    }
    assertThat(commands(only("share-missing", State.NEEDS_STEP))).isEmpty();
  }

  @Test
  void aDeviceThatIsDownExplainsTheMarginAndTheResharing() {
    reports.state("down", "device-3").blocked("device-3", "down");

    Finding found = only("device-down", State.NEEDS_STEP);
    assertThat(found.text()).contains("one more loss", "stands still");
    assertThat(found.cure().get(0).condition()).isEmpty();
    assertThat(found.sentence())
        .contains("if its directory is lost, run 'countersign device replace device-3");
  }

  /** Gives the first devices tokens with these serial numbers, the first of them in this state. */
  private void tokens(String state, String... serials) {
    reports
        .signs(allUpBut(""))
        .tokens(
            IntStream.range(0, serials.length)
                .mapToObj(i ->
                    new DeviceToken(
                        DEVICES.get(i),
                        i == 0 ? state : DeviceToken.WORKS,
                        "HSM, t, " + serials[i],
                        "key" + i))
                .toList());
  }

  @Test
  void eachProblemOfATokenIsOneFindingWithACure() {
    DEVICES.subList(1, 3).forEach(device -> backUp(device, "ada", "bo", "cy"));
    tokens(DeviceToken.WORKS, "10", "20", "30");
    assertThat(assessment().findings()).isEmpty();
    for (TokenProblem problem : TokenProblem.values()) {
      boolean slow = problem == TokenProblem.SLOW;
      tokens(DeviceToken.label(problem), "10", "20", "30");
      reports.state(slow ? "up" : "no-shares", "device-1");
      assertThat(
              only("token-" + DeviceToken.label(problem), slow ? State.ADVICE : State.NEEDS_STEP)
                  .cure()
                  .get(0)
                  .condition())
          .isEmpty();
    }
  }

  @Test
  void aSilentDeviceThatHadATokenMayWaitForIt() {
    tokens(DeviceToken.UNKNOWN, "10");
    reports.state("down", "device-1", "device-2");
    List<Finding> down = with("device-down");
    assertThat(down.get(0).sentence())
        .contains("cannot start without its token", "connect or unlock the token");
    assertThat(down.get(1).sentence()).doesNotContain("its token");
  }

  @Test
  void aDeviceThatIsPausedAtItsSiteIsNoSpare() {
    reports.condition(DeviceCondition.PAUSED, "device-1").state("up", "device-1");
    assertThat(margin()).isZero();
    reports.state("down", "device-2");
    assertThat(margin()).isEqualTo(-1);
    assertThat(with("device-down").get(0).sentence()).contains("; key main cannot sign");
  }

  @Test
  void anUpdateWaitsForAPausedDeviceOnlyIfItWouldStopAKey() {
    reports.condition(DeviceCondition.PAUSED, "device-1").state("up", "device-1");
    assertThat(whyNeeded("device-1")).isEmpty();
    assertThat(whyNeeded("device-2")).contains("key main could not sign", "paused");
    reports.condition(DeviceCondition.PAUSED, "device-3").state("up", "device-3");
    assertThat(whyNeeded("device-2")).isEmpty();
  }

  private String whyNeeded(String node) {
    return new RingView(ring, reports.facts().reports().orElseThrow().status(), Set.of())
        .whyNeeded(ring.party(node).orElseThrow())
        .orElse("");
  }

  @Test
  void aLostTokenIsRestoredUnderANewOne() {
    DEVICES.forEach(device -> backUp(device, "ada", "bo", "cy"));
    tokens("replaced", "10", "20", "30");
    assertThat(only("token-replaced", State.NEEDS_STEP).sentence())
        .contains("until it stops", "--replace --token URI");
  }

  @Test
  void aKeyMustOutliveAllTokens() {
    tokens(DeviceToken.WORKS, "10", "20", "30");
    backUp("device-1", "ada", "bo", "cy");
    assertThat(commands(only("token-without-backup", State.NEEDS_STEP)))
        .containsExactly(
            "backup agents-1 device-2 agents-2 device-3 agents-3 coordinator-1 --custodians NAMES --need 2");
    backUp("device-2", "ada", "bo", "cy");
    assertThat(assessment().findings()).isEmpty();
    assertThat(Assessment.of(reports.facts().with(CopyReceipts.NONE)).findings())
        .extracting(Finding::cause)
        .contains("token-without-backup");
  }

  @Test
  void aThresholdOfDevicesMustNotShareAToken() {
    DEVICES.forEach(device -> backUp(device, "ada", "bo", "cy"));
    tokens(DeviceToken.WORKS, "10", "20", "10");
    assertThat(only("token-shared", State.ADVICE).subject())
        .isEqualTo("devices device-1, device-3");
  }

  @Test
  void aShareThatIsOnlyInMemoryIsRefreshed() {
    reports.condition(DeviceCondition.SHARE_NOT_STORED, "device-1");

    assertThat(only("share-not-stored", State.NEEDS_STEP).sentence())
        .contains("do not stop it", "countersign key refresh");
  }

  @Test
  void aRestoredDeviceCountsOnlyForTheAdminKey() {
    reports.condition(DeviceCondition.RESTORE_UNCONFIRMED, "device-1");

    assertThat(only("restore-unconfirmed", State.NEEDS_STEP).text())
        .endsWith("key main cannot sign");
  }

  @Test
  void aCustodianWhoLeftIsNotNamedAgain() {
    backUp("device-1", "ada", "bo", "cy");
    backUp("device-2", "ada", "cy");
    people.take(ring, people.add(RingChange.of(ring).revoke("cy"), "dee", DEVICES));

    assertThat(commands(only("backup-due", State.NEEDS_STEP)))
        .containsExactly(
            "backup device-1 --custodians ada,bo,dee --need 2",
            "backup device-2 --custodians ada,bo --need 2");
  }

  @Test
  void aReplacementNeedsABackupLikeItsPredecessors() {
    backUp("device-1", "bo", "cy");
    backUp("device-2", "ada", "bo");
    replaceFirstDevice();

    assertThat(commands(only("backup-due", State.NEEDS_STEP)))
        .containsExactly("backup device-2", "backup device-4 --custodians bo,cy --need 2");
  }

  @Test
  void aSecondDeviceGetsOtherCustodians() {
    backUp("device-2", "ada", "bo");
    replaceFirstDevice();

    assertThat(commands(only("backup-due", State.NEEDS_STEP)))
        .endsWith("backup device-4 --custodians cy,ENROLMENT --need 2");
  }

  private void replaceFirstDevice() {
    TestResharing resharing = new TestResharing(MADE);
    RingChange change = RingChange.of(ring).put(resharing.newDevice("device-4")).retire("device-1");
    ring.record().agents().stream()
        .filter(one -> one.device().equals("device-1") && one.node().isEmpty())
        .forEach(one ->
            change.put(
                new RingRecord.AgentEntry(
                    one.name(), "device-4", "", one.userKey(), one.notAfter(), false, List.of())));
    List<Custody.Holder> holders =
        Stream.of("device-4", "device-2", "device-3")
            .map(device -> new Custody.Holder(device, 2, List.of("ada", "bo", "cy")))
            .toList();
    people.take(ring, change.reshare(MAIN, 2, holders).reshare(RingRecord.SWA, 2, holders));
    resharing.commit(ring, MAIN);
    resharing.commit(ring, RingRecord.SWA);
  }

  @Test
  void theOnlyRequestersPersonDoesNotCount() {
    people.take(ring, TestPeople.link(ring, "ada").revoke(TestRing.VISITOR));
    assertThat(only("no-spare-approver", State.ADVICE).text()).endsWith("each of bo, cy");

    people.take(ring, RingChange.of(ring).revoke("cy"));
    Finding worst = assessment().findings().get(0);
    assertThat(worst.state()).isEqualTo(State.NEEDS_STEP);
    assertThat(worst.text()).endsWith("the requests of operator cannot be approved by ada");
    assertThat(commands(worst)).containsExactly("member add ENROLMENT --device all --key main");
    assertThat(margin()).isNegative();
    assertThat(Margin.of(reports.facts().reports().orElseThrow().status(), ring))
        .allMatch(ofNodes -> ofNodes.spare() == 1);
  }

  @Test
  void aKeyWithoutARequesterCannotSign() {
    var rights = new AccessPolicy.Requester(TestRing.REQUESTER, "", List.of(RingRecord.SWA));
    people.take(ring, RingChange.of(ring).revoke(TestRing.VISITOR).policy(all -> all.with(rights)));

    only("no-requester", State.ADVICE);
    assertThat(margin()).isNegative();
  }

  @Test
  void machinesCountOnlyForARequestThatAllTheirRulesAllow() {
    Ring machines = GeneratedRing.MADE.freshRing();
    TestPeople signer = new TestPeople(GeneratedRing.MADE);
    RingChange change = RingChange.of(machines);
    var admin = new MachineRule(List.of(), List.of(RingRecord.SWA), List.of(), List.of(), 0);
    for (String name : machines.record().cards().keySet()) {
      var rule =
          new MachineRule(
              List.of(TestRing.VISITOR),
              List.of(MAIN),
              List.of(),
              List.of(name.endsWith("1") ? "app-*" : "*.rpm"),
              0);
      change.policy(all -> all.with(new AccessPolicy.Machine(name, List.of(admin, rule), "")));
    }
    signer.take(machines, change);
    assertThat(ofOlderRing(new TestReports(machines).facts()).findings()).isEmpty();

    signer.take(machines, RingChange.of(machines).revoke(TestRing.VISITOR));
    assertThat(ofOlderRing(new TestReports(machines).facts()).findings())
        .extracting(Finding::cause)
        .containsExactly("no-quorum");
  }

  @Test
  void aLockThatNeedsTheRequestersPersonIsOpenedWithACard() {
    people.upgrade(ring);
    people.take(ring, TestPeople.link(ring, "ada").revoke(TestRing.VISITOR));
    lock(Custody.Storage.REQUEST);
    DEVICES.forEach(one -> reports.lock(one, LockState.LOCKED, "for earlier cards", "ada", "bo"));

    assertThat(assessment().isGood()).isFalse();
    assertThat(commands(assessment().findings().get(0)))
        .containsExactly("key unlock main --card CARD --connection CONNECTION");
  }

  @Test
  void hintsNameTheCardThatAnUnlockNeeds() {
    people.upgrade(ring);
    people.take(ring, TestPeople.link(ring, "ada").revoke(TestRing.VISITOR));
    lock(Custody.Storage.ARMING);
    reports.lock("device-1", LockState.LOCKED, "for earlier cards", "ada", "bo");
    assertThat(LockText.lines(reports.facts().reports().orElseThrow().locks(), ring).get(0))
        .contains("key unlock main --card CARD --connection FILE'");
  }

  @Test
  void hintsNameAVacantRoleBeforeTheUnlock() {
    vacateRole(Custody.Storage.ARMING);
    assertThat(LockText.lines(reports.facts().reports().orElseThrow().locks(), ring).get(0))
        .contains("give the role desk another holder");
    assertThat(UnlockHint.of(ring, MAIN, List.of("bo", "cy", "desk"), 2))
        .isEqualTo("run 'countersign key unlock main'");
  }

  @Test
  void aRequesterThatWasLostWithACardIsRestoredAndThenReplaced(@TempDir Path home)
      throws InterruptedException {
    Finding found = RequesterFiles.finding(RingFolder.of(home, "team")).orElseThrow();

    assertThat(commands(found))
        .map(line -> line.split(" ", -1))
        .allMatch(
            words -> CountersignCommand.commandLine(words).parseArgs(words).unmatched().isEmpty())
        .map(words -> words[1])
        .containsExactly("replace", "restore", "replace-card", "replace");
  }

  @Test
  void peopleWhoAreAllNeededAreNamedOnce() {
    people.take(ring, RingChange.of(ring).revoke("cy"));

    assertThat(only("no-spare-approver", State.ADVICE).text()).endsWith("each of ada, bo");
  }

  @Test
  void aCoordinatorWithFewerRecordsLeavesTheMarginsUnknown() {
    Facts before = reports.facts();
    backUp("device-1", "ada", "bo");

    Assessment found = ofOlderRing(before);
    assertThat(found.margins()).isEmpty();
    assertThat(found.findings()).extracting(Finding::cause).containsExactly("coordinator-behind");
  }

  @Test
  void anAdminKeyThatHalfOfTheDevicesCanUseIsNoted() {
    assertThat(Assessment.of(new TestReports(TestRing.of(2, 4, 2, 2).ring()).facts()).findings())
        .anyMatch(one -> commands(one).equals(List.of("key reshare swa --threshold 3")));
  }

  private List<SignOfLife> allUpBut(String name) {
    return ring.parties().stream()
        .filter(party -> !party.name().equals(name))
        .map(party -> new SignOfLife(party.name(), SignOfLife.UP, 0, ""))
        .toList();
  }

  @Test
  void aNodeWithoutEvidenceIsNotGood() {
    reports.signs(allUpBut(""));
    assertThat(assessment().isGood()).isTrue();
    assertThat(assessment().parties())
        .extracting(PartyState::name)
        .containsAll(DEVICES)
        .contains("ada")
        .doesNotHaveDuplicates();

    String node = ring.inForce(Role.AGENTS).get(0).name();
    reports.signs(allUpBut(node));
    assertThat(only("approvers-unknown", State.UNKNOWN).subject()).endsWith(node);
    assertThat(assessment().isGood()).isFalse();

    reports.signs(
        new SignsOfLife(allUpBut(node))
            .with(List.of(new SignOfLife(node, SignOfLife.DOWN, -1, "")))
            .signs());
    assertThat(only("approvers-down", State.NEEDS_STEP).subject()).endsWith(node);
  }

  @Test
  void lostCardsDoNotCount() {
    reports.state(SignOfLife.LOST, "ada");
    assertThat(commands(only("card-lost", State.NEEDS_STEP)))
        .endsWith("member replace-card ada-new.enrol --words WORDS");
    reports.state(SignOfLife.LOCKED, "bo");
    assertThat(margin()).isNegative();
  }

  @Test
  void aFailedQueryIsAFinding() {
    reports.unread("locks");
    assertThat(only("facts-unknown", State.UNKNOWN).text()).contains("locks");
  }

  @Test
  void aSilentCoordinatorsCureNamesItsBackup() {
    backUp(ring.inForce(Role.COORDINATOR).get(0).name(), "ada", "bo");
    assertThat(commands(Assessment.unanswered(TokensAndBackups.of(ring)).findings().get(0)))
        .contains("backup restore FILE --card CARD --card CARD");
  }

  @Test
  void readsAStepAsTheApiSendsIt() {
    Step step = Step.run("doctor").asRoot().at("fra");
    ObjectNode json = Json.read("step", Json.write(step), ObjectNode.class);
    assertThat(json.path("on").asText()).isEqualTo("fra");
    assertThat(Json.read("step", Json.write(json), Step.class).line())
        .isEqualTo("sudo countersign doctor");
  }

  @Test
  void aLockedCardNeedsAStepFromEachPersonOfAQuorum() {
    reports.state(SignOfLife.LOCKED, "ada");
    assertThat(only("card-locked", State.NEEDS_STEP).cure())
        .extracting(Step::on)
        .containsExactly("bo", "cy");
  }

  @Test
  void aRingWhoseOnlyCoordinatorIsOffIsToldHowToGoOnWithoutItsHost() {
    people.take(
        ring, PartyChanges.move(ring, TestRing.COORDINATOR, Endpoint.parse("fra.example:7103")));

    assertThat(Assessment.unanswered(TokensAndBackups.of(ring)).plan())
        .anyMatch(step -> step.action().contains("interim coordinator on another machine"));
  }

  @Test
  void aDeviceThatTheNewCoordinatorHasNeverHeardMayBeBehind(@TempDir Path home) throws IOException {
    reports.state("down", "device-1");
    assertThat(with("device-down").get(0).text()).doesNotContain("behind");

    Newcomer elsewhere = Newcomer.of(home, TestRing.COORDINATOR);
    elsewhere.create(Role.COORDINATOR, "127.0.0.1:1", "127.0.0.1:2", Instant.now());
    people.take(ring, PartyChanges.replace(ring, elsewhere.request()));

    Finding down = with("device-down").get(0);
    assertThat(down.text()).contains("behind");
    assertThat(commands(down)).contains("node install " + ring.name() + ".welcome");
  }
}
