package io.countersign.admin.internal.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.evidence.ReleaseEvidence;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The container of a release's evidence, with entries that are only well-formed. */
class ReleaseEvidenceTest {
  private static final EvidenceFile BEFORE = entry(0, "first-record");
  private static final EvidenceFile AFTER = entry(1, "first-record", "second-record");

  @TempDir Path folder;

  private static EvidenceFile entry(int slot, String... records) {
    Octets value = Octets.ofHex("0" + slot);
    var signer =
        new EvidenceFile.Signer(1, List.of("by-ada", "by-bo"), value, value, Octets.EMPTY, value);
    String request = "h.p." + String.valueOf(slot).repeat(88) + "job-token";
    return new EvidenceFile(
            EvidenceFile.TYPE,
            1,
            List.of(records),
            request,
            1,
            "parallel",
            0,
            List.of(signer),
            "line")
        .under(new Use("the-batch", Octets.of("the-list".getBytes(StandardCharsets.UTF_8)), slot));
  }

  private static String text() {
    ReleaseEvidence release = new ReleaseEvidence();
    release.put("a.sig", SplitEvidence.of(BEFORE));
    release.put("x/a.sig", SplitEvidence.of(AFTER));
    return new String(release.octets(), StandardCharsets.UTF_8);
  }

  /** Returns the file with its lines inflated. */
  private static String plain() throws IOException {
    List<String> lines = text().lines().toList();
    byte[] deflated = Base64.getDecoder().decode(lines.get(1));
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(deflated))) {
      return lines.get(0) + "\n" + new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static byte[] packed(String plain) throws IOException {
    String[] parts = plain.split("\n", 2);
    ByteArrayOutputStream deflated = new ByteArrayOutputStream();
    try (OutputStream out = new DeflaterOutputStream(deflated)) {
      out.write(parts[1].getBytes(StandardCharsets.UTF_8));
    }
    return (parts[0] + "\n" + Base64.getEncoder().encodeToString(deflated.toByteArray()) + "\n")
        .getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void aFileThatIsCutShortOrInflatesTooFarIsRefused() throws IOException {
    byte[] cut =
        (text().substring(0, text().length() - 41) + "\n").getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(() -> ReleaseEvidence.parse(cut)).hasMessageContaining("cut short");
    byte[] large = packed(plain().replace("first-record", "r".repeat(1 << 20)));
    assertThat(ReleaseEvidence.parse(large, 2 << 20).paths()).hasSize(2);
    assertThatThrownBy(() -> ReleaseEvidence.parse(large, 1 << 20))
        .hasMessage("evidence:size: the file holds over 1 MiB");
  }

  @Test
  void sharedPartsAreStoredOnce() throws IOException {
    for (String shared : List.of("first-record", "by-ada", "job-token", "the-batch", "the-list")) {
      assertThat(plain()).containsOnlyOnce(shared);
    }
  }

  @ParameterizedTest
  @CsvSource({"UTF-8", "UTF-16LE"})
  void entriesKeepTheirOwnRecordsAlsoAfterAnEditor(Charset charset) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("all"), "\uFEFF" + text().replace("\n", "\r\n") + "\n", charset);
    assertThat(EvidenceFiles.isOfRelease(file)).isTrue();
    assertThat(EvidenceFiles.readFor(file, Path.of("signed/a.sig")).whole()).isEqualTo(BEFORE);
    assertThat(EvidenceFiles.readFor(file, Path.of("signed/x/a.sig")).whole()).isEqualTo(AFTER);
    assertThatThrownBy(() -> EvidenceFiles.readFor(file, Path.of("b.sig")))
        .hasMessageContaining("such as a.sig");
    assertThatThrownBy(() -> EvidenceFiles.read(file)).hasMessageContaining("audit evidence");
  }

  @ParameterizedTest
  @CsvSource({
    "v\":2,v\":3,version 3",
    "v\":2,v\":1,wrong header",
    "entries\":2,entries\":3,cut short",
    "entries\":2,entries\":1,after its last",
    "entries\":2,entries\":16001,wrong header",
    "records\":1,records\":3,lacks a record",
    "batch\":0,batch\":-1,lacks a shared",
    "x/a.sig,a.sig,twice",
    "attempt\":0,attempt\":2,lacks an attempt",
    "the-batch,a~b,damaged request"
  })
  void damageIsNamed(String good, String bad, String cause) throws IOException {
    byte[] bytes = packed(plain().replace(good, bad));
    assertThatThrownBy(() -> ReleaseEvidence.parse(bytes).get("a.sig"))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining(cause);
  }
}
