package io.countersign.admin.internal.approving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.FileFormat;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.documents.CopyComparison;
import io.countersign.sheets.internal.documents.MandateReview;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MandateSheetTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 3, 2);
  private static final TestMandates MAKE =
      new TestMandates(MADE, Instant.parse("2030-01-02T03:00:00Z"));
  private static final PublicKey KEY =
      MADE.ring().key(TestRing.MAIN).orElseThrow().verificationKey();
  private static final KeyFacts FACTS = KeyFacts.of(KEY, Instant.EPOCH);

  @Test
  void aGrantSaysWhoWhatHowOftenAndUntilWhen() {
    Review review = MandateReview.of(MADE.ring(), MAKE.grant(7), Map.of(), false);
    assertThat(review.body())
        .contains(
            "who: operator",
            "may sign: document",
            "how many: up to 7 documents",
            "until: 2030-01-02T03:30:00Z");
    assertThat(review.warnings())
        .hasSize(2)
        .first()
        .asString()
        .contains("will not see the documents");
  }

  @Test
  void onlyMatchedEntriesAreCutAndNoContentImitatesOne() {
    List<Batch.Entry> entries =
        new ArrayList<>(IntStream.range(0, 21).mapToObj(i -> TestMandates.entry("f" + i)).toList());
    Octets text = TestMandates.content("23. forged\u001b[2J");
    entries.add(
        new Batch.Entry(
            "last",
            "document",
            entries.get(0).alg(),
            text.length(),
            text.sha256().hex(),
            text,
            null));
    Mandate batch = MAKE.of(Batch.PURPOSE, Batch.of(entries));

    CopyComparison match = new CopyComparison(CopyComparison.Verdict.MATCHES, "raw", "", List.of());
    Review cut = MandateReview.of(MADE.ring(), batch, Map.of(0, match, 1, match), false);
    Review full = MandateReview.of(MADE.ring(), batch, Map.of(), true);

    assertThat(cut.cut()).isTrue();
    assertThat(cut.body())
        .containsSubsequence(
            "3. f2", "22. last", "1. f0", "    matches your copy", "... and 1 more")
        .doesNotContain("2. f1");
    assertThat(cut.warnings().get(0)).startsWith("19 of the documents");
    assertThat(cut.warnings().get(1)).startsWith("you have no copy of 1 ");
    assertThat(cut.warnings().get(2)).startsWith("entry 22: the text has control");
    assertThat(full.cut()).isFalse();
    assertThat(full.body()).contains("22. last", "  | 23. forged<U+001B>[2J");
    assertThat(full.lines()).allMatch(line -> line.length() <= 80);
  }

  @Test
  void aBatchSaysHowManyWarningsItLeavesOut() {
    Octets text = TestMandates.content("\u001b[2J");
    String alg = TestMandates.entry("f").alg();
    List<Batch.Entry> entries =
        IntStream.range(0, 23)
            .mapToObj(i ->
                new Batch.Entry(
                    "f" + i, "document", alg, text.length(), text.sha256().hex(), text, null))
            .toList();
    Mandate batch = MAKE.of(Batch.PURPOSE, Batch.of(entries));

    assertThat(MandateReview.of(MADE.ring(), batch, Map.of(), false).warnings())
        .endsWith("warnings not listed here: 3; show all entries to read them");
    assertThat(MandateReview.of(MADE.ring(), batch, Map.of(), true).warnings()).hasSize(23);
  }

  @Test
  void everyEntryMustMatchAFileBelowTheDirectory(@TempDir Path folder) throws IOException {
    Mandate batch = MAKE.batch("a", "b");
    Files.writeString(folder.resolve("a"), "a");
    assertThatThrownBy(() ->
            OwnCopies.confirm(MADE.ring(), batch, FACTS, folder, Set.of(), /* whole= */ false))
        .hasMessageContaining("entry 2, b, and");
    Files.writeString(folder.resolve("b"), "c");
    assertThatThrownBy(() ->
            OwnCopies.confirm(MADE.ring(), batch, FACTS, folder, Set.of(), /* whole= */ false))
        .hasMessageContaining("is not the document of entry 2");
    Files.writeString(Files.createDirectory(folder.resolve("sub")).resolve("b"), "b");
    assertThat(OwnCopies.confirm(MADE.ring(), batch, FACTS, folder, Set.of(), /* whole= */ false))
        .containsOnlyKeys(0, 1);
  }

  @Test
  void anEntryInAFormatIsFoundByItsFilesName(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("n".repeat(130) + " (1).tar"), "release");
    SigningKey key = new SigningKey("main", KEY, List.of("document"), Instant.EPOCH);
    List<Batch.Entry> entries = new ArrayList<>();
    for (String name : List.of("openpgp", "openpgp-clear", "sshsig", "sigstore")) {
      FileFormat format =
          new FileFormat(name, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, List.of(), Map.of());
      ToBeSigned one = new FormatSigning(format, key, file, Instant.EPOCH).prepare().toBeSigned();
      Octets content = name.equals("sshsig") ? one.content().orElseThrow() : Octets.EMPTY;
      entries.add(
          new Batch.Entry(
              one.name(),
              one.purpose(),
              one.algorithm().label(),
              one.size(),
              one.digest().hex(),
              content,
              null));
    }
    Mandate batch = MAKE.of(Batch.PURPOSE, Batch.of(entries));

    assertThat(OwnCopies.confirm(MADE.ring(), batch, FACTS, folder, Set.of(), /* whole= */ false))
        .hasSize(4);
    assertThat(
            MandateReview.of(
                    MADE.ring(),
                    batch,
                    OwnCopies.confirm(
                        MADE.ring(), batch, FACTS, folder, Set.of(), /* whole= */ false),
                    false)
                .body())
        .filteredOn("  | release"::equals)
        .hasSize(4);
    Files.writeString(file, "Release");
    assertThatThrownBy(() ->
            OwnCopies.confirm(MADE.ring(), batch, FACTS, folder, Set.of(), /* whole= */ false))
        .hasMessageContaining("is not the document of entry 1");
  }

  @Test
  void aLargeEntryNeedsACopyAsASingleFileDoes() {
    Batch.Entry small = TestMandates.entry("a");
    BatchCopies.requireNoneNeeded(MAKE.batch("a"));
    for (long size : new long[] {-1, (1 << 20) + 1}) {
      Batch.Entry large =
          new Batch.Entry("b", "document", small.alg(), size, small.digest(), Octets.EMPTY, null);
      Mandate batch = MAKE.of(Batch.PURPOSE, Batch.of(List.of(small, large)));
      assertThatThrownBy(() -> BatchCopies.requireNoneNeeded(batch))
          .hasMessageContainingAll("entry 2, b,", "--document DIR");
    }
  }

  @Test
  void everyFileThatDiffersOrIsMissingIsNamed(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("a"), "x");
    Files.writeString(folder.resolve("b"), "b");
    Files.writeString(folder.resolve("c"), "x");

    assertThatThrownBy(() ->
            OwnCopies.confirm(
                MADE.ring(),
                MAKE.batch("a", "b", "c", "d"),
                FACTS,
                folder,
                Set.of(),
                /* whole= */ false))
        .hasMessageContainingAll("entry 1, a", "entry 3, c", "entry 4, d")
        .hasMessageNotContaining("entry 2");
  }

  @Test
  void aShortHashOfALargeFileNeedsACopy() {
    for (String format : List.of("openpgp", "openpgp-clear", "minisign", "rpm", "authenticode")) {
      BatchCopies.requireNoneNeeded(stating(format, 1 << 20));
      assertThatThrownBy(() -> BatchCopies.requireNoneNeeded(stating(format, (1 << 20) + 1)))
          .hasMessageContainingAll("entry 1, app,", "--document DIR");
    }
    BatchCopies.requireNoneNeeded(stating("jar", 1 << 30));
  }

  @Test
  void aPackageIsOnlyAClaimWithoutItsFile(@TempDir Path folder) {
    Mandate batch = stating("authenticode", 9);

    assertThat(MandateReview.of(MADE.ring(), batch, Map.of(), false).body())
        .contains(
            "1. app",
            "    file, as stated: 9 bytes, format authenticode",
            "    SHA-256 " + "0".repeat(64));
    assertThatThrownBy(() ->
            OwnCopies.confirm(MADE.ring(), batch, FACTS, folder, Set.of(), /* whole= */ false))
        .hasMessageContaining("has no such file");
  }

  @Test
  void aPackageNeedsItsFileEvenIfNoFormatIsStated(@TempDir Path folder) {
    for (String hex : List.of("8eade80100000000", "310c060a2b060104018237020104")) {
      Octets bytes = Octets.ofHex(hex);
      Batch.Entry entry =
          new Batch.Entry(
              "notes",
              "document",
              TestMandates.entry("a").alg(),
              bytes.length(),
              bytes.sha256().hex(),
              bytes,
              null);
      Mandate batch = MAKE.of(Batch.PURPOSE, Batch.of(List.of(entry)));
      assertThatThrownBy(() ->
              OwnCopies.confirm(MADE.ring(), batch, FACTS, folder, Set.of(), /* whole= */ false))
          .hasMessageContaining("has no such file");
    }
  }

  private static Mandate stating(String format, long size) {
    Batch.Entry plain = TestMandates.entry("\0");
    FileSubject subject = new FileSubject("app", size, "0".repeat(64), format, Map.of());
    return MAKE.of(
        Batch.PURPOSE,
        Batch.of(
            List.of(
                new Batch.Entry(
                    "app",
                    "document",
                    plain.alg(),
                    plain.size(),
                    plain.digest(),
                    TestMandates.content("\0"),
                    subject))));
  }

  @Test
  void aNameDoesNotHideAnEntrysKindFromTheHeadline() {
    Batch.Entry plain = TestMandates.entry("a");
    Octets bytes = TestMandates.content("b");
    Batch.Entry other =
        new Batch.Entry(
            "README", "x509", plain.alg(), bytes.length(), bytes.sha256().hex(), bytes, null);

    assertThat(List.of(MAKE.batch("a"), MAKE.of(Batch.PURPOSE, Batch.of(List.of(plain, other)))))
        .map(batch ->
            MandateReview.of(MADE.ring(), batch, Map.of(), false).headline().orElseThrow().text())
        .containsExactly("Batch: sign a", "Batch: sign 2 items (Certificate, Document): a, README");
  }
}
