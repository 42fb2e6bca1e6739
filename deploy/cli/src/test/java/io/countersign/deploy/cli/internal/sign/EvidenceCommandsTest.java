package io.countersign.deploy.cli.internal.sign;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.TrustAnchor;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.Release;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code verify --evidence} and {@code combine} offline, and their exit codes. */
@SuppressWarnings("TimeInStaticInitializer") // The test rings are made at the real time.
class EvidenceCommandsTest {
  private static final TestRing RING = TestRing.of(2, 3, 2, 2);
  private static final byte[] DOCUMENT = "A charter party.".getBytes(StandardCharsets.UTF_8);
  private static final Instant AT = Instant.now();
  private static final SignedRequest REQUEST =
      RING.request(DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", AT);
  private static final Octets SIGNATURE = TestEvidence.signature(RING, REQUEST);
  private static final EvidenceFile EVIDENCE = TestEvidence.of(RING, REQUEST, AT);

  @TempDir private Path folder;
  private Path file = Path.of("");
  private Path signature = Path.of("");
  private Path evidence = Path.of("");

  @BeforeEach
  void write() throws IOException {
    file = Files.write(folder.resolve("charter"), DOCUMENT);
    signature = Files.write(folder.resolve("charter.sig"), SIGNATURE.toByteArray());
    evidence = Files.write(folder.resolve("charter.evidence"), EVIDENCE.octets());
  }

  private int verify(String trusted) {
    return run(
        "verify",
        file.toString(),
        signature.toString(),
        "--evidence",
        evidence.toString(),
        "--home",
        folder.toString(),
        "--ring",
        trusted);
  }

  private int verify(EvidenceFile other) throws IOException {
    Files.write(evidence, other.octets());
    return verify(RING.pin().hex());
  }

  private static int run(String... words) {
    return CountersignCommand.commandLine(words).execute(words);
  }

  private static EvidenceFile with(
      List<String> records, List<EvidenceFile.Signer> signers, String log) {
    return new EvidenceFile(
        EVIDENCE.type(),
        EVIDENCE.v(),
        records,
        EVIDENCE.request(),
        EVIDENCE.attempt(),
        EVIDENCE.mode(),
        EVIDENCE.row(),
        signers,
        log);
  }

  @Test
  void takesTheHashOfARingOrAFileWithItsRecord() throws IOException {
    Path record = Files.writeString(folder.resolve("ring.jws"), RING.text() + "\n");

    assertThat(verify(RING.pin().hex())).isEqualTo(0);
    assertThat(verify(record.toString())).isEqualTo(0);
    assertThat(verify("0".repeat(64))).isEqualTo(6);
    assertThat(verify("nowhere")).isEqualTo(1);
  }

  @Test
  void shortEvidenceVerifiesOnlyWithItsStateFile() throws IOException {
    Path state = Files.write(folder.resolve("ring.state"), RingState.encode(RING.ring()));
    List<String> later = TrustAnchor.shorten(EVIDENCE.records(), RING.ring());

    assertThat(verify(EVIDENCE.withRecords(later))).isEqualTo(12);
    assertThat(verify(state.toString())).isEqualTo(0);
  }

  @Test
  void tellsABadSignatureFromTheWrongKeyAndFromBadEvidence() throws IOException {
    Files.write(signature, new byte[256]);
    assertThat(verify(RING.pin().hex())).isEqualTo(10);
    Files.write(signature, new byte[384]);
    assertThat(verify(RING.pin().hex())).isEqualTo(11);
    Files.write(signature, SIGNATURE.toByteArray());
    Files.writeString(file, "A charter party?");
    assertThat(verify(RING.pin().hex())).isEqualTo(10);
    Files.write(file, DOCUMENT);
    Files.writeString(evidence, "{}");
    assertThat(verify(RING.pin().hex())).isEqualTo(12);
    Files.writeString(evidence, "not json");
    assertThat(verify(RING.pin().hex())).isEqualTo(6);
  }

  @Test
  void tellsWhatIsMissingFromWhatWasOver() throws IOException {
    Instant late = AT.plusSeconds(2 * 3600);
    List<String> devices = List.of("device-1", "device-2");
    String released =
        TestEvidence.logged(
            RING, late, REQUEST, Release.KIND, Release.body(1, devices, SIGNATURE, 0));

    assertThat(verify(with(EVIDENCE.records(), EVIDENCE.signers(), ""))).isEqualTo(12);
    assertThat(verify(with(List.of(), EVIDENCE.signers(), EVIDENCE.log()))).isEqualTo(12);
    assertThat(verify(with(EVIDENCE.records(), EVIDENCE.signers(), released))).isEqualTo(13);
  }

  @Test
  void makesTheSignatureFromABundle() throws IOException {
    Files.delete(signature);

    assertThat(run("combine", evidence.toString(), file.toString())).isEqualTo(0);
    assertThat(Files.readAllBytes(signature)).isEqualTo(SIGNATURE.toByteArray());
    assertThat(run("combine", evidence.toString(), file.toString(), "--ring", "0".repeat(64)))
        .isEqualTo(6);
    Files.writeString(signature, "something else");
    assertThat(run("combine", evidence.toString(), file.toString())).isEqualTo(1);
    assertThat(Files.readString(signature)).isEqualTo("something else");
  }

  @Test
  void writesNoSignatureFromABundleWithAWrongValue() throws IOException {
    Files.delete(signature);
    Files.write(evidence, TestEvidence.withLiar(RING, REQUEST, AT, 1).octets());

    assertThat(run("combine", evidence.toString(), file.toString())).isEqualTo(6);
    assertThat(signature).doesNotExist();
  }

  @Test
  void oneWayToVerifyAtATime() {
    assertThat(run("verify", file.toString(), signature.toString())).isEqualTo(1);
    assertThat(
            run(
                "verify",
                file.toString(),
                signature.toString(),
                "--public-key",
                "a.pem",
                "--evidence",
                evidence.toString()))
        .isEqualTo(1);
  }

  @Test
  void aBundleIsWrittenToAFileThatIsNamed() {
    String name = file.toString();

    assertThat(run("sign", name, "--combine", "later")).isEqualTo(1);
    assertThat(run("sign", name, "--combine", "later", "-o", "-")).isEqualTo(1);
    assertThat(run("sign", name, "--combine", "later", "-o", "x", "--mode", "serial")).isEqualTo(1);
    assertThat(run("sign", name, "--combine", "never", "-o", "x")).isEqualTo(1);
    assertThat(run("sign", name, "--evidence", "-o", "-")).isEqualTo(1);
  }
}
