package io.countersign.deploy.compat;

import static io.countersign.deploy.compat.Samples.list;
import static io.countersign.deploy.compat.Samples.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.hosts.survey.SeenTokens;
import io.countersign.client.internal.PendingFile;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.evidence.internal.oidc.HandPinning;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.RenewalReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Everything that release 0.7.0 added to the stored formats opens with this build. {@code
 * deploy/acceptance/release/freeze-0.7.0.sh} had the release write the samples. The step {@code
 * stored/release-0.7.0} opens those that need a running ring.
 *
 * <pre>
 * Format                                   Sample                      Test
 * Ring file with setup, recommended plan   ring.conf, ceremonies/      theCeremony...
 * Issuer that is pinned by hand            records/, team.state        theRecords...
 * Release's evidence 1, signed paths       finished/                   aFinishedList..., oneSig...
 * Evidence extracted from it               extracted.evidence          oneSignature...
 * Pending batch without content            waiting.conf.pending/       aWaitingBatch..., the step
 * Receipt with a report                    backup-receipts             aReceipt...
 * Backup with run/protections              store/                      aBackup..., the step
 * Append-only store                        store/                      theStore..., the step
 * Tokens that were seen, token.json        tokens.seen, protected/     aFormerToken...
 * Digests of locks                         backup-locks-*              the step
 * Generated list and its evidence          to-commit/, evidence/       the step
 * Pauses and resumes                       journal, devices' logs      the step
 * </pre>
 */
class Version070SamplesIT {
  @TempDir private static Path folder;
  private static Samples samples;
  private static Ring ring;

  @BeforeAll
  static void unpack() throws IOException {
    samples = new Samples("0.7.0", "team", folder);
    ring = samples.keys("amber-coordinator").ring();
    samples.makePathsAbsolute("finished.conf");
  }

  @AfterAll
  static void close() {
    samples.close();
  }

  @Test
  void theCeremonyVerifiesAndItsRingFileHasTheSetup() throws IOException {
    Path transcript = samples.home().resolve("ceremonies/team-8fe98b1f/transcript");
    Plan stored = Plan.read(Files.readAllLines(transcript).get(0).getBytes(UTF_8));
    Path ringFile = samples.file("ring.conf");
    SetupBlock setup = SetupBlock.in(ringFile).orElseThrow();

    assertThat(run(samples.home(), "ring", "ceremony", "verify", transcript)).isZero();
    assertThat(List.of(stored, PlanFile.read(ringFile, samples.clock())))
        .allMatch(plan -> Boolean.TRUE.equals(plan.access().recommended()));
    assertThat(setup.formats()).containsExactly("openpgp", "minisign");
    assertThat(setup.custodians()).containsExactly("ada", "bo", "cy");
    assertThat(setup.ci().orElseThrow().id()).isEqualTo("123456");
  }

  @Test
  void theRecordsGiveTheStoredStateAndAnIssuerPinnedByHand() throws IOException {
    assertThat(RingState.encode(ring)).isEqualTo(samples.bytes("team.state"));
    assertThat(JobRequests.identity(ring.policy(), "pipeline").orElseThrow())
        .matches(HandPinning::isMarked);
  }

  @Test
  void aFinishedListVerifies() {
    assertThat(inTeam("verify", "--list", samples.file("finished.conf"), "--require=compared=2"))
        .isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "x86/app.txt, .minisig, finished/evidence/finished.conf.evidence",
    "arm/app.txt, .new.asc, finished/evidence/finished.conf.evidence",
    "arm/app.txt, .new.asc, extracted.evidence"
  })
  void oneSignatureVerifiesWithEitherEvidence(String file, String ending, String evidence) {
    assertThat(List.of(2, 3))
        .map(demand ->
            inTeam(
                "verify",
                samples.file("dist/" + file),
                samples.file("finished/signed/" + file + ending),
                "--evidence=" + samples.file(evidence),
                "--require=key=" + (ending.equals(".minisig") ? "minisign" : "packages"),
                "--require=compared=" + demand))
        .containsExactly(0, 14);
  }

  @Test
  void aWaitingBatchOpensWithoutTheContentOfItsLastFile() throws IOException {
    Path file = samples.file("waiting.conf.pending/batch-2");
    PendingFile pending = PendingFile.read(file).orElseThrow();

    assertThat(pending.verifiedRequest(ring, "operator", "plain", file).request().key())
        .isEqualTo("plain");
    assertThat(pending.items())
        .map(item -> item.toBeSigned().content().isPresent())
        .containsExactly(true, true, true, true, false);
  }

  @Test
  void aReceiptReportsTheFullStore() throws IOException {
    CopyReceipts receipts =
        CopyReceipts.NONE.with(ring, Files.readAllLines(samples.node("../backup-receipts")));

    assertThat(receipts.report(ring, "amber").conditions())
        .containsExactlyInAnyOrder(
            RenewalReport.Condition.STORE_FULL, RenewalReport.Condition.STORE_NEARLY_FULL);
    assertThat(receipts.isOnHost(ring, "amber")).isTrue();
  }

  @Test
  void aBackupRestoresItsNodeOnANewHost(@TempDir Path host) throws IOException {
    run(
        host,
        "backup",
        "restore",
        storedBackup("basalt"),
        "--fingerprint=" + ring.genesis().hex(),
        "--card=" + samples.file("ada.card"),
        "--pin-file=" + samples.file("ada.pin"),
        "--card=" + samples.file("cy.card"),
        "--pin-file=" + samples.file("cy.pin"),
        "--without=token",
        "--yes");

    assertThat(host.resolve("rings/team/nodes/basalt/shares")).isNotEmptyDirectory();
  }

  @Test
  void theStoreListsTheFileThatAReceiptNames() throws IOException, InterruptedException {
    String stored =
        CopyReceipts.NONE
            .with(ring, Files.readAllLines(samples.node("../backup-receipts")))
            .report(ring, "amber")
            .stored();
    ProcessBuilder store = new ProcessBuilder("sh", "src/dist/bin/countersign-store", "list");
    store.environment().put("HOME", samples.file("store").toString());
    Process listing = store.start();

    assertThat(new String(listing.getInputStream().readAllBytes(), UTF_8))
        .hasLineCount(5)
        .contains(stored.split("/", -1)[0] + " " + storedBackup("amber").getFileName());
    assertThat(listing.waitFor()).isZero();
  }

  @Test
  void aFormerTokenIsRememberedAndListsItsKey() throws IOException {
    assertThat(new SeenTokens(RingFolder.of(samples.home(), "team")).with(List.of()))
        .containsExactly("basalt");
    assertThat(ProtectedFiles.keyId(samples.file("protected/keys/identity.pem")))
        .contains(Protection.of(samples.file("protected")).orElseThrow().key().id());
  }

  private static Path storedBackup(String node) throws IOException {
    return list(samples.file("store"), node + "-[0-9a-f]{8}-.*").get(0);
  }

  private static int inTeam(Object... words) {
    return run(samples.home(), Stream.concat(Stream.of(words), Stream.of("--ring=team")).toArray());
  }
}
