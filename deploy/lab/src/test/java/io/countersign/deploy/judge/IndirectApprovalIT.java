package io.countersign.deploy.judge;

import static io.countersign.deploy.judge.SmallDrill.ADMIN;
import static io.countersign.deploy.judge.SmallDrill.CARD;
import static io.countersign.deploy.judge.SmallDrill.DIGEST;
import static io.countersign.deploy.judge.SmallDrill.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.log.LogEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The judge on approvals by roles and delegates, and on those of a batch or grant. */
class IndirectApprovalIT {
  @TempDir private Path folder = Path.of("");
  private SmallDrill drill;

  @BeforeEach
  void aDrillWhoseVoteOfBasaltIsStillToCome() throws IOException {
    drill = new SmallDrill(folder);
    drill.logs.put("basalt", new ArrayList<>());
  }

  private List<Finding.Kind> found() throws IOException, InterruptedException {
    return drill.judge().findings().stream().map(Finding::kind).toList();
  }

  private static String approval(
      String agent, String request, String digest, String certificate, String... statements) {
    Map<String, Object> via = Map.of("certificate", certificate, "statements", List.of(statements));
    return SmallDrill.signed(
        CARD,
        Map.of(
            "agent", agent, "request", request, "digest", digest, "device", "basalt", "issued", 5,
            "via", via));
  }

  /** Logs a vote with the approval of basalt-1 in person, and another. */
  private void voteWith(String approval) {
    Map<String, Object> vote = new HashMap<>(SmallDrill.vote("basalt"));
    vote.put("approvals", List.of(approval("basalt-1", ID, DIGEST, ""), approval));
    drill.log("basalt", "vote", vote);
  }

  private void take(LogEntry record) {
    Objects.requireNonNull(drill.logs.get("basalt")).add(record);
  }

  @ParameterizedTest
  @CsvSource({"cobalt-1, 0", "cobalt-2, 1", "basalt-1, 1", "'', 1"})
  void aRoleNeedsAHolderWhoDoesNotCountAlready(String acting, int findings) throws Exception {
    take(
        drill.change(
            "roles",
            1,
            0,
            Map.of("name", "basalt-2", "holders", List.of("basalt-1", "cobalt-1")),
            ADMIN));
    String statement =
        SmallDrill.signed(
            CARD,
            Map.of("agent", acting, "act", "approve", "principal", "basalt-2", "request", ID));
    voteWith(approval("basalt-2", ID, DIGEST, "", statement));

    assertThat(found()).hasSize(findings).allMatch(Finding.Kind.UNQUORATE::equals);
  }

  @ParameterizedTest
  @CsvSource({
    "cobalt-1, main, 9, false, 0",
    "basalt-1, main, 9, false, 1",
    "cobalt-1, swa, 9, false, 1",
    "cobalt-1, main, 4, false, 1",
    "cobalt-1, main, 9, true, 1"
  })
  void aDelegateNeedsAStandingCertificate(
      String delegate, String key, int until, boolean revoked, int findings) throws Exception {
    String certificate =
        SmallDrill.signed(
            CARD,
            Map.of(
                "principal",
                "basalt-2",
                "kind",
                "plain",
                "need",
                1,
                "delegates",
                List.of(Map.of("name", delegate)),
                "keys",
                List.of(key),
                "until",
                until));
    if (revoked) {
      take(drill.change("revoked", 1, 0, Crypto.sha256(JsonFields.payload(certificate)), ADMIN));
    }
    voteWith(approval("basalt-2", ID, DIGEST, certificate));

    assertThat(found()).hasSize(findings).allMatch(Finding.Kind.UNQUORATE::equals);
  }

  private static Map<String, Object> voteUnder(String mandate, int slot) {
    String id = Crypto.sha256(JsonFields.payload(mandate));
    String digest = JsonFields.ofJws(mandate).text("digest");
    return Map.of(
        "attempt",
        1,
        "header",
        "h1",
        "signed",
        SmallDrill.request("document", DIGEST),
        "mandate",
        mandate,
        "slot",
        slot,
        "approvals",
        List.of(approval("basalt-1", id, digest, ""), approval("basalt-2", id, digest, "")));
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 1", "2, 1"})
  void aBatchCoversOnlyItsEntries(int slot, int findings) throws Exception {
    List<Map<String, String>> entries =
        Stream.of(DIGEST, "00")
            .map(digest ->
                Map.of("name", "a", "purpose", "document", "alg", "X-SHA256", "digest", digest))
            .toList();
    drill.log(
        "basalt", "vote", voteUnder(drill.mandate("batch", Map.of("entries", entries)), slot));

    assertThat(found()).hasSize(findings).allMatch(Finding.Kind.UNQUORATE::equals);
  }

  private String grant(String purpose, int notAfter) throws IOException {
    return drill.mandate(
        "grant",
        Map.of("count", 2, "purposes", List.of(purpose), "notBefore", 1, "notAfter", notAfter));
  }

  @ParameterizedTest
  @CsvSource({"1, document, 9, 0", "2, document, 9, 1", "1, x509, 9, 1", "1, document, 8, 1"})
  void aGrantCoversOnlyItsCountPurposesAndTime(int slot, String purpose, int notAfter, int findings)
      throws Exception {
    drill.log("basalt", "vote", voteUnder(grant(purpose, notAfter), slot));

    assertThat(found()).hasSize(findings).allMatch(Finding.Kind.UNQUORATE::equals);
  }

  @Test
  void aSlotOfAGrantGivesOneSignature() throws Exception {
    Mandates mandates = new Mandates(folder.resolve("documents"));
    JsonFields vote =
        JsonFields.of(
            new String(Json.write(voteUnder(grant("document", 9), 0)), StandardCharsets.UTF_8));

    assertThat(mandates.check(new LogLine("basalt", 1, 0, 0, "vote", ID, vote))).isEmpty();
    assertThat(mandates.check(new LogLine("amber", 1, 0, 0, "vote", ID, vote))).isEmpty();
    assertThat(
            mandates.check(new LogLine("amber", 2, 0, 0, "vote", DIGEST, vote)).map(Finding::kind))
        .contains(Finding.Kind.DUPLICATE);
  }
}
