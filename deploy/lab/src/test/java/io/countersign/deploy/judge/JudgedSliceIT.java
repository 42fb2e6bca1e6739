package io.countersign.deploy.judge;

import static io.countersign.deploy.judge.Finding.Kind.DUPLICATE;
import static io.countersign.deploy.judge.Finding.Kind.UNQUORATE;
import static io.countersign.deploy.judge.Finding.Kind.UNRECORDED;
import static io.countersign.deploy.judge.Finding.Kind.UNVERIFIED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.log.LogEntry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The judge on a batch of three entries, of which a slice signs the last two. */
class JudgedSliceIT {
  private static final String ALGORITHM = "X-SHA256";
  private static final String SLICE = "51".repeat(32);
  private static final List<String> SIGNERS = List.of("amber", "basalt");

  @TempDir private Path folder = Path.of("");
  private SmallDrill drill;
  private String batch = "";
  private String batchId = "";

  @BeforeEach
  void anApprovedBatch() throws IOException {
    drill = new SmallDrill(folder);
    List<Map<String, String>> listed =
        IntStream.range(0, 3)
            .mapToObj(slot ->
                Map.of(
                    "name",
                    name(slot),
                    "purpose",
                    "document",
                    "alg",
                    ALGORITHM,
                    "digest",
                    digest(slot)))
            .toList();
    batch = drill.mandate("batch", Map.of("entries", listed));
    batchId = Crypto.sha256(JsonFields.payload(batch));
    drill.event(1, "mandate", Map.of("request", batchId));
    for (String device : SIGNERS) {
      decided(device + "-1", "approve");
      decided(device + "-2", "approve");
    }
  }

  @Test
  void anHonestSliceHasNoFinding() throws Exception {
    signSlice();
    answered(0);
    signAlone(0);

    Verdict verdict = drill.judge();
    assertThat(verdict.findings()).isEmpty();
    assertThat(verdict.signed()).as("the entries, and the drill's own request").isEqualTo(4);
  }

  @Test
  void anEntryThatTheBatchDoesNotListIsFound() throws Exception {
    answered(1);
    answered(7);
    logSlice(SLICE, 1, 1, 7);

    assertThat(found()).containsOnly(UNQUORATE);
  }

  @ParameterizedTest
  @CsvSource({"1, 2, 1", "0, 1, 2", "2, 2, 3"})
  void entriesInOtherSlotsAreFound(int first, int one, int other) throws Exception {
    answered(one);
    answered(other);
    logSlice(SLICE, first, one, other);

    assertThat(found()).containsOnly(UNQUORATE);
  }

  @Test
  void aDocumentBehindTheLineOfAnotherIsFound() throws Exception {
    answered(1);
    answered(2, document(7), signature(7));
    logSlice(SLICE, 1, 1, 2);
    forge("coordinator", "signature-released", "signature", hashOfSignatures(1, 7));

    assertThat(found()).containsOnly(UNQUORATE);
  }

  @Test
  void aSliceThatItsRequestDoesNotNameIsFound() throws Exception {
    signSlice();
    forge("basalt", "vote", "signed", request("slice", "entries 1 to 2 of batch " + batchId, "00"));

    assertThat(found()).containsOnly(UNQUORATE);
  }

  @Test
  void aSliceWithoutAQuorumIsFoundForEachEntry() throws Exception {
    signSlice();
    forge("basalt", "vote", "approvals", approvals("basalt").subList(0, 1));

    assertThat(drill.judge().findings())
        .allMatch(one -> one.kind() == UNQUORATE)
        .extracting(Finding::request)
        .containsExactly(id(1), id(2));
  }

  @Test
  void aSliceWithAWithdrawnApprovalIsFound() throws Exception {
    decided("basalt-2", "withdraw");
    signSlice();

    assertThat(found()).containsOnly(UNQUORATE);
  }

  @Test
  void aVoteThatHidesAnEntryIsFound() throws Exception {
    signSlice();
    forge("amber", "vote", "entries", lines(1));

    assertThat(found()).containsOnly(UNRECORDED, UNQUORATE);
  }

  @Test
  void aReleaseThatHidesAnEntryIsFound() throws Exception {
    signSlice();
    forge("amber", "release", "entries", List.of(id(1)));

    assertThat(found()).containsOnly(UNRECORDED);
  }

  @ParameterizedTest
  @CsvSource({
    "amber, vote",
    "amber, release",
    "coordinator, request-accepted",
    "coordinator, mandate-used",
    "coordinator, signature-released"
  })
  void aMissingLogEntryIsFound(String node, String kind) throws Exception {
    signSlice();
    log(node).removeIf(entry -> isOfSlice(entry, kind));

    assertThat(found()).containsOnly(UNRECORDED);
  }

  @Test
  void anEntryThatNoClientAskedForIsFound() throws Exception {
    answered(1);
    logSlice(SLICE, 1, 1, 2);

    assertThat(drill.judge().findings())
        .anyMatch(one -> one.kind() == UNRECORDED && one.request().equals(id(2)));
  }

  @Test
  void signaturesThatTheLogDoesNotHaveAreFound() throws Exception {
    signSlice();
    forge("coordinator", "signature-released", "signature", hashOfSignatures(2, 1));

    assertThat(found()).containsOnly(UNRECORDED);
  }

  @Test
  void aWrongSignatureOfOneEntryIsFound() throws Exception {
    answered(1);
    answered(2, document(2), signature(7));
    logSlice(SLICE, 1, 1, 2);
    forge("coordinator", "signature-released", "signature", hashOfSignatures(1, 7));

    assertThat(found()).containsOnly(UNVERIFIED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSlotThatIsSignedAgainIsFound(boolean alone) throws Exception {
    signSlice();
    if (alone) {
      signAlone(2);
    } else {
      answered(0);
      logSlice("52".repeat(32), 0, 0, 1);
    }

    assertThat(found()).containsOnly(DUPLICATE);
  }

  @Test
  void aSecondReleaseOfASliceWithOtherSignaturesIsFound() throws Exception {
    signSlice();
    log("coordinator")
        .add(LogEntry.of("signature-released", SLICE, SmallDrill.released(hashOfSignatures(2, 1))));

    assertThat(found()).containsOnly(DUPLICATE);
  }

  private List<Finding.Kind> found() throws IOException, InterruptedException {
    return drill.judge().findings().stream().map(Finding::kind).toList();
  }

  private void decided(String agent, String act) {
    drill.event(2, "decided", Map.of("request", batchId, "agent", agent, "act", act));
  }

  private void signSlice() throws IOException {
    answered(1);
    answered(2);
    logSlice(SLICE, 1, 1, 2);
  }

  private void answered(int file) throws IOException {
    answered(file, document(file), signature(file));
  }

  /** Writes what the client of an entry saw. */
  private void answered(int file, byte[] document, byte[] signature) throws IOException {
    String id = id(file);
    Files.write(folder.resolve("documents").resolve(id), document);
    drill.event(
        3,
        "asked",
        Map.of("request", id, "mode", "parallel", "algorithm", ALGORITHM, "mandate", batchId));
    drill.event(4, "accepted", Map.of("request", id));
    drill.event(5, "answered", Map.of("request", id, "signature", drill.answer(signature)));
  }

  /** Logs a slice that has some files in the slots from {@code first} on. */
  private void logSlice(String id, int first, int... files) {
    String name =
        "entries %d to %d of batch %s".formatted(first + 1, first + files.length, batchId);
    logUse(
        id,
        first,
        request("slice", name, "00"),
        Map.of("entries", lines(files)),
        Map.of("entries", IntStream.of(files).mapToObj(JudgedSliceIT::id).toList()),
        hashOfSignatures(files));
  }

  private void signAlone(int slot) {
    String signed = request("document", name(slot), digest(slot));
    logUse(id(slot), slot, signed, Map.of(), Map.of(), hashOfSignatures(slot));
  }

  private void logUse(
      String id,
      int slot,
      String signed,
      Map<String, Object> lines,
      Map<String, Object> ids,
      String hash) {
    List<LogEntry> coordinator = log("coordinator");
    coordinator.add(LogEntry.of("request-accepted", id, Map.of("key", "main")));
    coordinator.add(
        LogEntry.of("mandate-used", id, with(lines, Map.of("mandate", batchId, "slot", slot))));
    Map<String, Object> attempt = Map.of("attempt", 1, "header", "h" + id);
    for (String device : SIGNERS) {
      Map<String, Object> vote =
          Map.of("signed", signed, "mandate", batch, "slot", slot, "approvals", approvals(device));
      log(device).add(LogEntry.of("vote", id, with(with(attempt, vote), lines)));
      log(device).add(LogEntry.of("release", id, with(attempt, ids)));
    }
    coordinator.add(LogEntry.of("signature-released", id, SmallDrill.released(hash)));
  }

  /** Replaces a field in a node's entry about the slice. */
  private void forge(String node, String kind, String field, Object value) {
    log(node)
        .replaceAll(entry ->
            isOfSlice(entry, kind)
                ? LogEntry.of(kind, SLICE, with(entry.body(), Map.of(field, value)))
                : entry);
  }

  private static boolean isOfSlice(LogEntry entry, String kind) {
    return entry.kind().equals(kind) && entry.request().orElseThrow().equals(SLICE);
  }

  private List<LogEntry> log(String node) {
    return Objects.requireNonNull(drill.logs.get(node));
  }

  private List<String> approvals(String device) {
    String digest = JsonFields.ofJws(batch).text("digest");
    return Stream.of(device + "-1", device + "-2")
        .map(agent ->
            SmallDrill.signed(
                SmallDrill.CARD,
                Map.of("agent", agent, "request", batchId, "digest", digest, "device", device)))
        .toList();
  }

  private String request(String purpose, String name, String digest) {
    return SmallDrill.jws(
        Json.write(
            with(
                JsonFields.ofJws(batch).all(),
                Map.of("purpose", purpose, "name", name, "digest", digest))));
  }

  private static Map<String, Object> with(Map<String, Object> fields, Map<String, Object> more) {
    Map<String, Object> all = new HashMap<>(fields);
    all.putAll(more);
    return all;
  }

  private static List<String> lines(int... files) {
    return IntStream.of(files)
        .mapToObj(file -> new Slice.Line(id(file), "document", digest(file), "", name(file)).text())
        .toList();
  }

  private static String hashOfSignatures(int... files) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    IntStream.of(files).forEach(file -> all.writeBytes(signature(file)));
    return Crypto.sha256(all.toByteArray());
  }

  private static String id(int file) {
    return ("e" + file).repeat(32);
  }

  private static String name(int file) {
    return "file " + file;
  }

  private static byte[] document(int file) {
    return name(file).getBytes(UTF_8);
  }

  private static String digest(int file) {
    return Crypto.sha256(document(file));
  }

  private static byte[] signature(int file) {
    return SmallDrill.sign("SHA256withRSA", SmallDrill.DOCUMENTS, document(file));
  }
}
