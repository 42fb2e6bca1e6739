package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.OidcSession;
import io.countersign.admin.internal.signing.openpgp.KeyRequests;
import io.countersign.admin.internal.signing.openpgp.SubkeyAdoption;
import io.countersign.admin.internal.signing.openpgp.SubkeyOffer;
import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.assessment.internal.facts.OpenPgpKeys;
import io.countersign.assessment.internal.findings.AuthorityFindings;
import io.countersign.client.ClientException;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.PreparedRequest;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.SigningOperation;
import io.countersign.client.internal.openpgp.CertificateEdits;
import io.countersign.client.internal.openpgp.Expiry;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.client.internal.openpgp.OutsideSubkey;
import io.countersign.deploy.node.OpenPgpReaders;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Offers a ring's key to a master key that the test holds, and takes the results back in. */
@Tag("slow")
class MasterKeyIT {
  private static final SignatureAlgorithm RSA = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final String KEY = "main";

  @TempDir private Path project;
  private final List<String> said = new ArrayList<>();
  private ServedRing ring;
  private KeyRequests requests;
  private KeyCertificates certificates;
  private Master master;
  private volatile boolean refusesUploads;

  /** A primary key outside the ring. Each change is dated a second after the one before. */
  private final class Master {
    private final KeyPair pair;
    private OpenPgpCertificate certificate;
    private Instant time = Instant.now().minusSeconds(60);

    Master() throws Exception {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048);
      pair = generator.generateKeyPair();
      Instant created = Instant.parse("2010-01-01T00:00:00Z");
      var first =
          new KeyCertification(
              new SigningKey("master", pair.getPublic(), List.of("document"), created),
              RSA,
              "Master");
      certificate = OpenPgpCertificate.readOne(first.attach(sign(first.toBeSigned())));
    }

    private Octets sign(ToBeSigned bytes) throws Exception {
      Signature rsa = Signature.getInstance("SHA256withRSA");
      rsa.initSign(pair.getPrivate());
      rsa.update(bytes.content().orElseThrow().toByteArray());
      return Octets.of(rsa.sign());
    }

    private CertificateEdits edits() {
      time = time.plusSeconds(1);
      return new CertificateEdits(certificate, RSA, time);
    }

    private void apply(CertificateEdits edits, List<CertificateEdits.Edit> wanted)
        throws Exception {
      List<Octets> values = new ArrayList<>();
      for (CertificateEdits.Edit edit : wanted) {
        values.add(sign(edit.toBeSigned()));
      }
      certificate = edits.apply(wanted, values);
    }

    void bind(Path offer, String expiry) throws Exception {
      OutsideSubkey offered =
          OutsideSubkey.read(Files.readAllBytes(offer), subkey(), certificate.primary().packet());
      CertificateEdits edits = edits();
      apply(edits, edits.bind(offered, new Expiry(expiry), offered.offeredBackSignature()));
    }

    void extend(String expiry) throws Exception {
      CertificateEdits edits = edits();
      apply(edits, edits.expire(certificate.find(subkey()).orElseThrow(), new Expiry(expiry)));
    }

    void revoke() throws Exception {
      CertificateEdits edits = edits();
      apply(
          edits,
          edits.revoke(certificate.find(subkey()).orElseThrow(), CertificateEdits.Cause.RETIRED));
    }

    Path export(String name) throws IOException {
      return write(name, KeyCertificates.armored(Octets.of(certificate.encoded())));
    }

    String fingerprint() {
      return certificate.primary().fingerprint();
    }
  }

  @BeforeEach
  void start(@TempDir Path home) throws Exception {
    ring =
        new ServedRing(
            home,
            api ->
                request ->
                    api.answer(
                        refusesUploads && request.isPost() && request.path().endsWith("/openpgp")
                            ? ServedRing.redirected(request, "/v1/nothing")
                            : request));
    OpenPgpReaders.install(ring.kit.system());
    Listener listener = said::add;
    requests =
        new KeyRequests(
            new OidcSession(ring.access, listener), SigningOptions.DEFAULT, ServedRing.TIMEOUT);
    certificates = new KeyCertificates(ring.access);
    master = new Master();
  }

  @AfterEach
  void stop() {
    ring.close();
  }

  private String subkey() {
    return OpenPgpKey.of(ring.access.key(KEY)).fingerprint();
  }

  private Path write(String name, byte[] content) throws IOException {
    Files.createDirectories(project.resolve(name).getParent());
    return Files.write(project.resolve(name), content);
  }

  private static OutputFile output(Path file, boolean force) {
    return OutputFile.of(file.toString(), OutputFile.Existing.forced(force), List.of());
  }

  private Path offerTo(Master to) throws Exception {
    Path offer = project.resolve(to.fingerprint() + "-offer.asc");
    var _ =
        new SubkeyOffer(to.export("master.asc"), output(offer, /* force= */ false), said::add)
            .ofRingKey(requests, KEY);
    return offer;
  }

  /** Adopts as the command does without {@code --output}, and checks that nobody was asked. */
  private void adopt(Path result, boolean replace) throws Exception {
    SubkeyAdoption adoption = new SubkeyAdoption(requests, KEY, result, project);
    assertThat(adoption.isResult()).isTrue();
    Path file = adoption.defaultOutput();
    assertThat(adoption.finish(output(file, adoption.supersedes(file)), replace)).isEmpty();
  }

  private void adopt(Path result) throws Exception {
    adopt(result, /* replace= */ false);
  }

  /** Gives the ring's key a certificate of its own, as the set-up does without a master key. */
  private void publishAlone() throws Exception {
    var own = new KeyCertification(ring.access.key(KEY), RSA, "Alone");
    Octets value = ownSignature(own.toBeSigned());
    var _ = certificates.put(KEY, Octets.of(own.attach(value)), /* replace= */ false);
    write("keys/main.asc", own.attach(value));
  }

  private Octets ownSignature(ToBeSigned bytes) throws Exception {
    PreparedRequest pending =
        PreparedRequest.open(
            ring.access,
            KEY,
            Optional.empty(),
            Map::of,
            "",
            time -> List.of(new Prepared(bytes)),
            items -> ring.access.request(KEY, items.get(0), SigningOptions.DEFAULT));
    return new SigningOperation(pending, pending.submission(ring.access, Optional.empty()))
        .run(ServedRing.TIMEOUT, requests.session().requestProgress(), done -> {})
        .signature();
  }

  private OpenPgpCertificate published(String name) throws IOException {
    return OpenPgpCertificate.readOne(Files.readAllBytes(project.resolve("keys").resolve(name)));
  }

  private String storedPrimary() throws Exception {
    return OpenPgpCertificate.readOne(certificates.get(KEY).orElseThrow().toByteArray())
        .primary()
        .fingerprint();
  }

  private List<String> findings() throws InterruptedException {
    OpenPgpKeys keys =
        Json.readIgnoringUnknown(
            "api", ring.access.coordinators().get("/v1/openpgp", Duration.ZERO), OpenPgpKeys.class);
    return AuthorityFindings.of(AuthorityFacts.NONE.withOpenPgp(Observed.of(keys)), Instant.now())
        .stream()
        .map(one -> one.cause() + " " + one.state().label())
        .toList();
  }

  @Test
  void aNewKeyWaitsForItsMeetingAndThenFollowsEachYearsMinutes() throws Exception {
    Path offer = offerTo(master);
    assertThat(findings()).containsExactly("openpgp-offer needs-step");
    assertThatThrownBy(() -> certificates.forUse(KEY))
        .hasMessageContaining("key openpgp adopt main");
    assertThat(
            new SubkeyOffer(
                    project.resolve("master.asc"), output(offer, /* force= */ false), said::add)
                .ofRingKey(requests, KEY))
        .as("a repeated offer asks nobody")
        .isEmpty();

    Path forgotten = master.export("0/publish/primary.asc");
    assertThatThrownBy(() -> adopt(forgotten)).hasMessageContaining("nothing was stored");
    assertThatThrownBy(() -> adopt(project.resolve("0")))
        .hasMessageContaining("nothing was stored");
    Files.delete(forgotten);
    assertThatThrownBy(() -> adopt(project.resolve("0"))).hasMessageContaining("no key to publish");

    master.bind(offer, "30d");
    master.export("1/publish/primary.asc");
    adopt(project.resolve("1"));
    assertThat(findings()).containsExactly("openpgp-expiry advice");
    assertThat(certificates.forUse(KEY)).isPresent();
    assertThat(published("main.asc").find(subkey()).orElseThrow().signs()).isTrue();

    master.extend("2y");
    master.export("2/publish/primary.asc");
    adopt(project.resolve("2"));
    adopt(project.resolve("1"));
    assertThat(findings()).isEmpty();
    assertThat(published("main.asc").find(subkey()).orElseThrow().expires())
        .isEqualTo(master.certificate.find(subkey()).orElseThrow().expires());
  }

  @Test
  void aFileThatAlsoHoldsAKeyOfVersion6IsNotReplaced() throws Exception {
    master.bind(offerTo(master), "2y");
    // The packet has version 6, a time, the algorithm Ed25519, and a key of 32 bytes.
    byte[] other = Octets.ofHex("c62a06000000011b00000020" + "01".repeat(32)).toByteArray();
    byte[] both = Arrays.concatenate(master.certificate.encoded(), other);
    Path archive = write("keys/archive.gpg", both);
    Path own = write("keys/main.asc", both);
    Path result = master.export("result.asc");

    assertThat(new SubkeyAdoption(requests, KEY, result, project).supersedes(own)).isFalse();
    Files.delete(own);
    adopt(result);
    assertThat(archive).hasBinaryContent(both);
    assertThat(said).anyMatch(line -> line.contains("archive.gpg holds other keys too"));
  }

  @Test
  void aKeyOfItsOwnBecomesTheSubkeyInTheRingAndInEveryPublishedFile() throws Exception {
    publishAlone();
    write("keys/main.gpg", published("main.asc").encoded());
    write("keys/main-rpm.asc", Files.readAllBytes(project.resolve("keys/main.asc")));
    byte[] stranger = Files.readAllBytes(new Master().export("keys/other.asc"));
    Path offer = offerTo(master);
    assertThat(findings()).containsExactly("openpgp-offer advice");
    master.bind(offer, "2y");
    Path result = master.export("result.asc");

    refusesUploads = true;
    assertThatThrownBy(() -> adopt(result)).isInstanceOf(ClientException.class);
    assertThat(published("main.asc").primary().fingerprint()).isEqualTo(subkey());
    refusesUploads = false;

    adopt(result);
    assertThat(storedPrimary()).isEqualTo(master.fingerprint());
    assertThat(findings()).isEmpty();
    for (String name : List.of("main.asc", "main.gpg", "main-rpm.asc")) {
      assertThat(published(name).primary().fingerprint()).as(name).isEqualTo(master.fingerprint());
    }
    assertThat(Files.readString(project.resolve("keys/main.gpg"), StandardCharsets.ISO_8859_1))
        .doesNotContain("BEGIN PGP");
    assertThat(project.resolve("keys/other.asc")).hasBinaryContent(stranger);

    master.revoke();
    adopt(master.export("result.asc"));
    assertThat(published("main.gpg").find(subkey()).orElseThrow().revocation()).isPresent();
    assertThat(published("main-rpm.asc").find(subkey())).isEmpty();
  }

  @Test
  void onlyReplacingMovesAKeyToAnotherMaster() throws Exception {
    master.bind(offerTo(master), "2y");
    Path first = master.export("first.asc");
    Master other = new Master();
    other.bind(offerTo(other), "2y");
    Path second = other.export("second.asc");

    assertThatThrownBy(() -> adopt(first)).hasMessageContaining("--replace");
    adopt(second);
    assertThatThrownBy(() -> adopt(first)).hasMessageContaining("--replace");
    assertThatThrownBy(() -> adopt(first, /* replace= */ true)).hasMessageContaining("--force");
    assertThat(storedPrimary()).isEqualTo(other.fingerprint());

    Files.delete(project.resolve("keys/main.asc"));
    adopt(first, /* replace= */ true);
    assertThat(storedPrimary()).isEqualTo(master.fingerprint());
    assertThat(findings()).isEmpty();
  }

  @Test
  void theListOfACoordinatorWithoutOffersIsRead() {
    var key = new OpenPgpKeys.Key(KEY, "AB", "CD", 5, /* revoked= */ false);
    assertThat(
            Json.readIgnoringUnknown(
                "api", Json.write(Map.of("keys", List.of(key))), OpenPgpKeys.class))
        .isEqualTo(new OpenPgpKeys(List.of(key)));
  }
}
