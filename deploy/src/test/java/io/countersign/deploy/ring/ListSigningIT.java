package io.countersign.deploy.ring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.VerificationException;
import io.countersign.admin.internal.file.VerificationException.Kind;
import io.countersign.admin.internal.incidents.audit.ArchivedEvidence;
import io.countersign.admin.internal.session.OidcSession;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.Demands;
import io.countersign.admin.internal.signing.KnownOpenPgpKeys;
import io.countersign.admin.internal.signing.ListSigning;
import io.countersign.admin.internal.signing.ListVerification;
import io.countersign.admin.internal.signing.ListedFiles;
import io.countersign.admin.internal.signing.SeveralFiles;
import io.countersign.admin.internal.signing.SigningList;
import io.countersign.client.ClientException;
import io.countersign.client.FileFormat;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.PreparedRequest;
import io.countersign.client.internal.ReleaseRequests;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.FormatSigner;
import io.countersign.client.internal.openpgp.CertificateEdits;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.thresholdrsa.FirstSignature;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.evidence.ReleaseEvidence;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.text.Normalizer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Signs and verifies lists with the real client, on a ring of real nodes in one process. */
@Tag("slow")
class ListSigningIT {
  private static final AtomicInteger POSTS = new AtomicInteger();
  private static final String RULES =
      """
      { files = "**/*.txt", key = main }
      { files = a.txt, key = main, as = openpgp }
      """;

  private static final AtomicInteger WHOLE_FILES = new AtomicInteger();
  private static final AtomicInteger EVIDENCE_LEFT = new AtomicInteger();

  private static ServedRing ring;
  private static volatile boolean ignoresKnown;
  private static volatile boolean hidesEvidence;

  @TempDir Path folder;

  @BeforeAll
  static void start(@TempDir Path home) throws Exception {
    ring =
        new ServedRing(
            home,
            api ->
                request -> {
                  POSTS.addAndGet(request.isPost() ? 1 : 0);
                  String path = request.path();
                  if (!path.endsWith("/evidence")) {
                    return api.answer(request);
                  }
                  if (hidesEvidence || EVIDENCE_LEFT.getAndDecrement() <= 0) {
                    return api.answer(ServedRing.redirected(request, "/v1/nothing"));
                  }
                  WHOLE_FILES.addAndGet(request.query().get("known").isEmpty() ? 1 : 0);
                  return api.answer(ignoresKnown ? ServedRing.redirected(request, path) : request);
                });
  }

  @AfterAll
  static void end() {
    ring.close();
  }

  @BeforeEach
  void build() throws IOException {
    ignoresKnown = false;
    WHOLE_FILES.set(0);
    EVIDENCE_LEFT.set(Integer.MAX_VALUE);
    hidesEvidence = false;
    Files.createDirectories(folder.resolve("dist/x"));
    write("dist/a.txt", "one");
    write("dist/x/a.txt", "two");
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text.replace("DIR", folder.toString()));
  }

  private ListedFiles list(String rules) throws IOException {
    return list("signing.conf", "from = \"DIR/dist\"", rules);
  }

  private ListedFiles list(String name, String settings, String rules) throws IOException {
    String text =
        settings + ", to = \"DIR/signed\", evidence = \"DIR/evidence\"\nsign = [\n" + rules + "]";
    return ListedFiles.of(SigningList.read(write(name, text)));
  }

  private static ListSigning.Result sign(ListedFiles files, boolean force) throws Exception {
    SigningSession session = new OidcSession(ring.access, Listener.SILENT);
    return new ListSigning(session, files, SigningOptions.DEFAULT, force, List.of())
        .run(ServedRing.TIMEOUT);
  }

  private static ListSigning.Result sign(ListedFiles files) throws Exception {
    return sign(files, /* force= */ false);
  }

  private ListVerification.Result verify(ListedFiles files, String... demands) throws IOException {
    return new ListVerification(
            files,
            TrustAnchor.of(ring.made.pin()),
            new Demands(List.of(demands), /* allowSigningInput= */ false))
        .run(new KnownOpenPgpKeys(folder.resolve("home")));
  }

  private static void assertFails(ListVerification.Result result, Kind kind, String cause) {
    assertThat(result.failure().orElseThrow())
        .hasMessageContaining(cause)
        .isInstanceOfSatisfying(
            VerificationException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }

  @Test
  void aReleaseIsSignedOnceAndVerifiesOnlyAsAWhole() throws Exception {
    ListSigning.Result signed = sign(list(RULES));
    assertThat(verify(list(RULES), "key=main").failure()).as("%s", signed).isEmpty();
    assertThat(folder.resolve("signing.conf.pending")).doesNotExist();
    POSTS.set(0);
    assertThat(sign(list(RULES)).batches()).isEqualTo(signed.batches());
    assertThat(sign(list(RULES), /* force= */ true).batches()).isEqualTo(signed.batches());
    assertThat(POSTS).hasValue(0);

    assertFails(verify(list(RULES), "format=raw"), Kind.UNMET, "format=raw");
    assertFails(verify(list(RULES.replace("main", "other"))), Kind.WRONG_KEY, "names other");
    assertFails(verify(list(RULES.replace("**/", ""))), Kind.INCOMPLETE, "finds only 2");
    write("dist/b.txt", "one");
    assertFails(verify(list(RULES)), Kind.INCOMPLETE, "b.txt.sig is missing");
    Files.copy(folder.resolve("signed/a.txt.sig"), folder.resolve("signed/b.txt.sig"));
    assertFails(verify(list(RULES)), Kind.ALTERED, "under the name a.txt");
  }

  @Test
  void aGoodSignatureOfAnotherReleaseIsRefused() throws Exception {
    sign(list(RULES));
    SplitEvidence earlier = EvidenceFiles.readRelease(oneFile()).get("x/a.txt.sig");
    write("dist/a.txt", "three");
    assertThatThrownBy(() -> sign(list(RULES))).hasMessageContaining("--force");
    sign(list(RULES), /* force= */ true);
    assertThat(verify(list(RULES)).failure()).isEmpty();
    ReleaseEvidence stored = EvidenceFiles.readRelease(oneFile());
    ReleaseEvidence mixed = new ReleaseEvidence();
    stored.paths().forEach(path -> mixed.put(path, stored.get(path)));
    mixed.put("x/a.txt.sig", earlier);
    Files.write(oneFile(), mixed.octets());
    assertFails(verify(list(RULES)), Kind.ALTERED, "different releases");
  }

  @Test
  void anUnfinishedReleaseResumesOnlyWithTheSameFiles() throws Exception {
    String one = "{ files = a.txt, key = main, as = sshsig, namespace = git }";
    hidesEvidence = true;
    ListSigning.Result first = sign(list(one));
    assertThat(first.files()).hasOnlyElementsOfType(SeveralFiles.Failed.class);
    hidesEvidence = false;
    assertThatThrownBy(() -> sign(list(one.replace("git", "file"))))
        .hasMessageContaining("changed since");
    write("dist/a.txt", "other");
    assertThatThrownBy(() -> sign(list(one))).hasMessageContaining("changed since");
    write("dist/a.txt", "one");
    assertThat(sign(list(one)).batches()).isEqualTo(first.batches());
    assertThat(verify(list(one)).failure()).isEmpty();
  }

  private Path oneFile() {
    return folder.resolve("evidence/signing.conf.evidence");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theOneFileHoldsExactlyWhatTheCoordinatorReleases(boolean older) throws Exception {
    ignoresKnown = older;
    sign(list(RULES));
    assertThat(WHOLE_FILES).hasValue(1);
    assertThat(folder.resolve("evidence").toFile().list())
        .filteredOn(name -> !name.matches("signing\\.conf\\.\\w+\\.release"))
        .containsOnly("signing.conf.evidence", "signing.conf.release");
    assertThat(verify(list(RULES)).failure()).isEmpty();
    for (ListedFiles.Item item : list(RULES).all()) {
      ArchivedEvidence entry = ArchivedEvidence.ofRelease(oneFile(), item.result());
      byte[] released = new OidcSession(ring.access, Listener.SILENT).evidence(entry.id());
      assertThat(entry.evidence().octets()).isEqualTo(released);
    }
  }

  /** Leaves a file for each signature in place of the release's, as 0.8.0 did by default. */
  private static void storePerSignature(ListedFiles files) throws IOException {
    Path release = files.list().evidenceFile();
    for (ListedFiles.Item item : files.all()) {
      Files.createDirectories(item.evidence().resolveSibling(""));
      Files.write(
          item.evidence(), ArchivedEvidence.ofRelease(release, item.result()).evidence().octets());
    }
    Files.delete(release);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ", one-evidence-file = true", ", one-evidence-file = false"})
  void filesForEachSignatureStillVerifyAndGiveTheOneFile(String setting) throws Exception {
    // Among the results, every file must be accounted for.
    String text =
        "from = \"DIR/dist\", to = \"DIR/signed\", evidence = \"DIR/signed\""
            + setting
            + "\nsign = [\n"
            + RULES
            + "]";
    ListedFiles files = ListedFiles.of(SigningList.read(write("signing.conf", text)));
    String release = sign(files).release();
    storePerSignature(files);
    assertThat(verify(files).release()).isEqualTo(release);

    POSTS.set(0);
    assertThat(sign(files).release()).isEqualTo(release);
    assertThat(POSTS).hasValue(0);
    assertThat(EvidenceFiles.readRelease(files.list().evidenceFile()).paths()).hasSize(3);
    assertThat(verify(files).release()).isEqualTo(release);
    write("signed/a.txt.sig.evidence", "nobody approved this");
    assertFails(verify(files), Kind.ALTERED, "does not cover");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLaterReleaseKeepsTheEvidenceOfAnEarlierOne(boolean perSignature) throws Exception {
    String settings = "from = \"DIR/dist\"";
    String first = sign(list("signing.conf", settings, RULES)).release();
    if (perSignature) {
      storePerSignature(list(RULES));
    }
    Files.move(folder.resolve("dist"), folder.resolve("dist-1"));
    Files.move(folder.resolve("signed"), folder.resolve("signed-1"));
    Files.createDirectories(folder.resolve("dist"));
    write("dist/a.txt", "three");
    String second = sign(list("signing.conf", settings, RULES)).release();
    assertThat(verify(list("signing.conf", settings, RULES)).release()).isEqualTo(second);
    if (!perSignature) {
      assertThat(folder.resolve("evidence/earlier-releases").toFile().list()).containsOnly(first);
    }

    for (String name : List.of("dist", "signed")) {
      Files.move(folder.resolve(name), folder.resolve(name + "-2"));
      Files.move(folder.resolve(name + "-1"), folder.resolve(name));
    }
    ListedFiles earlier = list("signing.conf", settings, RULES);
    assertThat(verify(earlier).release()).isEqualTo(first);
    assertFails(verify(earlier, "key=other"), Kind.UNMET, "key=other");
  }

  @Test
  void listsOfOneNameShareTheDirectoryOfEvidence() throws Exception {
    List<ListedFiles> lists = new ArrayList<>();
    List<String> releases = new ArrayList<>();
    for (String part : List.of("a", "b")) {
      Files.createDirectories(folder.resolve(part));
      write(part + "/" + part + ".txt", part);
      String settings = "except = \"**/*.sig\", from = \"DIR/" + part + "\"";
      lists.add(list(part + "/signing.conf", settings, "{ files = \"*.txt\", key = main }"));
      releases.add(sign(lists.get(lists.size() - 1)).release());
    }
    ListedFiles next =
        list(
            "next.conf",
            "from = \"DIR/dist\", after = \"DIR/a/signing.conf\"",
            "{ files = x/a.txt, key = main }");
    sign(next);
    assertThat(verify(next).batches().get(0).request().name()).endsWith(releases.get(0));
    POSTS.set(0);
    assertThat(sign(lists.get(0)).release()).isEqualTo(releases.get(0));
    assertThat(POSTS).hasValue(0);
    assertThat(verify(lists.get(0)).release()).isEqualTo(releases.get(0));
    assertThat(verify(lists.get(1)).release()).isEqualTo(releases.get(1));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aReleaseIsCollectedAndVerifiedWithOtherSpellingsAndNoExceptedFiles(int seed)
      throws Exception {
    assumeTrue(System.getProperty("sun.jnu.encoding").equals("UTF-8"));
    Random random = new Random(seed);
    String settings = "from = \"DIR/dist\", except = \"*.dll\"";
    String rule = "{ files = [\"**/*.txt\", \"*.dll\"], key = main, as = sshsig }";
    Files.createDirectory(folder.resolve("dist/\u00e9"));
    for (String name :
        List.of("vendor.dll", "\u00e9.txt", "f.txt", "\u00e9/\u00e4 b.txt", "\u00e9/b.txt")) {
      write("dist/" + name, name);
    }
    respell(folder, random);
    hidesEvidence = true;
    String release = sign(list("signing.conf", settings, rule)).release();
    hidesEvidence = false;
    Files.delete(folder.resolve("dist/vendor.dll"));
    for (int round = 0; round < 3; round++) {
      respell(folder, random);
      assertThat(sign(list("signing.conf", settings, rule)).release()).isEqualTo(release);
      respell(folder, random);
      ListVerification.Result found = verify(list("signing.conf", settings, rule));
      assertThat(found.failure()).isEmpty();
    }
    write("dist/new.txt", "three");
    assertThatThrownBy(() -> sign(list("signing.conf", settings, rule)))
        .hasMessageContaining("'*.dll' matches no file");
  }

  private static void respell(Path top, Random random) throws IOException {
    try (Stream<Path> all = Files.walk(top)) {
      for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
        Normalizer.Form form = random.nextBoolean() ? Normalizer.Form.NFC : Normalizer.Form.NFD;
        Files.move(
            file, file.resolveSibling(Normalizer.normalize(file.getFileName().toString(), form)));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.txt.sig", "a.txt.asc", "x/a.txt.sig"})
  void aRenamedSignatureIsFoundInTheOneFile(String name) throws Exception {
    sign(list(RULES));
    Path signature = folder.resolve("signed/" + name);
    Path renamed = Files.copy(signature, folder.resolve("My.App.sig"));
    assertThat(EvidenceFiles.readFor(oneFile(), renamed))
        .isEqualTo(EvidenceFiles.readRelease(oneFile()).get(name));
  }

  @Test
  void everyLineOfTheOneFileIsChecked() throws Exception {
    sign(list(RULES));
    List<String> stored = Files.readAllLines(oneFile());
    String good;
    try (InputStream in =
        new InflaterInputStream(
            new ByteArrayInputStream(Base64.getDecoder().decode(stored.get(1))))) {
      good = new String(in.readAllBytes(), UTF_8);
    }
    writeDeflated(stored.get(0), good);
    assertThat(verify(list(RULES)).failure()).isEmpty();
    for (String line : good.lines().filter(one -> one.length() > 20).toList()) {
      int at = line.length() - 12;
      String changed =
          line.substring(0, at) + (line.charAt(at) == 'A' ? 'B' : 'A') + line.substring(at + 1);
      writeDeflated(stored.get(0), good.replace(line, changed));
      assertThat(verify(list(RULES)).failure()).as(line).isPresent();
    }
  }

  private void writeDeflated(String header, String lines) throws IOException {
    try (InputStream in =
        new DeflaterInputStream(new ByteArrayInputStream(lines.getBytes(UTF_8)))) {
      Files.write(
          oneFile(), List.of(header, Base64.getEncoder().encodeToString(in.readAllBytes())));
    }
  }

  @Test
  void aPartlyCollectedFileLosesNothingAndIsCompleted() throws Exception {
    // Three slices, each of whose evidence is fetched once.
    for (int i = 0; i < 2 * Slice.MAX_ENTRIES; i++) {
      write("dist/" + i + ".txt", "file " + i);
    }
    EVIDENCE_LEFT.set(2);
    String release = sign(list(RULES)).release();
    List<String> collected = EvidenceFiles.readRelease(oneFile()).paths();
    assertThat(collected).hasSizeBetween(1, list(RULES).all().size() - 1);
    assertFails(verify(list(RULES)), Kind.INCOMPLETE, "collect it with 'sign --list'");
    EVIDENCE_LEFT.set(1);
    sign(list(RULES));
    assertThat(EvidenceFiles.readRelease(oneFile()).paths()).containsAll(collected);
    EVIDENCE_LEFT.set(Integer.MAX_VALUE);
    sign(list(RULES));
    assertThat(verify(list(RULES)).release()).isEqualTo(release);
  }

  @Test
  void verificationReportsFindings() throws Exception {
    sign(list(RULES));
    write("dist/forgotten.zip", "three");
    assertThat(verify(list(RULES)).findings()).anyMatch(line -> line.contains("forgotten.zip"));
  }

  @Test
  void nobodyIsAskedWithoutPaths() throws Exception {
    ListedFiles files = list("signing.conf", "from = \"DIR/dist\", signed-paths = false", RULES);
    POSTS.set(0);
    assertThatThrownBy(() -> sign(files)).hasMessageContaining("'signed-paths = false' is only");
    assertThat(POSTS).hasValue(0);
    assertThat(folder.resolve("signing.conf.pending")).doesNotExist();
  }

  @Test
  void aSecondRoundNamesTheFirst() throws Exception {
    ListedFiles first = list(RULES);
    Files.createDirectories(folder.resolve("signed"));
    write("signed/SUMS", "sums");
    ListedFiles second =
        list(
            "sums.conf",
            "from = \"DIR/signed\", after = \"DIR/signing.conf\"",
            "{ files = SUMS, key = main }");
    assertThatThrownBy(() -> sign(second)).hasMessageContaining("collect the previous round");
    String id = sign(first).release();
    sign(second);
    assertThat(verify(second).batches().get(0).request().name()).endsWith(" after " + id);
  }

  @Test
  void aResultOfAnEarlierReleaseIsNotPassedOffAsThisOnes() throws Exception {
    String rule = "{ files = a.txt, key = main, as = openpgp, hash = sha512 }";
    sign(list(rule));
    String earlier = Files.readString(folder.resolve("signed/a.txt.asc"));
    ListedFiles next = list(rule.replace("sha512", "sha256"));
    hidesEvidence = true;
    sign(next, /* force= */ true);
    hidesEvidence = false;
    write("signed/a.txt.asc", earlier);
    assertThat(sign(next).files()).hasOnlyElementsOfType(SeveralFiles.Failed.class);
    sign(next, /* force= */ true);
    assertThat(verify(next).failure()).isEmpty();
  }

  private ReleaseRequests twoBatches(String secondPurpose) throws Exception {
    return twoBatches(secondPurpose, "kept");
  }

  private ReleaseRequests twoBatches(String secondPurpose, String place) throws Exception {
    ToBeSigned bytes =
        ToBeSigned.of("a", "document", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, new byte[] {1});
    List<ReleaseRequests.Part> parts =
        Stream.of(bytes, bytes.withPurpose(secondPurpose))
            .map(one ->
                new ReleaseRequests.Part("main", Map::of, time -> List.of(new Prepared(one))))
            .toList();
    return ReleaseRequests.open(
        ring.access,
        new ReleaseRequests.Plan(
            parts, "", SigningOptions.DEFAULT, folder.resolve(place), "batch"));
  }

  private static List<Reply> approval(ReleaseRequests release) throws Exception {
    return release.approval(ServedRing.TIMEOUT, key -> state -> {});
  }

  private static void assertFirstIsCancelled(ReleaseRequests release) throws InterruptedException {
    String id = release.batches().get(0).request().id().hex();
    assertThat(ring.access.submitter().await(id, Duration.ZERO).status().state())
        .isEqualTo("refused");
  }

  @Test
  void theEndOfOneBatchCancelsTheOthers() throws Exception {
    List<Reply> approved = approval(twoBatches("document"));
    assertThat(approved).hasSize(2).allMatch(Reply::isDone);
    assertThat(ring.access.submitter().cancel(approved.get(1).id()).status().hasEnded()).isTrue();
    ReleaseRequests resumed = twoBatches("document");
    assertThat(approval(resumed).get(1).isDone()).isFalse();
    assertFirstIsCancelled(resumed);
  }

  @Test
  void aCancelledReleaseGivesWayToAnotherAndLeavesNothingOpen() throws Exception {
    ReleaseRequests wrong = twoBatches("document", "signing.conf.pending");
    List<Reply> approved = approval(wrong);
    assertThatThrownBy(() -> sign(list(RULES))).hasMessageContaining("delete");
    var _ = ring.access.submitter().cancel(approved.get(1).id());
    assertThat(sign(list(RULES)).release()).isNotEqualTo(wrong.id());
    assertThat(verify(list(RULES)).failure()).isEmpty();
    assertFirstIsCancelled(wrong);
  }

  @Test
  void aCancelledBatchGivesWayToAnother() throws Exception {
    PreparedRequest wrong = batchOf("wrong", "");
    Batches.Result _ =
        Batches.run(
            ring.access,
            wrong.request(),
            List.of(entry("wrong"), entry("x")),
            Duration.ZERO,
            seen -> {});
    assertThatThrownBy(() -> batchOf("right", "")).hasMessageContaining("request cancel");
    assertThatThrownBy(() -> batchOf("wrong", "why")).hasMessageContaining("the note changed");
    assertThat(ring.access.submitter().cancel(wrong.request().id().hex()).hasFailed()).isTrue();
    assertThat(batchOf("wrong", "").resumed()).isTrue();
    assertThat(batchOf("right", "").resumed()).isFalse();
  }

  private static ToBeSigned entry(String name) {
    return ToBeSigned.of(
        name, "document", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, name.getBytes(UTF_8));
  }

  private PreparedRequest batchOf(String name, String note) throws Exception {
    return PreparedRequest.open(
        ring.access,
        "main",
        Optional.of(folder.resolve("a.pending")),
        () -> Map.of("the input", name),
        note,
        time -> List.of(new Prepared(entry(name)), new Prepared(entry("x"))),
        entries -> Batches.request(ring.access, "main", entries, SigningOptions.DEFAULT));
  }

  @Test
  void aProgramWithoutASignatureInsideFailsBeforeAnybodyIsAsked() throws Exception {
    Files.copy(
        Path.of("admin/src/test/resources/io/countersign/client/internal/formats/app.exe"),
        folder.resolve("dist/core.dll"));
    POSTS.set(0);
    assertThatThrownBy(() -> sign(list("{ files = \"**/*\", key = main }")))
        .hasMessageContainingAll("nobody is asked", "core.dll", "as = authenticode");
    assertThat(POSTS).hasValue(0);
  }

  @Test
  void aCertificateThatExpiresWhilePeopleDecideIsRefused() throws Exception {
    X509Certificate certificate = certificateOfMain(Instant.now().plus(Duration.ofDays(1)));
    AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    FileFormat format =
        new FileFormat(
            "jar", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, List.of(certificate), Map.of());
    FormatSigner signer = new FormatSigner(ring.access, "main", format, now::get);
    signer.requireBeforeAsking(warning -> {});
    now.set(now.get().plus(Duration.ofDays(2)));
    assertThatThrownBy(signer::requireBeforeWriting).hasMessageContaining("so not now");
  }

  private static X509Certificate certificateOfMain(Instant end) throws Exception {
    X500Name name = new X500Name("CN=Signer");
    PrivateKey issuer = KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPrivate();
    return new JcaX509CertificateConverter()
        .getCertificate(
            new JcaX509v3CertificateBuilder(
                    name,
                    BigInteger.ONE,
                    Date.from(Instant.EPOCH),
                    Date.from(end),
                    name,
                    ring.access.key("main").publicKey())
                .build(new JcaContentSignerBuilder("Ed25519").build(issuer)));
  }

  @Test
  void aReleaseIsNotWholeOnceARequesterKnowsItsKeyAsRevoked() throws Exception {
    sign(list(RULES));
    SignatureAlgorithm rsa = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
    SigningKey key = ring.access.key("main");
    KeyCertification certification = new KeyCertification(key, rsa, "Releases");
    OpenPgpCertificate valid =
        OpenPgpCertificate.readAll(certification.attach(signature(certification.toBeSigned())))
            .get(0);
    Path client = Files.createDirectories(folder.resolve("home/rings/local/client"));
    Path conf = client.resolve("client.conf");
    KeyCertificates.keep(conf, key.publicKey(), Octets.of(valid.encoded()));
    assertThat(verify(list(RULES)).failure()).isEmpty();

    CertificateEdits edits = new CertificateEdits(valid, rsa, Instant.now().plusSeconds(5));
    var revocation = edits.revoke(valid.primary(), CertificateEdits.Cause.RETIRED);
    OpenPgpCertificate revoked =
        edits.apply(revocation, List.of(signature(revocation.get(0).toBeSigned())));
    KeyCertificates.keep(conf, key.publicKey(), Octets.of(revoked.encoded()));
    assertFails(verify(list(RULES)), Kind.EXPIRED, "was revoked");
  }

  private static Octets signature(ToBeSigned bytes) {
    return new FirstSignature(ring.made.dealing("main"), Engines.best(), new SecureRandom())
        .sign(bytes.algorithm(), bytes.content().orElseThrow().toByteArray())
        .octets();
  }

  @Test
  void aRejectedBatchLeavesNothingOpen() throws Exception {
    ReleaseRequests release = twoBatches("x509");
    assertThatThrownBy(() -> approval(release)).isInstanceOf(ClientException.class);
    assertFirstIsCancelled(release);
    assertThat(folder.resolve("kept")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "key = mian, as = sigstore",
        "key = swa, as = sigstore",
        "key = main, as = rpm, result = a.rpm",
        "key = main, as = dsse",
        "key = main, as = minisign",
        "key = main, as = cms, certificate = none.pem"
      })
  void aMistakeFailsBeforeAnybodyIsAsked(String settings) {
    POSTS.set(0);
    assertThatThrownBy(() -> sign(list(RULES + "{ files = a.txt, " + settings + " }")))
        .hasMessageContainingAll("signing.conf, line 5", "a.txt");
    assertThat(POSTS).hasValue(0);
    assertThat(folder.resolve("signing.conf.pending")).doesNotExist();
  }
}
