package io.countersign.deploy.ring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.OidcSession;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.ListSigning;
import io.countersign.admin.internal.signing.ListedFiles;
import io.countersign.admin.internal.signing.SignatureDownload;
import io.countersign.admin.internal.signing.SigningList;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.Grants;
import io.countersign.deploy.console.internal.PageParts;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.evidence.ReleaseEvidence;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the console and the commands show a release that real nodes signed in a slice. */
@Tag("slow")
class SlicedReleaseIT {
  private static final List<String> NAMES = List.of("a.txt", "b.txt", "x/a.txt");

  private static ServedRing ring;
  private static SigningSession session;
  private static Path folder;
  private static String id;
  private static ReleaseEvidence release;
  private static ReleaseEvidence other;

  @BeforeAll
  static void sign(@TempDir Path home, @TempDir Path work) throws Exception {
    ring = new ServedRing(home, api -> api);
    session = new OidcSession(ring.access, Listener.SILENT);
    folder = work;
    sign("other");
    other = EvidenceFiles.readRelease(folder.resolve("other/evidence/list.evidence"));
    id = sign("one");
    release = EvidenceFiles.readRelease(folder.resolve("one/evidence/list.evidence"));
  }

  private static String sign(String name) throws Exception {
    Path top = folder.resolve(name);
    Files.createDirectories(top.resolve("dist/x"));
    for (String file : NAMES) {
      Files.writeString(top.resolve("dist/" + file), name + " " + file);
    }
    String list =
        """
        from = "DIR/dist", to = "DIR/signed", evidence = "DIR/evidence"
        sign = [ { files = "**/*.txt", key = main } ]
        """;
    Path file = Files.writeString(top.resolve("list"), list.replace("DIR", top.toString()));
    ListedFiles files = ListedFiles.of(SigningList.read(file));
    return new ListSigning(session, files, SigningOptions.DEFAULT, /* force= */ false, List.of())
        .run(ServedRing.TIMEOUT)
        .release();
  }

  @AfterAll
  static void end() {
    ring.close();
  }

  private static JsonNode check(byte[] evidence, Map<String, Object> more) throws Exception {
    Map<String, Object> body = new HashMap<>(more);
    body.put("evidence", new String(evidence, UTF_8));
    return PageParts.checkEvidence(ring.made, body);
  }

  /** Returns why the console refuses the release's first two entries with a further change. */
  private static String refusal(Consumer<ReleaseEvidence> change) throws Exception {
    ReleaseEvidence changed = new ReleaseEvidence();
    List.of("a.txt.sig", "b.txt.sig").forEach(path -> changed.put(path, release.get(path)));
    change.accept(changed);
    JsonNode answer = check(changed.octets(), Map.of());
    assertThat(answer.get("good").asBoolean()).isFalse();
    return answer.get("detail").asText();
  }

  private static Map<String, Object> document(String text) {
    Octets content = Octets.of(text.getBytes(UTF_8));
    return Map.of("size", content.length(), "digests", Map.of("SHA-256", content.sha256().hex()));
  }

  @Test
  void theConsoleShowsAWholeRelease() throws Exception {
    JsonNode shown = check(release.octets(), Map.of()).get("release");
    assertThat(shown.get("id").asText()).isEqualTo(id);
    assertThat(shown.at("/batches/0/entries").findValuesAsText("path")).isEqualTo(NAMES);
    assertThat(shown.at("/batches/0/devices"))
        .hasSize(2)
        .allSatisfy(device -> assertThat(device.findValuesAsText("agent")).isNotEmpty());
  }

  @Test
  void theConsoleRefusesAReleaseThatIsNotWhole() throws Exception {
    String last = "x/a.txt.sig";
    assertThat(refusal(_ -> {})).contains("evidence:missing", "3 signatures", "only 2");
    assertThat(refusal(all -> all.put(last, release.get("a.txt.sig")))).contains("a.txt twice");
    assertThat(refusal(all -> all.put(last, other.get(last)))).contains("different releases");
    SplitEvidence first = release.get("a.txt.sig");
    SplitEvidence forged =
        new SplitEvidence(
            first.file().ofEntry(2, first.file().entrySignature().orElseThrow()), first.list());
    assertThat(refusal(all -> all.put(last, forged))).contains("the entry " + last);
  }

  @Test
  void theConsoleChecksOneEntryWithItsDocument() throws Exception {
    SplitEvidence entry = release.get("b.txt.sig");
    assertThat(entry.file().v()).isEqualTo(3);
    for (byte[] evidence : List.of(release.octets(), entry.whole().octets())) {
      JsonNode good =
          check(
              evidence,
              Map.of(
                  "entry", "b.txt.sig", "document", document("one b.txt"), "withSignature", true));
      assertThat(good.get("documentChecked").asBoolean()).isTrue();
      assertThat(good.at("/evidence/request").asText()).isEqualTo(entry.requestId().hex());
      assertThat(folder.resolve("one/signed/b.txt.sig"))
          .hasBinaryContent(good.at("/signature/content").binaryValue());
      JsonNode bad =
          check(evidence, Map.of("entry", "b.txt.sig", "document", document("one a.txt")));
      assertThat(bad.get("check").asText()).isEqualTo("request:digest");
    }
  }

  @Test
  void anEntryIsDownloaded() throws Exception {
    SplitEvidence entry = release.get("b.txt.sig");
    Path output = folder.resolve("again.sig");
    SignatureOutput target =
        SignatureOutput.of(
            output.toString(), /* withEvidence= */ true, /* force= */ false, List.of());
    var _ =
        SignatureDownload.of(session, entry.requestId().hex())
            .run(Optional.empty(), target, Optional.empty(), Duration.ZERO);
    assertThat(output).hasSameBinaryContentAs(folder.resolve("one/signed/b.txt.sig"));
    assertThat(folder.resolve("again.evidence")).hasBinaryContent(entry.whole().octets());
  }

  @Test
  void downloadingASliceLeadsToItsEntries() {
    String slice = JobFacts.unverified(release.get("b.txt.sig").file().signedRequest()).id().hex();
    assertThatThrownBy(() -> SignatureDownload.of(session, slice))
        .hasMessageContaining("request list --text " + slice);
  }

  @Test
  void cancellingAnEntrySaysThatItIsSigned() throws Exception {
    String entry = release.get("b.txt.sig").requestId().hex();
    assertThat(Grants.cancel(ring.access, entry).isSigned()).isTrue();
  }
}
