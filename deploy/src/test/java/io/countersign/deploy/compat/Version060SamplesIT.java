package io.countersign.deploy.compat;

import static io.countersign.deploy.compat.Samples.list;
import static io.countersign.deploy.compat.Samples.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.PendingFile;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.device.internal.check.PauseFile;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.policy.ReleasePart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Everything that release 0.6.0 added to the stored formats opens with this build. {@code
 * deploy/acceptance/release/freeze-0.6.0.sh} had the release write the samples. The step {@code
 * stored/release-0.6.0} opens those that need a running ring or a token.
 *
 * <pre>
 * Format                                   Sample                      Test
 * Ring file 5, plan 4                      ring.conf, ceremonies/      theCeremony...
 * Record 6: limits, consents, a restore    records/, team.state        theRecords...
 * Upgrade's record                         the ring local              anUpgradedRing...
 * Imported Ed25519 key with minisign's id  the key people-ed           anImportedKey...
 * Lists, their evidence, a second round    finished/                   aFinishedList...
 * Pending lists, and minisign's comments   *.conf.pending/             aWaitingList...
 * Approval 4, delegate's statement 3       *.evidence                  evidenceSays...
 * Renewing backups and their receipts      store/, backup-receipts     aRenewedBackup...
 * Request for a proof, with a lock         proof.request               aCustodian...
 * Secrets under a token, token.json        basalt, dock                aProtectedNode...
 * A site's pause                           amber/paused                aSite...
 * Pauses and resumes                       journal, devices' logs      the step
 * Record that waits for a consent          relaxed.id                  the step
 * Former chain                             journal/ca                  the step
 * Renewal's settings, a proof's answer     backup-renewal.json, .piece the step
 * </pre>
 */
class Version060SamplesIT {
  @TempDir private static Path folder;
  private static Samples samples;
  private static Ring ring;

  @BeforeAll
  static void unpack() throws IOException {
    samples = new Samples("0.6.0", "team", folder);
    ring = samples.ring();
    samples.makePathsAbsolute("finished.conf");
    samples.makePathsAbsolute("indexes.conf");
  }

  @AfterAll
  static void close() {
    samples.close();
  }

  @Test
  void theCeremonyVerifies() throws IOException {
    Path transcript =
        list(samples.home().resolve("ceremonies"), "team-.*").get(0).resolve("transcript");

    assertThat(run(samples.home(), "ring", "ceremony", "verify", transcript)).isZero();
    assertThat(Plan.read(Files.readAllLines(transcript).get(0).getBytes(UTF_8)).v()).isEqualTo(4);
    assertThat(PlanFile.read(samples.file("ring.conf"), samples.clock()).v()).isEqualTo(4);
  }

  @Test
  void theRecordsGiveTheStoredStateAndLimits() throws IOException {
    assertThat(RingState.encode(ring)).isEqualTo(samples.bytes("team.state"));
    assertThat(RingState.decodeTrusted(samples.bytes("team.state")).formatVersion()).isEqualTo(6);
    assertThat(limits("strict").compare()).isEqualTo(FileLimits.Compare.ALWAYS);
    assertThat(limits("git").rules()).containsExactly("namespace:file", "namespace:git");
  }

  @Test
  void anUpgradedRingOpens() {
    Path config = samples.home().resolve("rings/local/nodes/coordinator/node.conf");

    try (NodeKeys keys = NodeKeys.open(NodeConfigReader.read(config), samples.clock())) {
      assertThat(keys.ring().formatVersion()).isEqualTo(6);
    }
  }

  @Test
  void anImportedKeyKeepsItsMinisignId() throws IOException {
    Path file = samples.file("today.pub");

    assertThat(inTeam("key", "public", "people-ed", "--as=minisign", "-o", file)).isZero();
    assertThat(Files.readAllLines(file).get(1))
        .isEqualTo(Files.readAllLines(samples.file("minisign.pub")).get(1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"finished.conf", "indexes.conf"})
  void aFinishedListVerifiesOnceItAdmitsThatItHasNoPaths(String name) throws IOException {
    assertThat(inTeam("verify", "--list", samples.file(name))).isEqualTo(14);
    Files.writeString(samples.file(name), "\nsigned-paths = false", StandardOpenOption.APPEND);
    assertThat(inTeam("verify", "--list", samples.file(name))).isZero();
  }

  @ParameterizedTest
  @CsvSource({"waiting, batch, git people-main strict", "comments, comments, people-ed"})
  void aWaitingListHasItsWholeRelease(String name, String round, String keys) throws IOException {
    List<SignedRequest> batches = new ArrayList<>();
    for (String key : keys.split(" ", -1)) {
      Path file = samples.file(name + ".conf.pending/" + round + "-" + (batches.size() + 1));
      batches.add(
          PendingFile.read(file).orElseThrow().verifiedRequest(ring, "operator", key, file));
    }

    assertThat(ReleasePart.whole(batches))
        .map(batch -> batch.id().hex())
        .contains(samples.text(name + ".id"));
  }

  @ParameterizedTest
  @CsvSource({
    "dist/large.bin, finished/signed/large.bin.asc, finished/evidence/large.bin.asc.evidence, strict, 2",
    "substituted, substituted.sig, substituted.evidence, people-main, 1"
  })
  void evidenceSaysHowManyCompared(
      String document, String signature, String evidence, String key, int count) {
    assertThat(List.of(count, count + 1))
        .map(demand ->
            inTeam(
                "verify",
                samples.file(document),
                samples.file(signature),
                "--evidence=" + samples.file(evidence),
                "--require=key=" + key,
                "--require=compared=" + demand))
        .containsExactly(0, 14);
  }

  @Test
  void aRenewedBackupHasItsReceiptAndOpens() throws IOException {
    CopyReceipts receipts =
        CopyReceipts.NONE.with(ring, Files.readAllLines(samples.node("../backup-receipts")));

    assertThat(receipts.current(ring, RenewingBackups.of(ring, "amber").orElseThrow())).isPresent();
    assertThat(
            inTeam(
                "backup",
                "verify",
                list(samples.file("store"), "amber-.*").get(0),
                "--card=" + samples.file("ada.card"),
                "--pin-file=" + samples.file("ada.pin"),
                "--card=" + samples.file("cy.card"),
                "--pin-file=" + samples.file("cy.pin")))
        .isZero();
  }

  @Test
  void aCustodianAnswersTheRequestForAProof() throws IOException {
    assertThat(
            inTeam(
                "backup",
                "release",
                samples.file("proof.request"),
                "--words=" + samples.text("proof.words"),
                "--card=" + samples.file("cy.card"),
                "--pin-file=" + samples.file("cy.pin"),
                "--output=" + samples.file("cy.piece")))
        .isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"basalt", "dock"})
  void aProtectedNodeListsTheKeyOfItsSecrets(String node) throws IOException {
    assertThat(ProtectedFiles.keyId(NodeKeys.Sources.of(samples.config(node)).identity()))
        .contains(Protection.of(samples.node(node)).orElseThrow().key().id());
  }

  @Test
  void aSiteHasPausedItsDevice() {
    PauseFile pause = PauseFile.beside(samples.node("amber/shares"));

    assertThat(pause.read().orElseThrow()).contains("the site is closed");
    assertThat(pause.logged().read()).isEqualTo(pause.read());
  }

  private static FileLimits limits(String key) {
    return FileLimits.of(ring.policy().limits(key)).orElseThrow();
  }

  private static int inTeam(Object... words) {
    List<Object> all = new ArrayList<>(List.of(words));
    all.add("--ring=team");
    return run(samples.home(), all.toArray());
  }
}
