package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.OidcSession;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.Demands;
import io.countersign.admin.internal.signing.KnownOpenPgpKeys;
import io.countersign.admin.internal.signing.ListSigning;
import io.countersign.admin.internal.signing.ListVerification;
import io.countersign.admin.internal.signing.ListedFiles;
import io.countersign.admin.internal.signing.RawJob;
import io.countersign.admin.internal.signing.SigningList;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.ReleaseRequests;
import io.countersign.client.internal.Reply;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests lists and batches at their limits, on a ring of real nodes in one process. */
@Tag("slow")
class LargeListIT {
  private static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final AtomicLong POSTED_BYTES = new AtomicLong();
  private static ServedRing ring;
  private static volatile boolean hidesEvidence;
  @TempDir Path folder;

  @BeforeAll
  static void start(@TempDir Path home) throws Exception {
    ring =
        new ServedRing(
            home,
            api ->
                request -> {
                  POSTED_BYTES.addAndGet(request.body().length().orElse(0));
                  boolean hidden = hidesEvidence && request.path().endsWith("/evidence");
                  return api.answer(
                      hidden ? ServedRing.redirected(request, "/v1/nothing") : request);
                });
  }

  @AfterAll
  static void end() {
    ring.close();
  }

  private static SigningSession session() {
    return new OidcSession(ring.access, Listener.SILENT);
  }

  private static ListSigning.Result sign(ListedFiles files) throws Exception {
    return new ListSigning(session(), files, SigningOptions.DEFAULT, /* force= */ false, List.of())
        .run(ServedRing.TIMEOUT);
  }

  @Test
  void filesThatThePendingFileLeavesOutAreEnclosedAndResumed() throws Exception {
    Path dist = Files.createDirectory(folder.resolve("dist"));
    for (int i = 0; i < 32; i++) {
      Files.write(dist.resolve("n".repeat(200) + i), new byte[i < 12 ? 1_000_000 + i : 20_000 + i]);
    }
    String text =
        """
        from = "DIR/dist", to = "DIR/signed", evidence = "DIR/evidence", signed-paths = true
        sign = [ { files = "*", key = main, as = openpgp } ]
        """;
    ListedFiles files =
        ListedFiles.of(
            SigningList.read(
                Files.writeString(folder.resolve("list"), text.replace("DIR", folder.toString()))));
    POSTED_BYTES.set(0);
    hidesEvidence = true;
    ListSigning.Result first = sign(files);
    hidesEvidence = false;

    assertThat(POSTED_BYTES).as("all files, in base64").hasValueGreaterThan(16_500_000);
    assertThat(Files.size(folder.resolve("list.pending/batch-1"))).isLessThan(12_000_000);
    assertThat(sign(files).release()).isEqualTo(first.release());
    assertThat(
            new ListVerification(
                    files,
                    TrustAnchor.of(ring.made.pin()),
                    new Demands(List.of(), /* allowSigningInput= */ false))
                .run(new KnownOpenPgpKeys(folder))
                .failure())
        .isEmpty();
  }

  @Test
  void aRawFileIsReadAgainAndMustBeTheSame() throws Exception {
    Path file = Files.write(folder.resolve("file"), new byte[20_000]);
    ToBeSigned bytes = ToBeSigned.of("file", "document", ALGORITHM, new byte[20_000]);
    SignatureOutput target =
        new SignatureOutput(
            OutputFile.of(file + ".sig", OutputFile.Existing.KEEP, List.of()), Optional.empty());
    RawJob job =
        new RawJob(session(), "main", "file", bytes, target)
            .rereading(new DocumentSource(file.toString()));

    assertThat(job.document().content()).isEmpty();
    assertThat(job.prepare(Instant.EPOCH).toBeSigned()).isEqualTo(bytes);
    Files.write(file, new byte[2_000_000]);
    assertThatThrownBy(() -> job.prepare(Instant.EPOCH)).hasMessageContaining("has changed");
  }

  /** Makes a release whose names and directories have the greatest length. */
  private ReleaseRequests release(int batches, int entries) throws Exception {
    ToBeSigned bytes = ToBeSigned.of("語".repeat(255), "document", ALGORITHM, new byte[1]);
    FileSubject subject =
        new FileSubject(
            bytes.name(),
            1,
            bytes.digest().hex(),
            "raw",
            Map.of("directory", "deep/".repeat(200) + "deepest"));
    ReleaseRequests.Part part =
        new ReleaseRequests.Part(
            "main",
            Map::of,
            time -> Collections.nCopies(entries, new Prepared(bytes.withSubject(subject))));
    return ReleaseRequests.open(
        ring.access,
        new ReleaseRequests.Plan(
            Collections.nCopies(batches, part),
            "",
            SigningOptions.DEFAULT,
            folder.resolve("kept"),
            "batch"));
  }

  @Test
  void sixteenBatchesWithTheLongestNamesAreSigned() throws Exception {
    ReleaseRequests release = release(16, 1);

    assertThat(release.approval(ServedRing.TIMEOUT, key -> state -> {}))
        .hasSize(16)
        .allMatch(Reply::isDone);
    for (ReleaseRequests.Asked batch : release.batches()) {
      assertThat(
              Batches.run(
                      ring.access, batch.request(), batch.entries(), ServedRing.TIMEOUT, seen -> {})
                  .allSigned())
          .isTrue();
    }
  }

  @Test
  void aListThatIsTooLongIsRefusedAndTheAdvisedNumberIsApproved() throws Exception {
    String message = String.valueOf(catchThrowable(() -> release(1, 1000)).getMessage());
    int advised = Integer.parseInt(message.replaceFirst(".*about (\\d+) of these 1000 fit", "$1"));

    assertThatThrownBy(() -> release(1, advised + 1)).hasMessageContaining("exceeds 1 MiB");
    assertThat(release(1, advised).approval(ServedRing.TIMEOUT, key -> state -> {}))
        .allMatch(Reply::isDone);
  }
}
