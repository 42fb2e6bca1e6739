package io.countersign.admin.internal.approving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.admin.AdminException;
import io.countersign.client.FileFormat;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.testing.UnsignedRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import io.countersign.sheets.internal.documents.BatchSummary;
import io.countersign.sheets.internal.documents.CopyComparison;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which files an entry of a batch is compared with, and when it needs none. */
class BatchCopiesTest {
  private static final TestRing MADE = TestRing.of(2, 3, 3, 2);
  private static final TestMandates MAKE =
      new TestMandates(MADE, Instant.parse("2030-01-02T03:00:00Z"));
  private static final PublicKey KEY =
      MADE.ring().key(TestRing.MAIN).orElseThrow().verificationKey();
  private static final Octets TEXT = TestMandates.content("release");

  @TempDir Path folder;

  @Test
  void anEntryThatCannotBeComparedStopsTheBatch() throws IOException {
    Files.writeString(folder.resolve("app"), "another");

    assertThatThrownBy(() -> confirm(byDigest(SigningRequest.SIZE_UNKNOWN)))
        .hasMessageContaining("cannot be compared with entry 1, app");
  }

  @Test
  void aShownTextNeedsNoCopyUnlessItStandsForALargeFile() throws IOException {
    var large = new FileSubject("app", Wire.MAX_CONTENT + 1, "0".repeat(64), "openpgp", Map.of());

    assertThat(confirm(enclosing("app", TEXT, null))).isEmpty();
    assertThatThrownBy(() -> confirm(enclosing("app", TEXT, large)))
        .hasMessageContaining("has no such file");
  }

  @Test
  void anEntryNeedsNoCopyUpToTheSizeThatCanBeEnclosed() {
    BatchCopies.requireNoneNeeded(byDigest(Wire.MAX_CONTENT));
    assertThatThrownBy(() -> BatchCopies.requireNoneNeeded(byDigest(Wire.MAX_CONTENT + 1)))
        .hasMessageContaining("--document DIR");
  }

  @Test
  void theEntrysWholeNameFindsAFileOnlyIfThereIsNoSubject() throws IOException {
    String name = "notes (DSSE)";
    Files.write(folder.resolve(name), TEXT.toByteArray());
    var subject = new FileSubject("app", TEXT.length(), TEXT.sha256().hex(), "raw", Map.of());

    assertThat(confirm(enclosing(name, TEXT, null))).containsOnlyKeys(0);
    assertThat(confirm(enclosing(name, TEXT, subject))).isEmpty();
  }

  @Test
  void aDirectoryIsNoCopy() throws IOException {
    Files.createDirectory(folder.resolve("app"));

    assertThatThrownBy(() -> confirm(MAKE.batch("app"))).hasMessageContaining("has no such file");
  }

  /** Each file is the exact one in turn, because a directory is listed in any order. */
  @Test
  void theExactCopyIsPreferredToOneWithOtherLineEnds() throws IOException {
    var format = new FileFormat("openpgp-clear", UnsignedRequests.RSA, List.of(), Map.of());
    var key = new SigningKey(TestRing.MAIN, KEY, List.of("document"), Instant.EPOCH);
    for (Path exact : List.of(copyIn("unix", "a\nb\n"), copyIn("windows", "a\r\nb\r\n"))) {
      ToBeSigned signed =
          new FormatSigning(format, key, exact, Instant.EPOCH).prepare().toBeSigned();
      Mandate batch =
          enclosing(signed.name(), signed.content().orElseThrow(), signed.subject().orElseThrow());

      assertThat(confirm(batch).get(0).warnings())
          .singleElement()
          .asString()
          .startsWith("unix/app, windows/app could be exchanged");
    }
  }

  @Test
  void anotherFileOfTheSameNameHidesNoMatch() throws IOException {
    for (Path copy : List.of(copyIn("arm", "one"), copyIn("x86", "two"))) {
      assertThat(confirm(enclosing("app", Octets.of(Files.readAllBytes(copy)), null)))
          .containsOnlyKeys(0);
    }
  }

  @Test
  void twentyMissingFilesAreNamedAndTheRestCounted() {
    String[] names = IntStream.range(0, 21).mapToObj(i -> "f" + i).toArray(String[]::new);

    assertThatThrownBy(() -> confirm(MAKE.batch(Arrays.copyOf(names, 20))))
        .hasMessageEndingWith("no such file: nothing is signed");
    assertThatThrownBy(() -> confirm(MAKE.batch(names)))
        .hasMessageEndingWith("and 1 more: nothing is signed");
  }

  @Test
  @Tag("slow")
  void aDirectoryWithTooManyFilesIsRefused() throws IOException {
    try (FileSystem zip =
        FileSystems.newFileSystem(
            folder.resolve("many.zip"), Map.of("create", "true", "noCompression", "true"))) {
      for (int i = 0; i <= 100_000; i++) {
        Files.write(zip.getPath("f" + i), new byte[0]);
      }
      assertThatThrownBy(() -> new CopyIndex(zip.getPath("/")))
          .hasMessageContaining("name a smaller directory");
    }
  }

  record Pairing(
      String label,
      boolean signedPaths,
      Map<String, String> asked,
      Map<String, String> copies,
      String verdict,
      @Nullable List<String> omitted) {}

  @Test
  void pairsFilesAsTheConsoleDoes() throws IOException {
    for (Pairing one :
        new ObjectMapper()
            .readValue(Path.of("../acceptance/web/pairing.json").toFile(), Pairing[].class)) {
      if (!Charset.forName(System.getProperty("sun.jnu.encoding"))
          .newEncoder()
          .canEncode(one.copies().toString())) {
        continue;
      }
      assertThat(verdict(one.signedPaths(), one.asked(), one.copies(), one.omitted()))
          .as(one.label())
          .isEqualTo(one.verdict());
    }
  }

  @Test
  void aMisleadingDirectoryIsRefusedAlsoIfItExists() throws IOException {
    for (String directory : List.of("./a", "a/", "a//b", "...", "a ", "C:", "a\\b")) {
      Map<String, String> files = Map.of(directory + "/app", "x");
      assertThat(verdict(true, files, files)).as(directory).isEqualTo("refused");
    }
    assertThat(List.of("", "/a", "..", "a\u2215b", "\u2025", "a\u200b"))
        .noneMatch(SignedPath::isDirectory);
    assertThat(List.of(".", ".well-known", "my app/1.0", "caf\u00e9"))
        .allMatch(SignedPath::isDirectory);
  }

  @Test
  void twoRulesMaySignEachOfTwoNamesakes() throws IOException {
    var asked =
        new TreeMap<>(Map.of("1/app", "arm", "2/app", "arm", "3/app", "x64", "4/app", "x64"));
    assertThat(verdict(false, asked, Map.of("arm/app", "arm", "x64/app", "x64")))
        .isEqualTo("ambiguous");
  }

  @Test
  void aThousandNamesakesArePaired() throws IOException {
    Map<String, String> files = new HashMap<>();
    IntStream.range(0, 1000).forEach(i -> files.put(i + "/app", "build " + i));
    assertThat(verdict(false, files, files)).isEqualTo("ambiguous");
  }

  @Test
  void theSummaryKeepsEveryWarningAndEveryShownLine() {
    List<Batch.Entry> entries = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      Octets text = TestMandates.content("line\n".repeat(50) + "last");
      entries.add(
          new Batch.Entry(
              "p\u0430y" + i,
              "document",
              UnsignedRequests.RSA.label(),
              text.length(),
              text.sha256().hex(),
              text,
              null));
    }
    BatchSummary summary =
        BatchSummary.of(MADE.ring(), MAKE.of(Batch.PURPOSE, Batch.of(entries)), Map.of());

    assertThat(summary.warnings()).filteredOn(text -> text.contains("mixes")).hasSize(30);
    assertThat(summary.exceptions()).filteredOn("  | last"::equals).hasSize(30);
    assertThat(BatchSummary.of(MADE.ring(), MAKE.batch("a", "b"), Map.of()).unseen())
        .containsExactly("a", "b");
  }

  /** The trusted comments of minisign are a release of their own. */
  @Test
  void theSummaryCountsMatchingComments() {
    var match =
        new CopyComparison(
            CopyComparison.Verdict.MATCHES,
            "minisign",
            "",
            List.of(),
            Prepared.COMMENT_PART,
            Optional.empty());

    BatchSummary summary =
        BatchSummary.of(MADE.ring(), MAKE.batch("a", "b"), Map.of(0, match, 1, match));

    assertThat(summary.files()).isEqualTo(2);
    assertThat(summary.matched()).isEqualTo(2);
  }

  private String verdict(boolean signedPaths, Map<String, String> asked, Map<String, String> copies)
      throws IOException {
    return verdict(signedPaths, asked, copies, null);
  }

  private String verdict(
      boolean signedPaths,
      Map<String, String> asked,
      Map<String, String> copies,
      @Nullable List<String> omitted)
      throws IOException {
    Path top = Files.createTempDirectory(folder, "copies");
    for (Map.Entry<String, String> copy : copies.entrySet()) {
      Path file = top.resolve(copy.getKey());
      Files.createDirectories(file.resolveSibling(""));
      Files.writeString(file, copy.getValue());
    }
    List<Batch.Entry> entries = new ArrayList<>();
    asked.forEach((path, text) -> {
      int slash = path.lastIndexOf('/');
      String name = path.substring(slash + 1);
      String hash = TestMandates.content(text).sha256().hex();
      var subject =
          new FileSubject(
              name,
              text.length(),
              hash,
              "raw",
              Map.of("directory", slash < 0 ? "." : path.substring(0, slash)));
      entries.add(
          new Batch.Entry(
              name,
              "document",
              UnsignedRequests.RSA.label(),
              text.length(),
              hash,
              Octets.EMPTY,
              signedPaths ? subject : null));
    });
    if (omitted != null) {
      assertThat(
              new CopyPairing(top).omittedBy(MAKE.of(Batch.PURPOSE, Batch.of(entries)).entries()))
          .isEqualTo(omitted);
    }
    try {
      return OwnCopies.confirm(
                  MADE.ring(),
                  MAKE.of(Batch.PURPOSE, Batch.of(entries)),
                  KeyFacts.of(KEY, Instant.EPOCH),
                  top,
                  Set.of(),
                  /* whole= */ false)
              .values()
              .stream()
              .allMatch(one -> one.warnings().isEmpty())
          ? "matches"
          : "ambiguous";
    } catch (AdminException e) {
      assertThat(e.reason()).isEqualTo(AdminException.Reason.INTEGRITY);
      return "refused";
    }
  }

  private Path copyIn(String directory, String text) throws IOException {
    return Files.writeString(Files.createDirectory(folder.resolve(directory)).resolve("app"), text);
  }

  private Map<Integer, CopyComparison> confirm(Mandate batch) throws IOException {
    return OwnCopies.confirm(
        MADE.ring(), batch, KeyFacts.of(KEY, Instant.EPOCH), folder, Set.of(), /* whole= */ false);
  }

  private static Mandate byDigest(long size) {
    return batch(
        new Batch.Entry(
            "app",
            "document",
            UnsignedRequests.RSA.label(),
            size,
            TEXT.sha256().hex(),
            Octets.EMPTY,
            null));
  }

  private static Mandate enclosing(String name, Octets bytes, @Nullable FileSubject subject) {
    return batch(
        new Batch.Entry(
            name,
            "document",
            UnsignedRequests.RSA.label(),
            bytes.length(),
            bytes.sha256().hex(),
            bytes,
            subject));
  }

  private static Mandate batch(Batch.Entry entry) {
    return MAKE.of(Batch.PURPOSE, Batch.of(List.of(entry)));
  }
}
