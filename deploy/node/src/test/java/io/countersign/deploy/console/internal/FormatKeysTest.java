package io.countersign.deploy.console.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.FormatException;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.FirstSignature;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FormatKeysTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final Ring.KeySet DEALT = MADE.ring().key(TestRing.MAIN).orElseThrow();
  private static final SigningKey LISTED = SigningKey.of(MADE.ring(), DEALT);
  private static final Instant YEARS_AGO = Instant.parse("2015-03-04T05:06:07Z");
  private static final WebRoute.Call CALL =
      new WebRoute.Call(
          "",
          InetAddress.getLoopbackAddress(),
          name -> Optional.empty(),
          () -> new byte[0],
          Map.of(),
          List.of());

  private final Refusal away = new Refusal(502, "upstream", "no answer");

  @Test
  void anImportedKeyIsDatedByItsCertificate() throws Exception {
    assertThat(key(imported(), "openpgp", certifiedBy(TestRing.MAIN)).created())
        .isEqualTo(YEARS_AGO);
  }

  @Test
  void aCertificateThatTheKeyDidNotSignIsRefused() throws Exception {
    CaCalls.Database forged = certifiedBy(RingRecord.SWA);
    assertThatThrownBy(() -> key(imported(), "openpgp", forged))
        .isInstanceOf(FormatException.class);
  }

  @Test
  void anOlderRingUsesItsRecordOnlyIfTheCoordinatorHasNoCertificate() throws Exception {
    assertThat(key(imported(), "openpgp", failing(Refusal.notFound("none")))).isEqualTo(LISTED);
    assertThatThrownBy(() -> key(imported(), "openpgp", failing(away))).isSameAs(away);
  }

  @Test
  void aPageGetsOnlyFingerprintsThatTheRecordOrTheKeyProves() throws Exception {
    List<String> listed = fingerprints(DEALT, failing(away));
    assertThat(listed).hasSize(1);
    assertThat(fingerprints(imported(), certifiedBy(TestRing.MAIN))).hasSize(2).containsAll(listed);
    assertThat(fingerprints(imported(), certifiedBy(RingRecord.SWA))).isEqualTo(listed);
    assertThat(fingerprints(imported(), failing(away))).isEmpty();
  }

  private static List<String> fingerprints(Ring.KeySet key, CaCalls.Database database)
      throws InterruptedException {
    return new FormatKeys(database).fingerprints(MADE.ring(), key, CALL);
  }

  @Test
  void otherKeysAndFormatsFetchNothing() throws Exception {
    assertThat(key(DEALT, "openpgp", failing(away))).isEqualTo(LISTED);
    assertThat(key(imported(), "cms", failing(away))).isEqualTo(LISTED);
  }

  @Test
  void aKeySignsUntilItExpires() throws Exception {
    byte[] file =
        Files.readAllBytes(
            Path.of(
                "../client/src/test/resources/io/countersign/client/internal/openpgp/keyring/first.asc"));
    OpenPgpCertificate.Key subkey = OpenPgpCertificate.readAll(file).get(0).keys().get(1);
    SigningKey key =
        new SigningKey("old", subkey.material().orElseThrow(), LISTED.purposes(), subkey.created());
    FormatKeys keys =
        new FormatKeys((path, call) -> Json.write(Map.of("certificate", Octets.of(file))));
    Instant later = Instant.parse("2022-01-01T00:00:00Z");

    FormatOptions options =
        new FormatOptions(
            key, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, List.of(), later, Map.of());

    keys.requireInForce(MADE.ring(), options, "openpgp", subkey.created(), CALL);
    Instant early = subkey.created().minusSeconds(60);
    assertThatThrownBy(() -> keys.requireInForce(MADE.ring(), options, "openpgp", early, CALL))
        .hasMessageContaining("is dated");
    keys.requireInForce(MADE.ring(), options, "cms", later, CALL);
    assertThatThrownBy(() -> keys.requireInForce(MADE.ring(), options, "openpgp", later, CALL))
        .hasMessageContaining("expired at 2021-01-01");
  }

  private static SigningKey key(Ring.KeySet key, String format, CaCalls.Database database)
      throws InterruptedException {
    return new FormatKeys(database).of(MADE.ring(), key, format, CALL);
  }

  private static CaCalls.Database failing(Refusal refusal) {
    return (path, call) -> {
      throw refusal;
    };
  }

  private static CaCalls.Database certifiedBy(String signer) throws IOException {
    SignatureAlgorithm algorithm = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
    KeyCertification certification =
        new KeyCertification(
            new SigningKey(LISTED.name(), LISTED.publicKey(), LISTED.purposes(), YEARS_AGO),
            algorithm,
            "Old Releases");
    Octets value =
        new FirstSignature(MADE.dealing(signer), Engines.best(), new SecureRandom())
            .sign(algorithm, certification.toBeSigned().content().orElseThrow().toByteArray())
            .octets();
    byte[] answer = Json.write(Map.of("certificate", Octets.of(certification.attach(value))));
    return (path, call) -> answer;
  }

  private static Ring.KeySet imported() {
    KeyRecord key = DEALT.record();
    return new Ring.KeySet(
        new KeyRecord(
            key.v(),
            key.name(),
            key.version(),
            key.purpose(),
            key.threshold(),
            key.families(),
            key.algorithms(),
            key.devices(),
            key.quorums(),
            key.digestOnly(),
            /* imported= */ true),
        DEALT.recordId(),
        DEALT.families(),
        /* deleted= */ false);
  }
}
