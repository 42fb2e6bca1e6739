package io.countersign.client.internal.openpgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.countersign.client.ClientException;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningKey;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.Signature;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.SoftAssertions;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The coordinator here answers with whatever it was last given. */
class KeyCertificatesIT {
  private static final Instant MADE = Instant.parse("2021-03-04T05:06:07Z");

  private final TestRing made = TestRing.shared(2, 3);
  private final Ring ring = made.freshRing();
  @TempDir private Path folder;
  private HttpsServer coordinator;
  private KeyCertificates certificates;
  private KeyPair pair;
  private Octets published;
  private volatile boolean refuses;
  private volatile Optional<Octets> stored = Optional.empty();
  private volatile Optional<Octets> answerToUpload = Optional.empty();
  private volatile int status = 200;

  private record Upload(Octets certificate, boolean replace) {}

  @BeforeEach
  void start() throws Exception {
    List<String> agents = ring.record().agents().stream().map(RingRecord.AgentEntry::name).toList();
    new TestPeople(made)
        .take(
            ring,
            FurtherKey.plain(made, "old")
                .addedTo(made, ring, agents, made.identity(TestRing.REQUESTER)));
    coordinator = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    coordinator.setHttpsConfigurator(new HttpsConfigurator(made.tls(TestRing.COORDINATOR)));
    coordinator.createContext("/", this::answer);
    coordinator.start();
    Path keystore = folder.resolve("tls.p12");
    Path passphrase = folder.resolve("passphrase");
    DurableFiles.create(keystore, made.keystore(TestRing.REQUESTER, "passphrase".toCharArray()));
    DurableFiles.create(passphrase, "passphrase".getBytes(StandardCharsets.UTF_8));
    certificates =
        new KeyCertificates(
            new RingAccess(
                folder,
                TestRing.REQUESTER,
                Map.of(TestRing.COORDINATOR, "127.0.0.1:" + coordinator.getAddress().getPort()),
                ring,
                new RecordFiles(folder.resolve("ring.jws")),
                TlsKeys.read(keystore, passphrase),
                made.identity(TestRing.REQUESTER)));
    pair =
        agents.stream()
            .map(made::card)
            .filter(one -> one.getPublic().equals(certificates.access().key("old").publicKey()))
            .findFirst()
            .orElseThrow();
    published = certify(MADE, "old@example.org");
  }

  @AfterEach
  void stop() {
    coordinator.stop(0);
  }

  private Octets certify(Instant created, String userId) throws Exception {
    var own =
        new KeyCertification(
            new SigningKey("old", pair.getPublic(), List.of("document"), created),
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            userId);
    Signature rsa = Signature.getInstance("SHA256withRSA");
    rsa.initSign(pair.getPrivate());
    rsa.update(own.toBeSigned().content().orElseThrow().toByteArray());
    return Octets.of(
        OpenPgpCertificate.readAll(own.attach(Octets.of(rsa.sign()))).get(0).encoded());
  }

  private Octets revoked() throws Exception {
    OpenPgpCertificate whole = OpenPgpCertificate.readAll(published.toByteArray()).get(0);
    var edits = new CertificateEdits(whole, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, MADE);
    var revocation = edits.revoke(whole.primary(), CertificateEdits.Cause.COMPROMISED);
    Signature rsa = Signature.getInstance("SHA256withRSA");
    rsa.initSign(pair.getPrivate());
    rsa.update(revocation.get(0).toBeSigned().content().orElseThrow().toByteArray());
    return Octets.of(edits.apply(revocation, List.of(Octets.of(rsa.sign()))).encoded());
  }

  private void answer(HttpExchange exchange) throws IOException {
    byte[] sent = exchange.getRequestBody().readAllBytes();
    if (sent.length > 0 && status == 200 && !refuses && answerToUpload.isEmpty()) {
      stored = Optional.of(Json.read("api", sent, Upload.class).certificate());
    }
    int reading = status == 200 && stored.isEmpty() ? 404 : status;
    int code = sent.length > 0 && refuses ? 403 : reading;
    byte[] body =
        Json.write(
            code == 200
                ? Map.of(
                    "certificate",
                    answerToUpload.filter(one -> sent.length > 0).or(() -> stored).orElseThrow())
                : Map.of("code", "failed"));
    exchange.sendResponseHeaders(code, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  @Test
  void aRequesterGivesBackWhatARestoredCoordinatorLacks() throws Exception {
    stored = Optional.of(published);
    assertThat(certificates.forFormat("old", "rpm").created()).isEqualTo(MADE);
    stored = Optional.empty();
    assertThat(certificates.identity("old").created()).isEqualTo(MADE);
    assertThat(stored).contains(published);
  }

  @Test
  void nothingThatACoordinatorAddsIsReturnedOrKept() throws Exception {
    Octets stranger = StrangersPackets.certificate();
    List<KeyPacket> foreign = KeyPacket.split(stranger.toByteArray());
    Octets signature = Octets.of(foreign.get(2).encoded());
    Octets text = Octets.of("Import this too".getBytes(StandardCharsets.US_ASCII));
    Map<String, Octets> answers = new LinkedHashMap<>();
    answers.put("a key before", join(stranger, published));
    answers.put("a key after", join(published, stranger));
    answers.put("a foreign signature", join(published, signature));
    for (int tag :
        List.of(
            PacketTags.PUBLIC_SUBKEY,
            PacketTags.USER_ID,
            PacketTags.USER_ATTRIBUTE,
            PacketTags.TRUST,
            PacketTags.LITERAL_DATA,
            PacketTags.COMPRESSED_DATA)) {
      Octets packet = Octets.of(new KeyPacket(tag, foreign.get(0).body()).encoded());
      answers.put("packet " + tag, join(published, packet, signature));
    }
    answers.put(
        "text around armor",
        join(text, Octets.ofHex("0a"), Octets.of(KeyCertificates.armored(published)), text));
    answers.put("an unhashed subpacket", StrangersPackets.withNotation(published, stranger));
    answers.put("a wrong hash prefix", StrangersPackets.withWrongPrefix(published));
    Path kept = folder.resolve("openpgp-" + keyHash() + ".pgp");
    SoftAssertions all = new SoftAssertions();
    for (var answer : answers.entrySet()) {
      Files.deleteIfExists(kept);
      stored = Optional.of(answer.getValue());
      all.assertThat(certificates.get("old")).as(answer.getKey()).contains(published);
      all.assertThat(Octets.of(Files.readAllBytes(kept))).as(answer.getKey()).isEqualTo(published);
    }
    all.assertAll();
  }

  @Test
  void aKeptCopyWithAnotherKeyIsCleanedBesideAnyCoordinator() throws Exception {
    Octets both = join(StrangersPackets.certificate(), published);
    refuses = true;
    for (Optional<Octets> answer : List.of(Optional.of(both), Optional.<Octets>empty())) {
      KeyCertificates.keep(folder.resolve("client.conf"), pair.getPublic(), both);
      stored = answer;
      assertThat(certificates.get("old")).contains(published);
    }
  }

  @Test
  void aSpoiledCopyOfARevocationDoesNotReplaceTheKeptOne() throws Exception {
    Octets revoked = certificates.put("old", revoked(), false);
    stored = Optional.of(StrangersPackets.withWrongPrefix(revoked));
    answerToUpload = stored;
    assertThat(certificates.get("old")).contains(revoked);
  }

  /** Returns the published key with a certification by somebody else. */
  private Octets certified() throws IOException {
    KeyPacket foreign = KeyPacket.split(StrangersPackets.certificate().toByteArray()).get(2);
    return join(published, Octets.of(foreign.encoded()));
  }

  private void becomeAnotherRequester() throws IOException {
    try (DirectoryStream<Path> copies = Files.newDirectoryStream(folder, "openpgp-*")) {
      for (Path copy : copies) {
        Files.delete(copy);
      }
    }
  }

  @Test
  void othersCertificationsReachEveryRequesterAndARestoredCoordinator() throws Exception {
    Octets certified = certified();
    assertThat(certificates.put("old", certified, false)).isEqualTo(certified);
    stored = Optional.empty();
    assertThat(certificates.get("old")).contains(certified);

    // A real coordinator merges a later upload without them into what it has.
    Octets copies = join(stored.orElseThrow(), revoked());
    stored =
        Optional.of(SignedCopy.stored(OpenPgpCertificate.readOne(copies.toByteArray()), copies));
    becomeAnotherRequester();
    assertThat(KeyPacket.split(certificates.get("old").orElseThrow().toByteArray()))
        .containsAll(KeyPacket.split(certified.toByteArray()))
        .hasSize(5);

    assertThat(certificates.put("old", published, true)).isEqualTo(published);
    assertThat(certificates.get("old")).contains(published);
  }

  @Test
  void aCoordinatorCannotSignACopyItself() throws Exception {
    byte[] payload = Arrays.prepend(certified().toByteArray(), (byte) 1);
    var coordinatorsKey = made.identity(TestRing.COORDINATOR);
    for (String claimed : List.of(TestRing.COORDINATOR, TestRing.REQUESTER)) {
      String serial = ring.party(claimed).orElseThrow().serial();
      Jws forged =
          Jws.sign("ES256", "countersign-openpgp-copy+jws", serial, payload, coordinatorsKey::sign);
      Octets text = Octets.of(forged.text().getBytes(StandardCharsets.US_ASCII));
      stored = Optional.of(join(published, Octets.of(new KeyPacket(60, text).encoded())));

      assertThat(certificates.get("old")).contains(published);
    }
  }

  @Test
  void aCertificateTooLargeForTheRingStaysWholeAtItsRequester() throws Exception {
    Octets padding = Octets.of(new KeyPacket(21, Octets.of(new byte[200_000])).encoded());
    Octets large = join(certified(), padding);

    assertThat(certificates.put("old", large, false)).isEqualTo(large);
    assertThat(stored).contains(published);
    assertThat(certificates.get("old")).contains(large);
  }

  private String keyHash() {
    return Octets.of(pair.getPublic().getEncoded()).sha256().hex();
  }

  private static Octets join(Octets... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    List.of(parts).forEach(one -> all.writeBytes(one.toByteArray()));
    return Octets.of(all.toByteArray());
  }

  @Test
  void aCoordinatorCannotChooseTheCreationTime() throws Exception {
    byte[] bytes = published.toByteArray();
    bytes[published.hex().indexOf(Long.toHexString(MADE.getEpochSecond())) / 2 + 3]--;
    stored = Optional.of(Octets.of(bytes));
    assertThatThrownBy(() -> certificates.identity("old")).hasMessageContaining("has not signed");
  }

  @Test
  void aFailingCoordinatorStopsOnlyImportedKeysInOpenPgpFormats() throws Exception {
    status = 503;
    assertThatThrownBy(() -> certificates.identity("old")).isInstanceOf(ClientException.class);
    assertThat(certificates.forFormat("old", "cms")).isEqualTo(certificates.access().key("old"));
    assertThat(certificates.identity("main")).isEqualTo(certificates.access().key("main"));
  }

  @Test
  void ifTheCoordinatorHasNoneTheKeptCopyDatesTheKey() throws Exception {
    status = 404;
    SigningKey listed = certificates.access().key("old");
    assertThat(certificates.identity("old")).isEqualTo(listed);
    KeyCertificates.keep(folder.resolve("client.conf"), listed.publicKey(), published);
    assertThat(certificates.identity("old").created()).isEqualTo(MADE);
  }

  @Test
  void noAnswerToAnUploadDropsARevocation() throws Exception {
    Octets revoked = certificates.put("old", revoked(), false);
    stored = Optional.of(published);
    for (Octets answer : List.of(published, Octets.ofHex("99"))) {
      answerToUpload = Optional.of(answer);
      assertThat(certificates.get("old")).contains(revoked);
    }
  }

  @Test
  void noAnswerToAnUploadChangesAFingerprint() throws Exception {
    assertThat(certificates.put("old", published, false)).isEqualTo(published);
    stored = Optional.of(certify(MADE.plusSeconds(1), "other@example.org"));
    answerToUpload = stored;
    assertThatThrownBy(() -> certificates.get("old")).hasMessageContaining("this requester knows");
  }

  @Test
  void anOlderFileDropsTheKeptRevocationOnlyByReplacing() throws Exception {
    Octets revoked = certificates.put("old", revoked(), false);
    stored = Optional.empty();
    assertThat(certificates.put("old", published, false)).isEqualTo(revoked);
    assertThat(stored).contains(revoked);
    assertThat(certificates.put("old", published, true)).isEqualTo(published);
  }

  @Test
  void aRefusedCopyIsKeptAndAFingerprintChangesOnlyAwayFromTheRecordsDate() throws Exception {
    refuses = true;
    Octets byRecord = certify(certificates.access().key("old").created(), "ring@example.org");
    stored = Optional.of(byRecord);
    assertThat(certificates.get("old")).contains(byRecord);
    stored = Optional.of(published);
    assertThat(certificates.get("old")).contains(published);
    stored = Optional.of(byRecord);
    assertThatThrownBy(() -> certificates.get("old")).hasMessageContaining("this requester knows");
    stored = Optional.of(certify(MADE, "second@example.org"));
    byte[] merged = certificates.get("old").orElseThrow().toByteArray();
    assertThat(OpenPgpCertificate.readAll(merged).get(0).userIds()).hasSize(2);
  }
}
