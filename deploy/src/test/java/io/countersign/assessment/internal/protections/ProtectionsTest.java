package io.countersign.assessment.internal.protections;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.hosts.survey.SeenTokens;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.TestReports;
import io.countersign.assessment.internal.facts.SavedShares;
import io.countersign.assessment.internal.findings.ProtectionFindings;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Protections that some devices lack, and changes while tokens fail. */
class ProtectionsTest {
  private final TestRing made = TestRing.shared(2, 3);
  private final TestPeople people = new TestPeople(made);
  private final Ring ring = made.freshRing();
  private final TestReports reports = new TestReports(ring).signs(List.of());

  private void tokens(String state, String... devices) {
    reports.tokens(Stream.of(devices).map(one -> new DeviceToken(one, state, one, one)).toList());
  }

  private void backUp(String device) {
    if (ring.formatVersion() < 6) {
      people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
      people.upgrade(ring, 6);
    }
    List<Custody.Custodian> cards =
        Stream.of("ada", "bo")
            .map(
                name -> new Custody.Custodian(name, Octets.of(people.agreement(name).spki()).hex()))
            .toList();
    Custody.Copy copy = CopyEntries.renewing(ring, device, 2, cards);
    people.take(ring, RingChange.of(ring).custody(all -> all.with(copy)));
  }

  private List<String> found() {
    return ProtectionFindings.of(reports.facts(), List.of()).stream()
        .map(one -> one.cause() + " " + one.subject())
        .toList();
  }

  private Optional<String> objection(RingChange change) {
    return new SavedShares(reports.facts()).objection(change.configuration(Instant.now()));
  }

  @Test
  void onlyADeviceThatAnswersIsKnownToLackItsPeersToken() {
    assertThat(found()).isEmpty();
    tokens(DeviceToken.WORKS, "device-1");
    reports.state("down", "device-2");
    assertThat(found()).containsExactly("no-token device device-3");
  }

  @Test
  void theLastTokenIsRemembered(@TempDir Path home) throws IOException {
    SeenTokens seen = new SeenTokens(RingFolder.of(home, "team"));
    Files.createDirectories(seen.folder().path());
    assertThat(seen.findings(reports.facts())).isEmpty();
    tokens(DeviceToken.WORKS, "device-1");
    assertThat(seen.findings(reports.facts())).isEmpty();
    tokens(DeviceToken.WORKS);
    assertThat(seen.findings(reports.facts()))
        .extracting(Finding::cause)
        .containsExactly("no-token");
    Files.delete(seen.file());
    assertThat(seen.findings(reports.facts())).isEmpty();
  }

  @Test
  void aNodeNeedsARenewingBackupLikeItsPeers() {
    backUp("device-1");
    backUp("device-2");
    assertThat(found()).containsExactly("no-renewing-backup node device-3");
    backUp("device-3");
    assertThat(found()).isEmpty();
  }

  @Test
  void aBackupThatAKeyNeedsIsNotRevoked() {
    backUp("device-1");
    tokens("replaced", "device-1", "device-2");
    assertThat(objection(RingChange.of(ring).retire("device-1"))).isPresent();
    assertThat(objection(RingChange.of(ring).retire("device-3"))).isPresent();
    assertThat(objection(RingChange.of(ring).retire("device-2"))).isEmpty();
    backUp("device-2");
    RingChange change = RingChange.of(ring).retire("device-1");
    assertThat(objection(change)).isEmpty();
    assertThat(
            new SavedShares(reports.facts().with(CopyReceipts.NONE))
                .objection(change.configuration(Instant.now())))
        .isPresent();
  }

  @Test
  void sharesAreNotDealtToTooManyLostTokens() {
    backUp("device-1");
    tokens("replaced", "device-1");
    assertThat(objection(RingChange.of(ring).refresh(TestRing.MAIN))).isEmpty();
    tokens("slow", "device-1", "device-2");
    assertThat(objection(RingChange.of(ring).refresh(TestRing.MAIN))).isEmpty();
    tokens("replaced", "device-1", "device-2");
    assertThat(objection(RingChange.of(ring).refresh(TestRing.MAIN))).isPresent();
  }

  @Test
  void aKeyThatIsOnlyInMemoryCanBeRescued() {
    tokens("replaced", "device-1", "device-2");
    assertThat(objection(RingChange.of(ring).retire("device-1"))).isEmpty();
  }

  @Test
  void revokingIsNotJudgedWhileAllTokensWork() {
    RingChange change = RingChange.of(ring).retire("device-2");
    reports.condition(DeviceCondition.SHARE_MISSING, "device-1");
    tokens(DeviceToken.WORKS, "device-1");
    assertThat(objection(change)).isEmpty();
    tokens("replaced", "device-1");
    assertThat(objection(change)).isPresent();
  }

  @Test
  void aDeviceThatIsDownMayBeRevokedUnlessABackupHasItsShare() {
    tokens("replaced", "device-1");
    assertThat(objection(RingChange.of(ring).retire("device-2"))).isPresent();
    reports.state("down", "device-2");
    assertThat(objection(RingChange.of(ring).retire("device-2"))).isEmpty();
    assertThat(objection(RingChange.of(ring).retire("device-3"))).isPresent();
    backUp("device-2");
    assertThat(objection(RingChange.of(ring).retire("device-2"))).isPresent();
  }

  @Test
  void aKeyThatReliesOnAnUnconfirmedBackupMayLoseOnlyADeviceWithoutASavedShare() {
    backUp("device-1");
    tokens("replaced", "device-1", "device-2");
    SavedShares unconfirmed = new SavedShares(reports.facts().with(CopyReceipts.NONE));
    Instant now = Instant.now();
    assertThat(unconfirmed.objection(RingChange.of(ring).retire("device-2").configuration(now)))
        .isEmpty();
    assertThat(unconfirmed.objection(RingChange.of(ring).retire("device-1").configuration(now)))
        .isPresent();
  }
}
