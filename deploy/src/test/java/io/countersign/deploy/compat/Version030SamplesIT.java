package io.countersign.deploy.compat;

import static io.countersign.deploy.compat.Samples.list;
import static io.countersign.deploy.compat.Samples.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.acme.internal.StoredAcme;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.signing.ca.KrlFile;
import io.countersign.agent.internal.AdoptedLocation;
import io.countersign.client.ca.CertificateOptions;
import io.countersign.client.ca.StoredProfile;
import io.countersign.coordinator.ArchivedRequest;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.ValidatorFile;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.tls.Secrets;
import io.countersign.device.ShareVault;
import io.countersign.device.StoredVote;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.InterimCoordinator;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.NameRule;
import io.countersign.protocol.evidence.internal.form.CardSignature;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.internal.x509.RingExtensions;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.storage.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Everything that release 0.3.0 added to {@code docs/reference/formats.md} opens with this build.
 * {@code deploy/acceptance/release/freeze-0.3.0.sh} had the release write the samples. The step
 * {@code stored/release-0.3.0} opens those that need a running ring.
 *
 * <pre>
 * Row or section of formats.md           Sample                          Test
 * Configuration record 4, key metadata 4 the nodes' records              theLastRecord...
 * Ring file 3, Ed25519 in a ceremony     ring.conf, ceremonies/          theRingFile..., theTranscript...
 * Ed25519 shares                         amber/shares, basalt/shares     everyShare...
 * Continuity key, voted record           the same                        aDevice...
 * Request 2, approval 3, statement 2     noted.evidence                  evidenceHas...
 * Ed25519 votes and partial signatures   noted.evidence                  evidenceHas..., theJournal...
 * Card signature, adopted card           dee.card, dee.enrol             anAdoptedCard...
 * Request of a CI job                    built.evidence                  evidenceNames...
 * Request that a card signed             the journal                     theJournal...
 * State file                             runner/, short.evidence         aState...
 * Interim coordinator                    interim/, interim.connection    anInterim...
 * validator.conf, ACME's rows            quay, client/acme               theAcme...
 * Certificate profiles, KRL              profiles.conf, ca.krl           aProfile..., aKrl...
 * Certificate extensions                 attested.pem, share.pem         certificates...
 * Hot standby                            hot/                            aHotStandby...
 * A delegation's copy 2                  quay/held/delegations           the step
 * Derived and rotated keys, context      service/service, invoice.*      theLastRecord..., the step
 * </pre>
 */
class Version030SamplesIT {
  @TempDir private static Path folder;
  private static Samples samples;
  private static Ring ring;

  @BeforeAll
  static void unpack() throws IOException {
    samples = new Samples("0.3.0", "team", folder);
    ring = samples.ring();
  }

  @AfterAll
  static void close() {
    samples.close();
  }

  @Test
  void theLastRecordHasAllThatVersion4Added() {
    AccessPolicy policy = ring.policy();
    Services.Domain domain = ring.services().domainOf("service").orElseThrow();

    assertThat(ring.formatVersion()).isEqualTo(4);
    assertThat(key("ed").record().v()).isEqualTo(4);
    assertThat(key("ed").families()).containsOnlyKeys(Family.FROST);
    assertThat(key("ca").record().purposes().names())
        .containsExactlyInAnyOrder("x509", "crl", "ssh");
    assertThat(KeyEpochs.epoch(key("ca"))).isEqualTo(1);
    assertThat(policy.limits("ca").permitted())
        .contains("upn:example.com", "url:http://pki.example.com", "ssh-user:ada");
    assertThat(policy.limits("ca").excluded()).containsExactly("ssh-option:permit-port-forwarding");
    assertThat(policy.limits("acme").bounds()).containsEntry("acme", 1);
    assertThat(
            policy.requester("pipeline").map(AccessPolicy.Requester::oidc).orElseThrow().claims())
        .isEqualTo(Map.of("repository", "acme/app"));
    assertThat(policy.manufacturers())
        .flatExtracting(AccessPolicy.Manufacturer::cards)
        .extracting(
            AccessPolicy.Model::standard,
            AccessPolicy.Model::cardSignature,
            model -> model.certificate().isEmpty())
        .containsExactly(tuple("FIPS 140-3", true, false));
    assertThat(policy.custody().copies())
        .extracting(Custody.Copy::party, Custody.Copy::kind)
        .containsExactly(tuple("amber", "hot-standby"));
    assertThat(ring.party("basalt-server")).isPresent();
    assertThat(DomainRoots.isDerived(ring.services(), domain)).isTrue();
    assertThat(DomainRoots.version(ring.services(), domain)).isEqualTo(2);
  }

  @Test
  void theRingFileGivesThePlanOfTheCeremony() throws IOException {
    Plan plan = PlanFile.read(samples.file("ring.conf"), samples.clock());

    assertThat(plan.keys())
        .filteredOn(key -> key.bits() == 256)
        .extracting(PlanKey::name)
        .containsExactly("ed", "ca");
  }

  @Test
  void theTranscriptWithEd25519KeysVerifies() throws IOException {
    assertThat(list(samples.home().resolve("ceremonies"), ".*"))
        .map(kept -> kept.resolve("transcript"))
        .filteredOn(transcript -> contentOf(transcript.toFile(), UTF_8).contains("\"frost\""))
        .singleElement()
        .satisfies(
            file -> assertThat(run(samples.home(), "ring", "ceremony", "verify", file)).isZero());
  }

  @ParameterizedTest
  @ValueSource(strings = {"amber", "basalt"})
  void everyShareMatchesTheRecord(String device) throws IOException {
    Path shares = samples.node(device + "/shares");
    try (Passphrase phrase = Secrets.passphrase(samples.node(device + "/keys/shares.passphrase"));
        ShareVault vault = ShareVault.open(shares, ring, device, phrase, Engines.best())) {
      assertThat(vault.ready())
          .map(label -> label.substring(0, label.indexOf('/')))
          .containsExactlyInAnyOrder(
              "swa", "main", "ed", "ca", "unwrap-main", "releases", "acme", "acme-root");
    }
  }

  @Test
  void aDeviceHasItsContinuityKeyAndTheRecordThatItVotedFor() throws IOException {
    Path shares = samples.node("amber/shares");
    Octets recorded = KeyEpochs.continuityKey(ring, "ca", "amber").orElseThrow();
    String last = samples.keys("amber").records().text(ring.sequence()).orElseThrow();
    Octets unsigned = Octets.of(last.substring(0, last.lastIndexOf('.')).getBytes(UTF_8));

    Path file = shares.resolve(recorded.sha256().hex().substring(0, 32) + ".continuity");
    try (IdentitySigner continuity = IdentitySigner.fromPem(Files.readAllBytes(file))) {
      assertThat(continuity.publicKey().spki()).isEqualTo(recorded.toByteArray());
    }
    assertThat(StoredVote.record(shares, ring.sequence(), unsigned.sha256())).isEqualTo(unsigned);
  }

  @Test
  void evidenceHasTheNoteAndTheComments() throws IOException {
    EvidenceReport report = report("noted");

    assertThat(report.findings().request())
        .extracting(SigningRequest::v, SigningRequest::alg, SigningRequest::note)
        .containsExactly(2, "Ed25519", "Release 2.4");
    assertThat(report.findings().devices())
        .hasSize(2)
        .allSatisfy(device ->
            assertThat(report.approversOf(device))
                .extracting(EvidenceReport.Approver::name, EvidenceReport.Approver::comments)
                .containsExactlyInAnyOrder(
                    tuple("dee", Map.of("dee", "Checked the tag")),
                    tuple("eve", Map.of("bo", "Eve is away"))));
  }

  @Test
  void evidenceNamesTheJob() throws IOException {
    EvidenceReport report = report("built");

    assertThat(report.findings().request().requester()).isEqualTo("pipeline");
    assertThat(report.job().values())
        .contains("acme/app", "4b825dc642cb6eb9a060e54bf8d69288fbee4904");
  }

  @Test
  void theJournalGivesTheEvidenceThatTheReleaseGave() throws IOException {
    assertThat(archived(report("noted").findings().requestId()).octets())
        .isEqualTo(samples.bytes("noted.evidence"));
  }

  @Test
  void theJournalHasARequestThatACardSigned() throws IOException {
    EvidenceFile evidence = archived(Octets.ofHex(samples.text("browsed.id")));
    SigningRequest request = EvidenceCheck.report(evidence, ring.genesis()).findings().request();

    assertThat(request.requester()).isEqualTo("web");
    assertThat(request.name()).startsWith("browsed");
    assertThat(request.nonce()).startsWith("03");
  }

  @Test
  void anAdoptedCardHasTheKeyThatWasEnrolledWithACardSignature() throws IOException {
    AdoptedLocation card = AdoptedLocation.in(samples.file("dee.card"), text -> {}).orElseThrow();

    assertThat(card.publicData().orElseThrow().userKey())
        .isEqualTo(EnrolmentFile.read(samples.file("dee.enrol")).enrolment().publicKey())
        .isEqualTo(ring.agent("dee").orElseThrow().userKey());
    assertThat(CardSignature.key(ring, "dee")).isPresent();
    assertThat(CardSignature.key(ring, "ada")).isEmpty();
  }

  @Test
  void aStateGivesTheRingAndVerifiesShortEvidence() throws IOException {
    String state = "runner/rings/team/client/ring.state";
    Path file = samples.file("short");
    Object[] verify = {
      "verify",
      file,
      file + ".sig",
      "--evidence",
      file + ".evidence",
      "--ring",
      samples.file(state),
      "--require=key=main"
    };

    assertThat(RingState.decodeTrusted(samples.bytes(state)).hash()).isEqualTo(ring.hash());
    // Two people compare the hashes of their states.
    assertThat(RingState.encode(ring)).isEqualTo(samples.bytes(state));
    assertThat(run(samples.home(), verify)).isZero();
  }

  @Test
  void anInterimCoordinatorIsTheSameInBothFiles() throws IOException {
    InterimCoordinator interim =
        InterimCoordinator.parse(samples.text("interim/rings/team/client/interim-coordinator"));

    assertThat(interim.party().address()).isEqualTo("127.0.0.1:20731");
    assertThat(interim.lost()).containsExactly(ring.party("coordinator").orElseThrow().serial());
    assertThat(ConnectionFile.read(samples.file("interim.connection")).interim()).contains(interim);
  }

  @Test
  void theAcmeRowsHaveTheAccountAndItsOrder() throws IOException {
    byte[] lego = samples.bytes("lego/accounts/localhost_20743/admin@example.test/account.json");
    String url = Json.read("lego", lego, JsonNode.class).at("/registration/uri").asText();
    Path rows = samples.home().resolve("rings/team/client/acme/acme/store");

    try (Storage storage = Storage.manyFiles(rows)) {
      assertThat(
              StoredAcme.orders(storage, url.substring(url.lastIndexOf('/') + 1), samples.clock()))
          .containsExactly(
              new StoredAcme.Placed(
                  List.of("mailto:admin@example.test"),
                  List.of("app.localhost"),
                  "valid",
                  List.of("dock", "quay"),
                  samples.der("lego/certificates/app.localhost.crt")));
    }
    String id = url.substring(url.lastIndexOf('/') + 1);
    Path servers = rows.getParent().getParent();
    assertThat(StoredAcme.ownersUnder(servers, "acme", "app.localhost", samples.clock()))
        .containsExactly(id);

    assertThat(acme("set", id, "--label", "Shop", "--permit", "dns:localhost")).isZero();
    assertThat(acme("set", id, "--permit", "localhost")).isOne();
    assertThat(acme("deactivate", id, "--yes", "--format", "json")).isZero();
    assertThat(acme("list", "shop")).isZero();
    assertThat(acme("list", "--format", "json")).isZero();
    assertThat(StoredAcme.ownersUnder(servers, "acme", "shop", samples.clock()))
        .containsExactly(id);
  }

  private static int acme(String... words) {
    return Samples.run(
        samples.home(),
        Stream.of(List.of("ca", "acme"), List.of(words), List.of("--ring", "team"))
            .flatMap(List::stream)
            .toArray());
  }

  @Test
  void theAcmeValidatorHasItsSettings() {
    ValidatorFile settings = ValidatorFile.read(samples.node("quay/validator.conf"));

    assertThat(settings.networks()).containsExactly(NameRule.parse("ip:127.0.0.0/8"));
    assertThat(settings.resolver()).contains(Endpoint.parse("127.0.0.1:20753"));
    assertThat(settings.httpPort()).isEqualTo(5002);
  }

  @Test
  void aProfileIsFoundInItsFile() throws IOException {
    CertificateOptions peer = StoredProfile.options(samples.file("profiles.conf"), "peer");

    assertThat(peer.lifetime()).contains(Duration.ofDays(30));
    assertThat(peer.crlUrls()).containsExactly("http://pki.example.com/ca.crl");
  }

  @Test
  void aKrlIsRecognisedOnlyAsThatOfItsKey() throws IOException, GeneralSecurityException {
    krlOf("ca").requireOwn();

    assertThatThrownBy(krlOf("ed")::requireOwn).hasMessageContaining("ca.krl");
  }

  private static KrlFile krlOf(String key) throws IOException, GeneralSecurityException {
    byte[] spki = samples.der("team-" + key + ".pem").toByteArray();
    PublicKey authority =
        KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(spki));
    String file = samples.file("ca.krl").toString();
    return new KrlFile(OutputFile.of(file, OutputFile.Existing.KEEP, List.of()), authority);
  }

  @Test
  void certificatesHaveTheRingsExtensions(@TempDir Path again)
      throws IOException, GeneralSecurityException {
    Path transcript = samples.file("made.transcript");

    assertThat(extension("attested.pem", RingExtensions.HARDWARE))
        .contains("maker", "Key 5", "amy");
    assertThat(extension("share.pem", RingExtensions.SHARES)).contains("main", "add");
    assertThat(run(again, "ring", "ceremony", "verify", transcript, "--certificates", again))
        .isZero();
    assertThat(again.resolve("temporary/amy.pem"))
        .hasSameTextualContentAs(samples.file("attested.pem"));
  }

  private static String extension(String pem, RingExtensions which)
      throws IOException, GeneralSecurityException {
    return new String(
        Certificates.read(samples.der(pem)).getExtensionValue(which.of().getExtnId().getId()),
        UTF_8);
  }

  /** With a card, the command decrypts the whole file and checks each share against the record. */
  @Test
  void aHotStandbyOpensWithItsCard(@TempDir Path home) {
    Object[] verify = {
      "backup",
      "verify",
      samples.file("hot/amber.hot-standby"),
      "--ring",
      "team",
      "--fingerprint",
      ring.genesis().hex(),
      "--card",
      samples.file("spare.card"),
      "--pin-file",
      samples.file("spare.pin")
    };

    assertThat(run(home, verify)).isZero();
  }

  @Test
  void everyNodesLogIsSound() throws IOException {
    assertThat(list(samples.node(""), ".*"))
        .hasSize(8)
        .allSatisfy(node ->
            assertThat(run(samples.home(), "audit", "verify", node, "--ring", "team")).isZero());
  }

  /** Verifies the document's signature and evidence. */
  private static EvidenceReport report(String document) throws IOException {
    byte[] content = samples.bytes(document);
    return EvidenceCheck.report(
        EvidenceFile.parse(samples.bytes(document + ".evidence")),
        ring.genesis(),
        new Subject(
            content.length,
            algorithm -> digest(algorithm.hashAlgorithm(), content),
            () -> Optional.of(Octets.of(content))),
        Optional.of(Octets.of(samples.bytes(document + ".sig"))));
  }

  private static Octets digest(String hash, byte[] content) {
    return Octets.of(assertDoesNotThrow(() -> MessageDigest.getInstance(hash)).digest(content));
  }

  private static EvidenceFile archived(Octets id) throws IOException {
    Path journal = samples.node("coordinator/journal/events.journal");
    return ArchivedRequest.evidence(journal, id, ring, samples.keys("coordinator").records())
        .orElseThrow();
  }

  private static Ring.KeySet key(String name) {
    return ring.key(name).orElseThrow();
  }
}
