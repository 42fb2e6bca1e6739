package io.countersign.deploy.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.judge.Finding.Kind;
import io.countersign.protocol.log.LogEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plants one defect at a time in a drill's output and checks that the judge names it. */
class JudgeIT {
  @TempDir private Path folder = Path.of("");
  private SmallDrill drill;

  @BeforeEach
  void aDrillInWhichAllWentWell() throws IOException {
    drill = new SmallDrill(folder);
  }

  private List<Kind> found() throws IOException, InterruptedException {
    return drill.judge().findings().stream().map(Finding::kind).distinct().toList();
  }

  private void without(String event) {
    drill.history.removeIf(line -> line.get("event").equals(event));
  }

  private void withoutLog(String node, String kind) {
    drill.logs.get(node).removeIf(entry -> entry.kind().equals(kind));
  }

  @Test
  void findsNothingWhereAllWentWell() throws Exception {
    Verdict verdict = drill.judge();

    assertThat(verdict.findings()).isEmpty();
    assertThat(verdict.isGood()).isTrue();
    assertThat(verdict.signed()).isEqualTo(1);
    assertThat(verdict.latency().get("serial").median()).isEqualTo(8_000);
    assertThat(Files.readString(folder.resolve("report.html"))).contains("All as promised");
  }

  @Test
  void findsARingThatDidNotBecomeWholeEvenIfItIsLater() throws Exception {
    recovery(4, List.of());
    assertThat(found()).isEmpty();

    recovery(5, List.of("amber is down"));
    recovery(10, List.of());
    assertThat(drill.judge().lines())
        .contains("FOUND STRANDED: 120 s after split: amber is down", "NOT as promised");
  }

  private void recovery(long at, List<String> missing) {
    drill.event(at, "recovery", Map.of("after", "split", "seconds", 120, "missing", missing));
  }

  @ParameterizedTest
  @CsvSource({
    "kill, amber, amber, 137, 5, false",
    "kill, amber, basalt, 137, 5, true",
    "kill, amber, amber, 70, 5, true",
    "kill, amber, amber, 137, 3, true",
    "io-error, amber, amber, 74, 66, false",
    "io-error, amber, amber, 74, 67, true",
    "split, amber, amber, 75, 5, true",
    "split, amber, coordinator, 75, 5, false",
    "slow-disk, coordinator, coordinator, 255, 5, true"
  })
  void findsAnExitThatNoFaultExplains(
      String kind, String victim, String node, int code, long at, boolean died) throws Exception {
    drill.event(
        4, "fault", Map.of("number", 1, "kind", kind, "victims", List.of(victim), "detail", ""));
    drill.event(6, "over", Map.of("number", 1));
    String what = node + ": ended with exit code " + code + ", starts again in 500 ms";
    drill.event(at, "supervised", Map.of("what", what));
    assertThat(found()).as("in a history of release 0.4.0").isEmpty();

    drill.history.get(0).put("coordinators", List.of("coordinator"));
    assertThat(found()).isEqualTo(died ? List.of(Kind.DIED) : List.of());
  }

  @Test
  void verifiesEd25519() throws Exception {
    KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    Path document = Files.writeString(folder.resolve("document"), "a document");
    Path other = Files.writeString(folder.resolve("other"), "another");
    Path signature =
        Files.write(
            folder.resolve("signature"),
            SmallDrill.sign("Ed25519", pair, Files.readAllBytes(document)));
    OpenSsl openssl =
        new OpenSsl(Files.writeString(folder.resolve("ed.pem"), SmallDrill.pem(pair)));

    assertThat(openssl.verifies("Ed25519", document, signature)).isTrue();
    assertThat(openssl.verifies("Ed25519", other, signature)).isFalse();
  }

  @Test
  void judgesARequestByTheKeyThatItNames() throws Exception {
    drill.history.stream()
        .filter(line -> line.get("event").equals("asked"))
        .forEach(line -> line.put("key", "swa"));
    Path file =
        Files.writeString(folder.resolve("public-swa.pem"), SmallDrill.pem(SmallDrill.CARD));
    assertThat(found()).containsExactly(Kind.UNVERIFIED);

    Files.writeString(file, SmallDrill.pem(SmallDrill.ADMIN));
    assertThat(found()).isEmpty();
  }

  @Test
  void refusesARecordOfALaterRelease() throws Exception {
    byte[] payload = "{\"v\":99}".getBytes(StandardCharsets.UTF_8);
    String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(payload);
    Files.writeString(folder.resolve("ring.jws"), "e30." + encoded + ".AA");

    assertThatThrownBy(drill::judge).hasMessageContaining("has version 99");
  }

  @Test
  void findsARequestThatWasAcceptedAndLost() throws Exception {
    without("answered");
    without("state");
    drill.event(11, "state", Map.of("request", SmallDrill.ID, "state", "unknown"));

    assertThat(found()).containsExactly(Kind.LOST);
  }

  @Test
  void findsALostRequestThatNobodyCouldApprove() throws Exception {
    without("decided");
    without("answered");
    without("state");
    drill.event(11, "state", Map.of("request", SmallDrill.ID, "state", "unknown"));

    assertThat(found()).containsExactly(Kind.LOST);
  }

  @Test
  void findsARequestThatWasUnknownForATime() throws Exception {
    drill.event(5, "forgotten", Map.of("request", SmallDrill.ID));

    assertThat(found()).containsExactly(Kind.LOST);
  }

  @Test
  void findsALostApprovalEvenIfItWasGivenAgain() throws Exception {
    List<String> all = List.of("amber-1", "amber-2", "basalt-1", "basalt-2");
    drill.event(5, "open", Map.of("request", SmallDrill.ID, "approved", all));
    assertThat(found()).isEmpty();

    drill.event(6, "open", Map.of("request", SmallDrill.ID, "approved", all.subList(0, 3)));
    drill.decided("basalt-2", "approve");
    assertThat(drill.judge().findings())
        .extracting(Finding::detail)
        .containsExactly("it lacks the acknowledged approvals of [basalt-2]");
  }

  @Test
  void findsNoLossWherePeopleRefused() throws Exception {
    drill.decided("basalt-2", "refuse");
    without("answered");
    without("state");
    withoutLog("coordinator", "signature-released");
    drill.event(11, "state", Map.of("request", SmallDrill.ID, "state", "refused"));

    assertThat(found()).isEmpty();
  }

  @Test
  void findsASignatureAgainstThePeoplesWill() throws Exception {
    drill.decided("basalt-2", "withdraw");

    assertThat(found()).containsExactly(Kind.UNQUORATE);
  }

  @Test
  void findsAQuorumOfOnePersonTwice() throws Exception {
    withoutLog("basalt", "vote");
    drill.log("basalt", "vote", SmallDrill.vote("basalt", "basalt-1", "basalt-1"));

    assertThat(found()).containsExactly(Kind.UNQUORATE);
  }

  @Test
  void findsAQuorumOfAnotherDevicesPeople() throws Exception {
    withoutLog("basalt", "vote");
    drill.log("basalt", "vote", SmallDrill.vote("basalt", "basalt-1", "amber-2"));

    assertThat(found()).containsExactly(Kind.UNQUORATE);
  }

  @Test
  void findsADeviceThatSignedWithoutARecord() throws Exception {
    withoutLog("basalt", "vote");

    assertThat(found()).containsExactly(Kind.UNRECORDED);
  }

  @Test
  void findsTwoPromisesForOneAttempt() throws Exception {
    drill.log("cobalt", "vote", Map.of("attempt", 1, "header", "h1"));
    drill.log("cobalt", "vote", Map.of("attempt", 1, "header", "h2"));

    assertThat(found()).containsExactly(Kind.DUPLICATE);
  }

  @Test
  void findsTwoAnswersOfWhichOneIsNoSignature() throws Exception {
    String other = drill.answer("no signature".getBytes(StandardCharsets.UTF_8));
    drill.event(12, "answered", Map.of("request", SmallDrill.ID, "signature", other));

    assertThat(found()).containsExactly(Kind.DIFFERING, Kind.UNRECORDED, Kind.UNVERIFIED);
  }

  @Test
  void findsTwoReleases() throws Exception {
    drill.log("coordinator", "signature-released", SmallDrill.released("another"));

    assertThat(found()).containsExactly(Kind.DUPLICATE);
  }

  /** The coordinator logged the first signature, and stopped before it had journalled it. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void findsAnotherEd25519ReleaseAlthoughTheCoordinatorWasKilled(int attempt) throws Exception {
    useEd25519();
    alsoReleased(attempt);
    fault("coordinator", 0);

    assertThat(found()).containsExactly(Kind.DUPLICATE);
  }

  /** The test kit's history names neither coordinators nor faults. */
  @Test
  void findsAnotherEd25519ReleaseIfTheHistoryNamesNoCoordinator() throws Exception {
    useEd25519();
    alsoReleased(0);

    assertThat(found()).containsExactly(Kind.DUPLICATE);
  }

  @Test
  void findsAnRsaReleaseThatALaterAttemptReplaced() throws Exception {
    alsoReleased(0);
    fault("coordinator", 4);

    assertThat(found()).containsExactly(Kind.DUPLICATE);
  }

  /** Records a fault that begins at this second and lasts two. */
  private void fault(String victim, int at) {
    drill.history.get(0).put("coordinators", List.of("coordinator"));
    drill.event(
        at, "fault", Map.of("number", 1, "kind", "kill", "victims", List.of(victim), "detail", ""));
    drill.event(at + 2, "over", Map.of("number", 1));
  }

  private void useEd25519() throws Exception {
    drill = new SmallDrill(folder, KeyPairGenerator.getInstance("Ed25519").generateKeyPair());
  }

  /** Logs the votes and the release of an attempt. The client's signature is of attempt 1. */
  private void alsoReleased(int attempt) {
    for (String device : List.of("amber", "basalt")) {
      var vote = new HashMap<>(SmallDrill.vote(device, device + "-1", device + "-2"));
      vote.put("attempt", attempt);
      drill.log(device, "vote", vote);
    }
    drill.log("coordinator", "signature-released", SmallDrill.released(attempt, "another"));
  }

  @Test
  void findsASignatureForWhichNobodyAsked() throws Exception {
    drill
        .logs
        .get("coordinator")
        .add(LogEntry.of("signature-released", "ee".repeat(32), SmallDrill.released("another")));

    assertThat(found()).containsExactly(Kind.UNRECORDED);
  }

  @Test
  void findsAnAlteredLog() throws Exception {
    drill.write("cobalt");
    Path log = folder.resolve("logs/cobalt/log-000001.jsonl");
    Files.writeString(log, Files.readString(log).replace("\"attempt\":7", "\"attempt\":8"));

    assertThat(found()).containsExactly(Kind.UNRECORDED);
  }

  @Test
  void findsALogThatForgotWhatItsNodeHadSaid() throws Exception {
    Map<String, Object> seen = SmallDrill.witness("cobalt", drill.write("cobalt"));
    drill.logs.get("basalt").add(LogEntry.of("witness", seen));
    assertThat(found()).isEmpty();

    Files.move(folder.resolve("logs/cobalt"), folder.resolve("lost"));
    withoutLog("cobalt", "refused");

    assertThat(found()).containsExactly(Kind.FORGOTTEN);
  }

  @Test
  void textOfTheHistoryStaysTextInTheReport() throws Exception {
    String markup = "<script>";
    drill.event(
        2,
        "fault",
        Map.of("number", 7, "kind", markup, "victims", List.of(markup), "detail", markup));
    drill.event(3, "over", Map.of("number", 7));
    drill.judge();

    assertThat(Files.readString(folder.resolve("report.html")))
        .contains("&lt;script")
        .doesNotContain(markup);
  }
}
