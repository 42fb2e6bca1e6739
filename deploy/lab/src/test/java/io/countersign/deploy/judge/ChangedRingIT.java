package io.countersign.deploy.judge;

import static io.countersign.deploy.judge.SmallDrill.ADMIN;
import static io.countersign.deploy.judge.SmallDrill.CARD;
import static io.countersign.deploy.judge.SmallDrill.DEVICES;
import static io.countersign.deploy.judge.SmallDrill.DOCUMENTS;
import static io.countersign.deploy.judge.SmallDrill.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.Restoration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The judge on a ring whose records change, and whose devices are restored. */
class ChangedRingIT {
  @TempDir private Path folder = Path.of("");
  private SmallDrill drill;

  @BeforeEach
  void aDrillInWhichAllWentWell() throws IOException {
    drill = new SmallDrill(folder);
  }

  private List<String> found() throws IOException, InterruptedException {
    return drill.judge().findings().stream().map(one -> one.kind() + " " + one.detail()).toList();
  }

  private List<LogEntry> log(String node) {
    return Objects.requireNonNull(drill.logs.get(node));
  }

  private LogEntry change(String what) throws IOException {
    return switch (what) {
      case "revoked" -> approver(SmallDrill.agent("basalt-2", CARD, "main").revokedNow());
      case "new card" -> approver(SmallDrill.agent("basalt-2", DOCUMENTS, "main"));
      case "no right" -> approver(SmallDrill.agent("basalt-2", CARD, "swa"));
      case "quorum" ->
          drill.change(
              "settings", 1, 0, Map.of("name", "main", "quorums", Map.of("basalt", 3)), ADMIN);
      case "left out" -> key(SmallDrill.keyEntry("main", DOCUMENTS, 2, List.of("amber", "cobalt")));
      default -> key(SmallDrill.keyEntry("main", DOCUMENTS, 3, DEVICES));
    };
  }

  private LogEntry approver(Object entry) throws IOException {
    return drill.change("agents", 6, 3, entry, ADMIN);
  }

  private LogEntry key(Object entry) throws IOException {
    return drill.change("keys", 2, 1, entry, ADMIN);
  }

  @ParameterizedTest
  @CsvSource({
    "revoked, needs 2",
    "new card, needs 2",
    "no right, needs 2",
    "quorum, needs 3",
    "left out, has no share",
    "threshold, too few under record 1"
  })
  void findsASignatureThatTheDevicesRecordForbade(String what, String detail) throws Exception {
    log("basalt").add(0, change(what));

    assertThat(found()).singleElement().asString().startsWith("UNQUORATE").endsWith(detail);
  }

  @ParameterizedTest
  @CsvSource({"release, 1, 1", "hop-start, 1, 1", "release, 2, 0"})
  void judgesByTheRecordInForceWhenTheShareWasUsed(String use, int place, int findings)
      throws Exception {
    drill.log("basalt", use, Map.of("attempt", 1));
    log("basalt").add(place, change("revoked"));

    assertThat(found()).hasSize(findings);
  }

  @Test
  void findsAChangedPublicKey() throws Exception {
    key(SmallDrill.keyEntry("main", CARD, 2, DEVICES));

    assertThat(found()).containsExactly("UNVERIFIED record 1 changes the public key of main");
  }

  @ParameterizedTest
  @CsvSource({
    "2, 3, 3, ''",
    "3, 3, 3, nobody ordered",
    "2, 2, 2, nobody ordered",
    "2, 3, 1, too few devices acknowledged"
  })
  void aResharingWithoutAnOrderMustBeARefresh(int t, int n, int acknowledged, String detail)
      throws Exception {
    key(
        SmallDrill.keyEntry(
            "main",
            DOCUMENTS,
            t,
            DEVICES.subList(0, n),
            1,
            Collections.nCopies(acknowledged, "00")));

    assertThat(found()).hasSize(detail.isEmpty() ? 0 : 1).allMatch(one -> one.endsWith(detail));
  }

  @Test
  void findsARevocationThatIsUndone() throws Exception {
    change("revoked");
    change("no right");

    assertThat(found()).containsExactly("UNVERIFIED record 2 undoes the revocation of basalt-2");
  }

  @ParameterizedTest
  @CsvSource({
    "new card, lets a card of basalt-2 approve for key main",
    "threshold, changes the rules of key main"
  })
  void findsAnAutomaticRecordThatDoesMoreThanCommit(String what, String detail) throws Exception {
    change(what);
    signWithoutApprovals("coordinator", drill.digestOfRecord());

    assertThat(found()).hasSize(2).allMatch(one -> one.endsWith("record 1 " + detail));
  }

  @Test
  void findsARecordThatTheAdminKeyDidNotSign() throws Exception {
    log("cobalt").add(drill.change("agents", 6, 3, SmallDrill.agent("basalt-2", CARD), CARD));

    assertThat(found())
        .containsExactly(
            "UNVERIFIED record 1 is not signed by the admin key",
            "UNVERIFIED cobalt applied a record 1 that is not in the ring's chain");
  }

  @Test
  void findsARecordOfAnotherChain() throws Exception {
    change("revoked");
    change("new card");
    Path second = folder.resolve("records/000002.jws");
    String kept = Files.readString(second);
    drill = new SmallDrill(folder);
    change("no right");
    Files.writeString(second, kept);

    assertThat(found()).containsExactly("UNVERIFIED record 2 does not follow the one before it");
  }

  private void endsAs(String state) {
    drill.history.removeIf(line -> List.of("answered", "state").contains(line.get("event")));
    log("coordinator").removeIf(entry -> entry.kind().equals("signature-released"));
    drill.event(11, "state", Map.of("request", ID, "state", state));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRequestIsLostOnlyIfThePresentCardApproved(boolean present) throws Exception {
    endsAs("collecting");
    change("new card");
    String card = Crypto.serial((present ? DOCUMENTS : CARD).getPublic());
    drill.event(
        4, "decided", Map.of("request", ID, "agent", "basalt-2", "card", card, "act", "approve"));

    assertThat(found()).hasSize(present ? 1 : 0).allMatch(one -> one.startsWith("LOST"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneDevicesRefusalEndsARequestOnlyWhileAllAreNeeded(boolean raised) throws Exception {
    endsAs("refused");
    drill.decided("cobalt-1", "refuse");
    LogEntry threeOfThree = change("threshold");
    key(SmallDrill.keyEntry("main", DOCUMENTS, 2, DEVICES));
    if (raised) {
      log("coordinator").add(threeOfThree);
    }
    drill.log("coordinator", "request-refused", Map.of());

    assertThat(found()).hasSize(raised ? 0 : 1).allMatch(one -> one.startsWith("LOST"));
  }

  @ParameterizedTest
  @CsvSource({"operator, 2", "coordinator, 0"})
  void onlyAnAutomaticRecordNeedsNoApprovals(String requester, int findings) throws Exception {
    signWithoutApprovals(requester, "00");

    assertThat(found()).hasSize(findings).allMatch(one -> one.startsWith("UNQUORATE"));
  }

  private void signWithoutApprovals(String requester, String digest) {
    String id = "ee".repeat(32);
    String signed = SmallDrill.jws(Json.write(Map.of("digest", digest, "requester", requester)));
    Map<String, Object> vote =
        Map.of("attempt", 1, "header", "h", "signed", signed, "approvals", List.of());
    log("amber").add(LogEntry.of("vote", id, vote));
    log("basalt").add(LogEntry.of("vote", id, vote));
    log("coordinator").add(LogEntry.of("request-accepted", id, Map.of("key", "swa")));
    log("coordinator").add(LogEntry.of("signature-released", id, SmallDrill.released("a record")));
  }

  /** The disk with basalt's vote is lost, and its log goes on from a copy made before. */
  @ParameterizedTest
  @CsvSource({
    "basalt, r1, true, 0",
    "basalt, r2, true, 1",
    "amber, r1, true, 1",
    "basalt, r1, false, 1"
  })
  void lostEntriesAreForgottenUnlessARecordListsTheRestore(
      String party, String id, boolean logged, int findings) throws Exception {
    Path log = folder.resolve("logs/basalt/log-000001.jsonl");
    List<LogEntry> later = drill.logs.put("basalt", List.of());
    drill.write("basalt");
    byte[] backup = Files.readAllBytes(log);
    drill.logs.put("basalt", new ArrayList<>(Objects.requireNonNull(later)));
    log("coordinator")
        .add(LogEntry.of("witness", SmallDrill.witness("basalt", drill.write("basalt"))));
    Path lost = Files.createDirectory(folder.resolve("logs/basalt~lost-1"));
    Files.copy(log, lost.resolve(log.getFileName()));
    Files.write(log, backup);
    drill.logs.put(
        "basalt", logged ? List.of(new Restoration("r1", "copy", "user").entry()) : List.of());
    drill.write("basalt");
    drill.change("restores", 1, 0, Map.of("party", party, "id", id), ADMIN);

    assertThat(found()).hasSize(findings).allMatch(one -> one.startsWith("FORGOTTEN"));
  }
}
