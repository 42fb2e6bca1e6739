package io.countersign.deploy.cli.internal.sign;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.FileFormat;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Refusals;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.Handout;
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
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code verify --evidence} and {@code combine} offline, and their exit codes. */
@SuppressWarnings("TimeInStaticInitializer") // The test rings are made at the real time.
class EvidenceCommandsIT {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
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

  private int verify(String trusted, String... demands) {
    return run(
        Stream.concat(
                Stream.of(
                    "verify",
                    file.toString(),
                    signature.toString(),
                    "--evidence",
                    evidence.toString(),
                    "--home",
                    folder.toString(),
                    "--ring",
                    trusted),
                Stream.of(demands).map(demand -> "--require=" + demand))
            .toArray(String[]::new));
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
  void combineVouchesForNoOtherFileThanTheRequestNames() throws IOException {
    var named = new FileSubject("app.tar", 7, "ab".repeat(32), "sshsig", Map.of());
    var identity = RING.identity(TestRing.REQUESTER);
    SignedRequest other =
        SignedRequest.sign(
            REQUEST.request().withSubject(named), identity.publicKey().serial(), identity::sign);
    Files.write(evidence, TestEvidence.of(RING, other, AT).octets());
    Files.delete(signature);

    assertThat(
            run(
                "request",
                "combine",
                evidence.toString(),
                file.toString(),
                "--home",
                folder.toString()))
        .isEqualTo(6);
    assertThat(signature).doesNotExist();
  }

  @Test
  void takesAConnectionFile() throws IOException {
    var coordinator =
        new ClientConfig.Coordinator(TestRing.COORDINATOR, Endpoint.parse("127.0.0.1:1"));
    Path connection = folder.resolve("ring.connection");

    Files.writeString(
        connection,
        "\ufeff"
            + ConnectionFile.of(RING.ring(), List.of(coordinator)).text().replace("\n", "\r\n"));
    assertThat(verify(connection.toString())).isEqualTo(0);
    Files.writeString(connection, "something else");
    assertThat(verify(connection.toString())).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "key=main, 0",
    "key=ma*, 0",
    "key=other, 14",
    "approver=agent-1-1, 0",
    "approver=agent-3-1, 14",
    "approvers=1, 14",
    "tag=v1, 14",
    "claim.sub=x, 14",
    "refusals=0, 14",
    "tag=, 1",
    "tag=*, 1",
    "colour=red, 1",
    "approvers=two, 1",
    "refusals=1, 1"
  })
  void aDemandHasAnExitCodeOfItsOwn(String demand, int exit) {
    assertThat(verify(RING.pin().hex(), demand)).isEqualTo(exit);
  }

  @Test
  void refusalsAreThoseThatTheCoordinatorLogged() throws IOException {
    for (List<String> refusals : List.of(List.<String>of(), List.of("ada: wrong draft"))) {
      Map<String, Object> body = Handout.body(1, List.of("device-1", "device-2"), SIGNATURE, 0);
      body.put(Refusals.FIELD, refusals);
      String released = TestEvidence.logged(RING, AT, REQUEST, Handout.KIND, body);

      assertThat(verify(with(EVIDENCE.records(), EVIDENCE.signers(), released))).isEqualTo(0);
      assertThat(verify(RING.pin().hex(), "refusals=0")).isEqualTo(refusals.isEmpty() ? 0 : 14);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"openpgp", "openpgp-clear", "sshsig", "sigstore"})
  void checksTheEvidenceOfADetachedFormat(String format) throws IOException {
    var algorithm = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
    Files.writeString(file, "Another charter party.");
    FormatSigning signing =
        new FormatSigning(
            new FileFormat(format, algorithm, List.of(), Map.of()),
            SigningKey.of(RING.ring(), RING.ring().key(TestRing.MAIN).orElseThrow()),
            file,
            AT);
    Prepared prepared = signing.prepare();
    SignedRequest request = RING.request(prepared.content(), algorithm, "parallel", AT);
    signing.attach(prepared, TestEvidence.signature(RING, request), signature);

    assertThat(verify(EVIDENCE)).isEqualTo(6);
    assertThat(verify(TestEvidence.of(RING, request, AT))).isEqualTo(0);
    Files.writeString(file, "A third one.");
    assertThat(verify(RING.pin().hex())).isEqualTo(10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw", "sigstore"})
  void aRequestThatStatedAnotherFileIsNotAccepted(String format) throws IOException {
    if (!format.equals("raw")) {
      SigningKey key = SigningKey.of(RING.ring(), RING.ring().key(TestRing.MAIN).orElseThrow());
      FormatSigning signing = new FormatSigning(FileFormat.named(format), key, file, AT);
      signing.attach(signing.prepare(), SIGNATURE, signature);
    }

    assertThat(verify(stating(format, Octets.of(DOCUMENT).sha256().hex()))).isEqualTo(0);
    assertThat(verify(stating(format, "ab".repeat(32)))).isEqualTo(6);
  }

  private static EvidenceFile stating(String format, String sha256) {
    var subject =
        new FileSubject(REQUEST.request().name(), DOCUMENT.length, sha256, format, Map.of());
    var signer = RING.identity(TestRing.REQUESTER);
    return TestEvidence.of(
        RING,
        SignedRequest.sign(
            REQUEST.request().withSubject(subject), signer.publicKey().serial(), signer::sign),
        AT);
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
            RING, late, REQUEST, Handout.KIND, Handout.body(1, devices, SIGNATURE, 0));

    assertThat(verify(with(EVIDENCE.records(), EVIDENCE.signers(), ""))).isEqualTo(12);
    assertThat(verify(with(List.of(), EVIDENCE.signers(), EVIDENCE.log()))).isEqualTo(12);
    assertThat(verify(with(EVIDENCE.records(), EVIDENCE.signers(), released))).isEqualTo(13);
  }

  @Test
  void makesTheSignatureFromABundle() throws IOException {
    Files.delete(signature);

    assertThat(run("request", "combine", evidence.toString(), file.toString())).isEqualTo(0);
    assertThat(Files.readAllBytes(signature)).isEqualTo(SIGNATURE.toByteArray());
    assertThat(
            run(
                "request",
                "combine",
                evidence.toString(),
                file.toString(),
                "--ring",
                "0".repeat(64)))
        .isEqualTo(6);
    Files.writeString(signature, "something else");
    assertThat(run("request", "combine", evidence.toString(), file.toString())).isEqualTo(1);
    assertThat(Files.readString(signature)).isEqualTo("something else");
  }

  @Test
  void writesNoSignatureFromABundleWithAWrongValue() throws IOException {
    Files.delete(signature);
    Files.write(evidence, TestEvidence.withLiar(RING, REQUEST, AT, 1).octets());

    assertThat(run("request", "combine", evidence.toString(), file.toString())).isEqualTo(6);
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
