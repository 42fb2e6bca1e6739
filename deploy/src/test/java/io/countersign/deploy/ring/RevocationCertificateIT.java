package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.OidcSession;
import io.countersign.admin.internal.signing.OpenPgpExport;
import io.countersign.admin.internal.signing.openpgp.KeyRequests;
import io.countersign.admin.internal.signing.openpgp.KeyUpkeep;
import io.countersign.client.Outcome;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.openpgp.CertificateEdits;
import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.coordinator.http.internal.routes.ApiServer;
import io.countersign.protocol.engine.Ci;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.internal.unwrap.PartialSealing;
import io.countersign.protocol.internal.unwrap.SealedPartials;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.Findings;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Makes revocation certificates with the real client, on a ring of real nodes in one process. */
class RevocationCertificateIT {
  private static final String ED25519 = "ed";
  private static final String SERIAL = "serial";

  private static ServedRing ring;
  private static Path nodes;

  /** Changes each answer about a request on its way to the requester. */
  private static volatile Consumer<ObjectNode> onAnswer = _ -> {};

  private static volatile boolean isOfRelease080;

  @TempDir Path folder;
  private SigningOptions options = SigningOptions.DEFAULT;
  private final List<String> said = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start(@TempDir Path home) throws Exception {
    nodes = home;
    TestRing made = TestRing.of(2, 3);
    TestPeople people = new TestPeople(made);
    List<String> records = new ArrayList<>(List.of(people.upgrade(made.ring(), 6)));
    List<FurtherKey> keys = new ArrayList<>(List.of(FurtherKey.serial(made.ring(), SERIAL)));
    if (Sodium.isUsable()) {
      keys.add(FurtherKey.ofMinisign(made.ring(), ED25519, "0123456789ABCDEF"));
    }
    for (FurtherKey key : keys) {
      records.add(
          people.take(
              made.ring(),
              key.addedTo(
                  made,
                  made.ring(),
                  made.ring().record().cards().keySet(),
                  made.identity(TestRing.REQUESTER))));
      made = made.with(key);
    }
    ring = new ServedRing(home, made, records, RevocationCertificateIT::changingAnswers);
    ring.access.refresh();
  }

  private static ApiServer.Handler changingAnswers(ApiServer.Handler api) {
    String unreadable =
        "{\"code\":\"refused\",\"detail\":\"request: " + Versions.unreadable(4, 3) + "\"}";
    return request ->
        isOfRelease080 && request.isPost()
            ? CompletableFuture.completedFuture(
                new io.countersign.web.internal.Reply(
                    422,
                    "application/problem+json",
                    Octets.of(unreadable.getBytes(StandardCharsets.UTF_8))))
            : api.answer(request)
                .thenApply(reply -> {
                  if (reply.isFailure()
                      || !request.path().matches("/v1/requests(/[0-9a-f]{64})?")) {
                    return reply;
                  }
                  ObjectNode answer =
                      Json.readIgnoringUnknown("api", reply.body().toByteArray(), ObjectNode.class);
                  onAnswer.accept(answer);
                  return io.countersign.web.internal.Reply.json(answer);
                });
  }

  @AfterAll
  static void end() {
    ring.close();
  }

  @BeforeEach
  void answerTruly() {
    isOfRelease080 = false;
    onAnswer = _ -> {};
  }

  private static SigningOptions inMode(String mode) {
    return new SigningOptions(mode, SigningOptions.DEFAULT.validity(), Optional.empty(), "");
  }

  /** Writes the key's OpenPGP certificate, unless this test has done so. */
  private Path published(String key) throws Exception {
    Ci.require(!key.equals(ED25519) || Sodium.isUsable(), "libsodium");
    Path file = folder.resolve("published.asc");
    if (!Files.exists(file)) {
      KeyCertification first =
          new KeyCertification(
              ring.access.key(key),
              OpenPgpExport.algorithm(ring.access.keySet(key)),
              "Example <keys@example.org>");
      Files.write(
          file,
          first.attach(
              ring.access
                  .sign(key, first.toBeSigned(), inMode("any"), ServedRing.TIMEOUT)
                  .signature()
                  .orElseThrow()));
    }
    return file;
  }

  private Reply revoke(String key, Duration wait) throws Exception {
    KeyRequests requests = new KeyRequests(new OidcSession(ring.access, said::add), options, wait);
    OutputFile target =
        OutputFile.of(folder.resolve("safe.asc").toString(), OutputFile.Existing.KEEP, List.of());
    return new KeyUpkeep(requests, published(key), target)
        .revoke(Optional.empty(), CertificateEdits.Cause.COMPROMISED);
  }

  /** Runs the command while the ring's answers say that approvers have not decided. */
  private Reply revokeTooEarly(String key) throws Exception {
    var _ = published(key);
    onAnswer = answer -> answer.put("state", "collecting").put("signature", "");
    Reply reply = revoke(key, Duration.ZERO);
    answerTruly();
    assertThat(reply.outcome().isUnfinished()).isTrue();
    return reply;
  }

  private PendingFile pending() throws IOException {
    return PendingFile.read(folder.resolve("safe.asc.pending")).orElseThrow();
  }

  private void assertOnlyTheCertificateIsLeft() throws IOException {
    OpenPgpCertificate written =
        OpenPgpCertificate.readAll(Files.readAllBytes(folder.resolve("safe.asc"))).getFirst();
    assertThat(written.primary().lapse(Instant.now().plusSeconds(60)).orElseThrow())
        .contains("revoked");
    assertThat(folder.toFile().list()).containsExactlyInAnyOrder("published.asc", "safe.asc");
  }

  /** Returns the texts by which a value would show in a file, also inside longer Base64. */
  private static List<String> spellings(Octets value) {
    List<String> all = new ArrayList<>(List.of(text(value.toByteArray()), value.hex()));
    for (int shift = 0; shift < 3; shift++) {
      byte[] piece = value.range(shift, shift + 27).toByteArray();
      all.add(Base64.getEncoder().encodeToString(piece));
      all.add(Base64.getUrlEncoder().encodeToString(piece));
    }
    return all;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static List<Path> filesWith(Octets value) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> all = Files.walk(nodes)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (spellings(value).stream().anyMatch(text(Files.readAllBytes(file))::contains)) {
          found.add(file);
        }
      }
    }
    return found;
  }

  private static EvidenceFile evidence(String id) throws InterruptedException {
    return EvidenceFile.parse(
        ring.access.coordinators().get("/v1/requests/" + id + "/evidence", Duration.ZERO));
  }

  @ParameterizedTest
  @ValueSource(strings = {TestRing.MAIN, ED25519})
  void nothingThatANodeStoresHasOrRebuildsTheSignature(String key) throws Exception {
    Reply done = revoke(key, ServedRing.TIMEOUT);
    assertOnlyTheCertificateIsLeft();
    Octets signature = done.signature();
    EvidenceFile evidence = evidence(done.id());

    // The second half is secret for Ed25519 too, where the first follows from the votes.
    assertThat(filesWith(signature.range(signature.length() - 32, signature.length()))).isEmpty();
    assertThat(filesWith(signature.sha256())).isEmpty();
    assertThat(filesWith(evidence.signers().getFirst().y()))
        .as("the search reaches the journal")
        .isNotEmpty();

    Findings found = EvidenceCheck.report(evidence, ring.made.pin()).findings();
    assertThat(found.devices()).hasSize(2).allMatch(device -> device.approved().size() == 2);
    assertThat(found.hasSignature()).isFalse();
    Subject document = new Subject(found.request().size(), _ -> found.request().dochash());
    assertThatThrownBy(() -> EvidenceCheck.combine(evidence, ring.made.pin(), document))
        .hasMessageContaining("sealed to its requester");
  }

  @ParameterizedTest
  @ValueSource(strings = {TestRing.MAIN, ED25519})
  void theRingRefusesTheSameBytesWithoutASeal(String key) throws Exception {
    revokeTooEarly(key);
    ToBeSigned bytes = pending().items().getFirst().toBeSigned();

    assertThatThrownBy(() -> ring.access.sign(key, bytes, SigningOptions.DEFAULT, Duration.ZERO))
        .hasMessageContaining("must be a sealed request");
  }

  @ParameterizedTest
  @ValueSource(strings = {TestRing.MAIN, ED25519})
  void aRepeatedCommandResumesItsRequestAndErasesTheKey(String key) throws Exception {
    Reply first = revokeTooEarly(key);
    Path kept = folder.resolve("safe.asc.pending-key");
    assertThat(Files.getPosixFilePermissions(kept))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    Path sameBlocks = Files.createLink(nodes.resolve("link-" + key), kept);

    assertThat(revoke(key, ServedRing.TIMEOUT).id()).isEqualTo(first.id());
    assertOnlyTheCertificateIsLeft();
    assertThat(Files.readAllBytes(sameBlocks)).isNotEmpty().containsOnly(0);
  }

  @Test
  void theKeyIsNotWrittenWhileTheCommandWaits() throws Exception {
    var _ = published(TestRing.MAIN);
    List<String> files = new CopyOnWriteArrayList<>();
    onAnswer = _ -> files.addAll(List.of(Objects.requireNonNull(folder.toFile().list())));

    revoke(TestRing.MAIN, ServedRing.TIMEOUT);

    assertThat(files).containsOnly("published.asc", "safe.asc.pending");
  }

  @Test
  void aCommandThatLostItsKeyAsksAgainAndADamagedKeyIsNotReplaced() throws Exception {
    Reply first = revokeTooEarly(TestRing.MAIN);
    Path kept = folder.resolve("safe.asc.pending-key");
    Files.writeString(kept, "torn");
    assertThatThrownBy(() -> revoke(TestRing.MAIN, Duration.ZERO))
        .hasMessageContaining("is damaged");
    Files.delete(kept);

    assertThat(revoke(TestRing.MAIN, ServedRing.TIMEOUT).id()).isNotEqualTo(first.id());
    assertThat(said).anyMatch(line -> line.startsWith("the key that opens request " + first.id()));
    assertOnlyTheCertificateIsLeft();
  }

  @ParameterizedTest
  @CsvSource({"main,true", "main,false", "ed,true", "ed,false"})
  void aDeviceWithAWrongPartIsNamedAndLeftOut(String key, boolean decrypts) throws Exception {
    Reply first = revokeTooEarly(key);
    SignedRequest request = SignedRequest.verified(pending().request(), ring.access.ring());
    SealedPartials real = sealedResult(first.id());
    String liar = "device-" + real.parts().getFirst().device();
    answerWith(first.id(), withWrongFirstPart(real, request, decrypts));

    Reply done = revoke(key, ServedRing.TIMEOUT);

    assertThat(said).anyMatch(line -> line.startsWith("warning: " + liar + " gave a wrong part"));
    Findings found = EvidenceCheck.report(evidence(done.id()), ring.made.pin()).findings();
    assertThat(Objects.requireNonNull(found.request().seal()).without()).containsExactly(liar);
    assertThat(found.devices()).extracting(Findings.Device::name).doesNotContain(liar);
    assertThat(found.request().seal().recipient())
        .isNotEqualTo(Objects.requireNonNull(request.request().seal()).recipient());
    assertOnlyTheCertificateIsLeft();
  }

  @Test
  void aCoordinatorThatExchangesCommitmentsBlamesNoDevice() throws Exception {
    Reply first = revokeTooEarly(ED25519);
    SealedPartials real = sealedResult(first.id());
    List<SealedPartials.Part> parts =
        real.parts().stream()
            .map(one ->
                new SealedPartials.Part(
                    one.device(),
                    one.sealed(),
                    one.signature(),
                    real.parts().getFirst().commitment()))
            .toList();
    answerWith(first.id(), new SealedPartials(real.attempt(), real.keyId(), real.row(), parts));

    assertThat(revoke(ED25519, ServedRing.TIMEOUT).outcome()).isEqualTo(Outcome.WRONG_SIGNATURE);
    assertThat(said)
        .anyMatch(line -> line.contains("did not sign"))
        .noneMatch(line -> line.contains("wrong part"));

    answerTruly();
    assertThat(revoke(ED25519, ServedRing.TIMEOUT).id()).isEqualTo(first.id());
    assertOnlyTheCertificateIsLeft();
  }

  @Test
  void aCoordinatorThatCannotSealIsNamedAndNothingIsKept() throws Exception {
    var _ = published(TestRing.MAIN);
    isOfRelease080 = true;

    assertThatThrownBy(() -> revoke(TestRing.MAIN, Duration.ZERO))
        .hasMessageContaining("the coordinator runs a release before 0.9.0");
    assertThat(folder.toFile().list()).containsExactly("published.asc");
  }

  @Test
  void anUnsealedRequestOfAnEarlierReleaseIsReplaced() throws Exception {
    revokeTooEarly(TestRing.MAIN);
    PendingFile sealed = pending();
    SignedRequest unsealed =
        ring.access.request(TestRing.MAIN, sealed.items().getFirst().toBeSigned(), options);
    Map<String, String> inputs = new HashMap<>(sealed.subject());
    inputs.put("the key file", "0".repeat(64));
    Files.delete(folder.resolve("safe.asc.pending-key"));
    Files.delete(folder.resolve("safe.asc.pending"));
    new PendingFile(inputs, unsealed.jws().text(), sealed.items())
        .create(folder.resolve("safe.asc.pending"));

    revoke(TestRing.MAIN, ServedRing.TIMEOUT);

    assertThat(said).anyMatch(line -> line.startsWith("an earlier release made request"));
    assertOnlyTheCertificateIsLeft();
  }

  @Test
  void aKeyThatCannotSealIsRevokedOnlyInTheModeThatSaysSo() throws Exception {
    assertThatThrownBy(() -> revoke(SERIAL, Duration.ZERO))
        .hasMessageContaining("add --mode serial");
    options = inMode("serial");

    revoke(SERIAL, ServedRing.TIMEOUT);
    assertOnlyTheCertificateIsLeft();
  }

  @Test
  void aKeyThatCanSealDoesSoInAnyMode() throws Exception {
    options = inMode("serial");

    Reply done = revoke(TestRing.MAIN, ServedRing.TIMEOUT);

    assertThat(EvidenceCheck.report(evidence(done.id()), ring.made.pin()).findings().hasSignature())
        .isFalse();
  }

  private static SealedPartials sealedResult(String id) throws InterruptedException {
    Answer answer = ring.access.submitter().await(id, ServedRing.TIMEOUT);
    return SealedPartials.decode(answer.signature());
  }

  private static void answerWith(String id, SealedPartials result) {
    onAnswer =
        answer -> {
          if (answer.path("id").asText().equals(id)) {
            answer.put(
                "signature", Base64.getEncoder().encodeToString(result.encode().toByteArray()));
          }
        };
  }

  /** Returns the result if its first device had signed a well-formed wrong value, or noise. */
  private static SealedPartials withWrongFirstPart(
      SealedPartials real, SignedRequest request, boolean decrypts) {
    Ring.KeySet key = ring.access.keySet(request.request().key());
    PublicRecord record = key.sharing(SigningMode.PARALLEL).orElseThrow();
    List<Integer> signers = real.parts().stream().map(SealedPartials.Part::device).toList();
    HeaderHash header =
        new AttemptPlan(
                real.attempt(),
                SigningMode.PARALLEL,
                record.keyId(),
                record.epoch(),
                real.row(),
                signers)
            .header(key, request.request(), request.id())
            .hash();
    SealedPartials.Part first = real.parts().getFirst();
    byte[] wrong =
        new byte[first.sealed().length() - 91 - 16]; // Less the one-time key and the tag.
    wrong[key.name().equals(ED25519) ? 0 : record.modulusOctets() - 1] = 4;
    Octets sealed =
        decrypts
            ? PartialSealing.seal(
                Objects.requireNonNull(request.request().seal()).recipient(),
                header,
                first.device(),
                wrong)
            : Octets.of(wrong);
    Map<Integer, Octets> commitments = new HashMap<>();
    real.parts()
        .forEach(one ->
            commitments.put(
                one.device(), Objects.requireNonNullElse(one.commitment(), Octets.EMPTY)));
    byte[] signed =
        PartialSealing.signed(header, first.device(), commitments, sealed).toByteArray();
    Octets signature = Octets.of(ring.made.identity("device-" + first.device()).sign(signed));
    return new SealedPartials(
        real.attempt(),
        real.keyId(),
        real.row(),
        List.of(
            new SealedPartials.Part(first.device(), sealed, signature, first.commitment()),
            real.parts().getLast()));
  }
}
