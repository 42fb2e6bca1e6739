package io.countersign.assessment.internal.cures;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.internal.changes.device.HolderSettings;
import io.countersign.admin.internal.changes.device.Order;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.TestReports;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipt;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.RenewalReport;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.LockState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Plans for three sites with tokens and a locked key. The first site has the coordinator. */
class CurePlanIT {
  private static final List<String> SITES = List.of("fra", "ams", "par");
  private final TestRing made = TestRing.shared(2, 3);
  private final Ring ring = made.freshRing();
  private final TestPeople people = new TestPeople(made);
  private final TestResharing keys = new TestResharing(made);
  private final TestReports reports = new TestReports(ring);
  private final List<String> nodes = new ArrayList<>(List.of(TestRing.COORDINATOR));
  private CopyReceipts receipts = CopyReceipts.NONE;
  private Instant now = Instant.now().plusSeconds(3600);

  @BeforeEach
  void makeSites() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy", "dee"));
    people.upgrade(ring, 6);
    RingChange change = RingChange.of(ring);
    for (String site : SITES) {
      String source = site + "-pulse";
      change.put(placed(keys.newDevice(site), Role.DEVICE, site + ".example:7000"));
      change.put(placed(keys.newDevice(source), Role.HEARTBEAT, site + ".example:7002"));
      change.guard(
          GuardPolicy.of(
              site,
              new HeartbeatPolicy(
                  1, List.of(source), Duration.ofMinutes(1), HeartbeatPolicy.NEVER)));
      nodes.addAll(List.of(site, source));
    }
    ring.record().parties().stream()
        .filter(party -> party.name().equals(TestRing.COORDINATOR))
        .forEach(party -> change.put(placed(party, Role.COORDINATOR, "fra.example:7100")));
    people.take(ring, change);
    for (String key : List.of(TestRing.MAIN, RingRecord.SWA)) {
      people.take(
          ring,
          new Order(ring, HolderSettings.DEFAULT)
              .reshare(ring.key(key).orElseThrow(), 2, SITES)
              .change());
      keys.commit(ring, key);
    }
    Stream.of("device-1", "device-2", "device-3")
        .forEach(old -> people.take(ring, RingChange.of(ring).retire(old)));
    change(custody -> custody.withUnlock(TestRing.MAIN, Custody.Storage.ARMING));
    silence();
  }

  private static RingRecord.PartyEntry placed(
      RingRecord.PartyEntry party, Role role, String address) {
    ObjectNode json = Json.read("party", Json.write(party), ObjectNode.class);
    return Json.read(
        "party",
        Json.write(json.put("role", role.label()).put("address", address)),
        RingRecord.PartyEntry.class);
  }

  private void change(UnaryOperator<Custody> how) {
    people.take(ring, RingChange.of(ring).custody(how));
  }

  private void silence(String... silent) {
    reports
        .state("down", silent)
        .signs(
            ring.parties().stream()
                .map(Ring.Party::name)
                .map(name ->
                    new SignOfLife(
                        name,
                        List.of(silent).contains(name) ? SignOfLife.DOWN : SignOfLife.UP,
                        0,
                        ""))
                .toList());
  }

  private void approveBackups(String... custodians) {
    List<Custody.Custodian> cards =
        Stream.of(custodians)
            .map(
                name -> new Custody.Custodian(name, Octets.of(people.agreement(name).spki()).hex()))
            .toList();
    nodes.forEach(
        node -> change(custody -> custody.with(CopyEntries.renewing(ring, node, 2, cards))));
  }

  private void renew() {
    report(tag -> "file" + tag);
  }

  private void report(UnaryOperator<String> file) {
    now = now.plusSeconds(1);
    for (String node : nodes) {
      Custody.Copy copy = RenewingBackups.of(ring, node).orElseThrow();
      receipts =
          receipts.with(
              ring,
              List.of(
                  CopyReceipt.sign(
                      ring,
                      copy.id(),
                      file.apply(CopyEntries.contentTag(ring, copy)),
                      node,
                      keys.identity(node),
                      now)));
    }
  }

  private static List<DeviceToken> tokens(String... wiped) {
    return SITES.stream()
        .map(one ->
            new DeviceToken(
                one, List.of(wiped).contains(one) ? "replaced" : DeviceToken.WORKS, one, one))
        .toList();
  }

  private Assessment assess(String... wiped) {
    Facts facts =
        new Facts(ring, now, reports.tokens(tokens(wiped)).facts().reports(), List.of())
            .with(receipts);
    // A test ring's certificates last for a day.
    return new Assessment(
        List.of(),
        Assessment.of(facts).findings().stream()
            .filter(one -> !one.has(FindingCause.EXPIRY))
            .toList());
  }

  /** Returns the plan's commands, each of which must parse. */
  private List<String> commands(Assessment found) {
    found.plan().stream()
        .map(step -> step.command().toArray(String[]::new))
        .filter(words -> words.length > 0)
        .forEach(words ->
            assertThat(CountersignCommand.commandLine(words).parseArgs(words).unmatched())
                .isEmpty());
    return found.plan().stream()
        .map(Step::shell)
        .filter(line -> !line.isEmpty())
        .map(line ->
            line.replaceFirst("^(sudo )?(countersign )?", "")
                .replaceFirst(" --welcome \\S+ --fingerprint \\S+", "")
                .replace(" URI --token-pin-file PINFILE", ""))
        .toList();
  }

  @Test
  void twoLostTokensAreRestoredFromTheirHostsOneAtATime() {
    approveBackups("bo", "cy", "dee");
    renew();
    now = now.plus(Duration.ofDays(3));
    Assessment found = assess("fra", "ams");
    assertThat(found.plan().get(0).stage()).isEqualTo(Stage.KEEP);
    assertThat(commands(found))
        .containsSubsequence(
            "backup restore ams --replace --token",
            "backup restore ams --replace --token --piece bo.piece --piece cy.piece",
            "backup restore fra --replace --token",
            "backup restore fra --replace --token --piece bo.piece --piece cy.piece",
            "backup restore confirm TICKET --no-refresh",
            "key unlock main",
            "backup seal --follow")
        .containsOnlyOnce("backup restore confirm TICKET --no-refresh", "key unlock main")
        .noneMatch(line -> line.startsWith("ring rebuild") || line.startsWith("systemctl stop"));
    assertThat(found.plan())
        .filteredOn(step -> !step.irreversible().isEmpty())
        .extracting(Step::node)
        .containsExactly("ams", "fra");
  }

  @Test
  void aDeviceThatRestartedWithoutItsTokenIsRestoredInPlace() {
    approveBackups("bo", "cy", "dee");
    renew();
    silence("ams");
    assertThat(commands(assess())).contains("backup restore ams --replace --token");
  }

  @Test
  void damagedFilesAreRestoredUnderTheirToken() {
    approveBackups("bo", "cy", "dee");
    renew();
    nodes.retainAll(List.of("ams"));
    report(tag ->
        new RenewalReport(tag, Set.of(RenewalReport.Condition.DAMAGED), "file" + tag).text());
    assertThat(commands(assess())).contains("backup restore ams --replace --token");
  }

  @Test
  void aLostHostWithoutAStoredBackupIsRebuiltWithItsProtections() {
    approveBackups("bo", "cy", "dee");
    silence("ams", "ams-pulse");
    assertThat(commands(assess()))
        .anyMatch(line -> line.startsWith("ring rebuild") && line.endsWith("--token"))
        .contains("backup ams2 ams2-pulse --custodians bo,cy,dee --need 2 --renew")
        .noneMatch(line -> line.startsWith("backup restore ams "));
  }

  @Test
  void theBackupOfARebuiltDeviceIsRequestedAfterItsResharing() {
    approveBackups("bo", "cy", "dee");
    silence("ams", "ams-pulse");
    assertThat(String.join("\n", assess().plan().stream().map(Step::line).toList()))
        .containsSubsequence("ring rebuild", "shows no resharing", "backup ams2 ams2-pulse");
  }

  @Test
  void withoutBackupsNeitherDeviceIsStopped() {
    assertThat(commands(assess("fra", "ams")))
        .anyMatch(line -> line.startsWith("ring join ams2.welcome"))
        .containsOnlyOnce("device remove ams fra --revoke-now")
        .noneMatch(line -> line.startsWith("systemctl stop"))
        .filteredOn(line -> line.startsWith("ring join --site"))
        .hasSize(2)
        .allMatch(line -> line.endsWith("--token"));
    reports.state("no-shares", "fra", "ams");
    assertThat(assess("fra", "ams").plan())
        .anyMatch(step -> step.action().startsWith("nothing helps"))
        .allMatch(step -> step.irreversible().isEmpty());
  }

  @Test
  void twoLostHostsComeBackWholeAndUnderTokens() {
    approveBackups("bo", "cy", "dee");
    renew();
    assertThat(
            commands(
                Assessment.unanswered(new TokensAndBackups(ring, tokens(), Optional.of(receipts)))))
        .containsSubsequence(
            "backup restore fra coordinator-1 fra-pulse --via COMMAND --token",
            "status",
            "backup restore confirm TICKET --no-refresh")
        .noneMatch(line -> line.startsWith("ring rebuild"));
    silence("ams", "ams-pulse");
    reports.condition(DeviceCondition.RESTORE_UNCONFIRMED, "fra");
    String[] once = {
      "backup restore ams ams-pulse --via COMMAND --token",
      "backup restore confirm TICKET --no-refresh"
    };
    assertThat(commands(assess())).containsSubsequence(once).containsOnlyOnce(once);
  }

  @Test
  void aRestoreIsFollowedByARefreshOnceBackupsRenew() {
    approveBackups("bo", "cy", "dee");
    renew();
    change(custody ->
        custody.with(
            new Custody.Restore(
                RenewingBackups.restorePrefix(ring, "fra") + "0".repeat(16),
                "fra",
                RenewingBackups.of(ring, "fra").orElseThrow().id())));
    assertThat(commands(assess())).containsExactly("backup seal --follow");
    report(tag ->
        new RenewalReport(tag, Set.of(RenewalReport.Condition.STORE_FULL), "file" + tag).text());
    assertThat(commands(assess())).isEmpty();
    assertThat(assess().plan().get(0).stage()).isEqualTo(Stage.RENEWAL);
    renew();
    assertThat(commands(assess())).singleElement().asString().startsWith("key refresh");
  }

  @Test
  void aLeaverIsFollowedByAnUnlockNewCustodiansAndARefresh() {
    approveBackups("bo", "cy", "dee");
    renew();
    people.take(ring, RingChange.of(ring).revoke("dee"));
    SITES.forEach(one -> reports.lock(one, LockState.LOCKED, "differs", "ada", "bo", "cy"));
    assertThat(commands(assess()))
        .startsWith("key unlock main")
        .containsOnlyOnce("key unlock main")
        .anyMatch(line -> line.endsWith("--renew"));
    assertThat(firstStepsOfBackups()).containsOnly("countersign key unlock main");

    // The new custodians' backups wait for the locks too, and not for their hosts.
    approveBackups("ada", "bo", "cy");
    assertThat(firstStepsOfBackups()).contains("countersign key unlock main");

    SITES.forEach(one -> reports.lock(one, LockState.ARMED, "", "ada", "bo", "cy"));
    renew();
    assertThat(commands(assess())).singleElement().asString().startsWith("key refresh");
  }

  /** Returns how the cure of each finding about backups begins, apart from the ring's plan. */
  private List<String> firstStepsOfBackups() {
    return assess().findings().stream()
        .filter(one -> one.has(FindingCause.BACKUP_DUE))
        .map(one -> one.cure().get(0).shell())
        .toList();
  }

  @Test
  void aFileOnTheHostOutlastsItsTokenWhileTheStoreIsDown() {
    approveBackups("bo", "cy", "dee");
    report(tag ->
        new RenewalReport(tag, Set.of(RenewalReport.Condition.STORE_UNREACHABLE), "").text());

    assertThat(assess().findings())
        .filteredOn(one -> one.state().isFault())
        .extracting(Finding::cause)
        .containsExactly("backup-store-failing");
  }

  @Test
  void aLostHostIsRestoredFromItsStoreBeforeEveryDeviceMissesItsBeats() {
    approveBackups("bo", "cy", "dee");
    renew();
    reports
        .state("down", "ams")
        .signs(
            ring.parties().stream()
                .map(Ring.Party::name)
                .map(name ->
                    new SignOfLife(
                        name, name.equals("ams-pulse") ? SignOfLife.UNHEARD : SignOfLife.UP, 0, ""))
                .toList());

    assertThat(commands(assess()))
        .contains("backup restore ams ams-pulse --via COMMAND --token")
        .noneMatch(line -> line.contains("--replace"));
  }

  @Test
  void firstBackupsRenewAndCoverTheCoordinator() {
    assertThat(commands(assess()))
        .contains("backup seal --follow --via COMMAND")
        .first()
        .asString()
        .contains(nodes)
        .endsWith("--renew");
  }
}
