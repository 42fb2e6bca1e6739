package io.countersign.protocol.evidence;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Licences;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.internal.licence.Version;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LicenceTest {
  private static final TestRing MADE = Rings.SMALL;
  private static final Ring.KeySet MAIN = MADE.ring().key(TestRing.MAIN).orElseThrow();
  private static final RSAPublicKey KEY = MAIN.publicKey();
  private static final Trust TRUST = Trust.of(KEY);
  private static final Instant NOW = Instant.parse("2027-01-06T00:00:00Z");
  private static final Instant END = NOW.plus(Duration.ofDays(7));
  private static final byte[] PACKAGE = "firmware ".repeat(100).getBytes(UTF_8);
  private static final Licence LICENCE = licence("2.1", "");
  private static final String SIGNED = sign(LICENCE);

  @Test
  void versionsHaveOneTotalOrder() {
    List<Version> ascending =
        Stream.of(
                "0.9",
                "1.0-2",
                "1.0-10",
                "1.0-rc",
                "1.0-rc.2",
                "1.0-rc.10",
                "1.0",
                "1.00",
                "1.0.0",
                "1.9",
                "1.10",
                "99999999999999999999")
            .map(Version::new)
            .toList();
    for (int i = 0; i < ascending.size(); i++) {
      for (int j = 0; j < ascending.size(); j++) {
        assertThat(Integer.signum(ascending.get(i).compareTo(ascending.get(j))))
            .isEqualTo(Integer.compare(i, j));
      }
    }
    Stream.of("", "v1", "1.", "1-", "..", "1/2", "1+b", "1".repeat(65))
        .forEach(text -> refused("licence:form", () -> new Version(text)));
  }

  @Test
  void anotherLibraryVerifiesALicenceWithTheTrustFile() throws Exception {
    JWSObject jws = JWSObject.parse(SIGNED);
    RSAKey key = JWKSet.parse(TRUST.encode()).getKeyByKeyId(jws.getHeader().getKeyID()).toRSAKey();

    assertThat(jws.verify(new RSASSAVerifier(key))).isTrue();
    assertThat(key.computeThumbprint().toString()).isEqualTo(key.getKeyID());
    assertThat(jws.getPayload().toJSONObject()).containsEntry("version", "2.1");
  }

  @Test
  void aLicenceHoldsOnlyInItsTimeAndForItsRecipient() {
    assertThat(Licences.verify(SIGNED, TRUST, "any", END.minusSeconds(1))).isEqualTo(LICENCE);
    refused("licence:expired", () -> Licences.verify(SIGNED, TRUST, "", END));
    refused("licence:early", () -> Licences.verify(SIGNED, TRUST, "", NOW.minusSeconds(301)));
    String personal = sign(licence("2.1", "T-1"));
    assertThat(Licences.verify(personal, TRUST, "T-1", NOW).recipient()).isEqualTo("T-1");
    refused("licence:recipient", () -> Licences.verify(personal, TRUST, "T-2", NOW));
    refused("licence:recipient", () -> Licences.verify(personal, TRUST, "", NOW));
    String changed =
        licence("9", "").unsigned(KEY).input() + SIGNED.substring(SIGNED.lastIndexOf('.'));
    refused("licence:signature", () -> Licences.verify(changed, TRUST, "", NOW));
  }

  @Test
  void theTrustFileNarrowsAKey() throws IOException {
    Trust.Issuer narrow = new Trust.Issuer(KEY, "vendor", List.of("meter"), END.getEpochSecond());
    assertThat(Licences.verify(SIGNED, saved(narrow), "", NOW)).isEqualTo(LICENCE);
    for (Trust trust :
        List.of(
            Trust.of(MADE.ring().swa().publicKey()),
            saved(new Trust.Issuer(KEY, "other", List.of())),
            saved(new Trust.Issuer(KEY, "", List.of("pump"))),
            saved(new Trust.Issuer(KEY, "", List.of(), NOW.getEpochSecond())),
            Trust.parse(TRUST.encode().replace("\"licence\"", "\"link\"")))) {
      refused("licence:issuer", () -> Licences.verify(SIGNED, trust, "", NOW));
    }
    Stream.of(
            "",
            "{}",
            "{\"keys\":[1]}",
            "{\"kty\":\"RSA\"}",
            TRUST.encode().replace("\"kid\"", "\"d\""))
        .forEach(text -> refused("licence:trust", () -> Trust.parse(text)));
  }

  @Test
  void aTrustFileMayBePemAsWindowsSavesIt(@TempDir Path folder) throws IOException {
    String pem =
        "-----BEGIN PUBLIC KEY-----\r\n"
            + Base64.getMimeEncoder().encodeToString(KEY.getEncoded())
            + " \r\n-----END PUBLIC KEY-----\r\n";
    Trust trust = Trust.read(Files.writeString(folder.resolve("trust.pem"), pem, UTF_16));

    assertThat(Licences.verify(SIGNED, trust, "", NOW)).isEqualTo(LICENCE);
  }

  @Test
  void aTrustFileInUtf16NeedsAByteOrderMark(@TempDir Path folder) throws IOException {
    for (Charset charset : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      Path file = Files.writeString(folder.resolve("trust"), TRUST.encode(), charset);
      assertThatThrownBy(() -> Trust.read(file)).hasMessageContaining("save it as UTF-8");

      Files.writeString(file, "\ufeff" + TRUST.encode(), charset);
      assertThat(Trust.read(file).issuers()).isEqualTo(TRUST.issuers());
    }
  }

  @Test
  void aLimitInATrustFileIsReadOrRefused() throws IOException {
    String plain = Trust.of(KEY).encode();
    UnaryOperator<String> with = member -> plain.replace("\"kid\"", member + ", \"kid\"");
    for (String exp : List.of("1900000000", "1.9e9", "\"1900000000\"")) {
      assertThat(Trust.parse(with.apply("\"note\": 1, \"exp\": " + exp)).issuers())
          .containsExactly(new Trust.Issuer(KEY, "", List.of(), 1_900_000_000L));
    }
    Map.of(
            with.apply("\"exp\": \"2030-01-01\""), "seconds since 1970",
            with.apply("\"exp\": 1900000000000"), "seconds since 1970",
            with.apply("\"exp\": null"), "seconds since 1970",
            with.apply("\"Products\": [\"pump\"]"), "\"Products\", which would have no effect",
            with.apply("\"expires\": 1"), "no effect",
            with.apply("\"issuer\": null"), "name in quotes",
            with.apply("\"products\": [null]"), "name in quotes",
            with.apply("\"products\": [\"Pump\"]"), "got 'Pump'",
            with.apply("\"exp\": 1").replace("licence", "link"), "is a link key",
            plain.replace("\"keys\"", "\"exp\": 1, \"keys\""), "inside a key")
        .forEach(LicenceTest::refusesTrust);
  }

  @Test
  void noKeyOfATrustFileIsDroppedInSilence() throws IOException {
    String json = TRUST.encode();
    String pem =
        "-----BEGIN PUBLIC KEY-----\n%s\n-----END PUBLIC KEY-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(KEY.getEncoded()));
    assertThat(Trust.parse("Old key {2027}\n" + pem + "New key\n" + pem).issuers()).hasSize(2);
    Map.of(
            pem + json,
            "both PEM and JSON",
            pem + pem.substring(1),
            "damaged PEM block",
            "# " + pem,
            "starts in a comment",
            pem.replace("PUBLIC KEY", "CERTIFICATE"),
            "openssl x509 -pubkey",
            json.replace("AQAB", "aqab"),
            "do not match",
            json + json,
            "more follows the JWK Set",
            "\n\n// ours\n" + json,
            "not valid JSON at line 3",
            "[" + json + "]",
            "has the form")
        .forEach(LicenceTest::refusesTrust);
  }

  private static void refusesTrust(String text, String cause) {
    assertThatThrownBy(() -> Trust.parse(text))
        .hasMessageStartingWith("licence:trust")
        .hasMessageContaining(cause);
  }

  @Test
  void aLatestStatementRefusesOlderPackagesAndIsNoLicence() {
    String signed = sign(Latest.of(LICENCE, NOW, END));
    Latest latest = Licences.verifyLatest(signed, TRUST, NOW);

    Licences.requireLatest(LICENCE, latest);
    Licences.requireLatest(licence("2.2", ""), latest);
    refused("licence:latest", () -> Licences.requireLatest(licence("2.0", ""), latest));
    refused("licence:expired", () -> Licences.verifyLatest(signed, TRUST, END));
    refused("jws:type", () -> Licences.verify(signed, TRUST, "", NOW));
    refused("licence:form", () -> Latest.of(LICENCE, NOW, NOW.plus(Duration.ofDays(32))));
  }

  @Test
  void aBundleGivesOnlyTheLicensedBytes() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Bundle.write(SIGNED, new ByteArrayInputStream(PACKAGE), out);
    byte[] bundle = out.toByteArray();
    int start = Bundle.head(SIGNED, PACKAGE.length).length;

    assertThat(unpack(bundle)).isEqualTo(PACKAGE);
    refused("licence:hash", () -> unpack(Arrays.copyOf(bundle, start + 10)));
    refused("licence:bundle", () -> unpack(Arrays.copyOf(bundle, 600)));
    refused("licence:bundle", () -> unpack(PACKAGE));
    bundle[start] ^= 1;
    refused("licence:hash", () -> unpack(bundle));
    byte[] longer = Arrays.copyOf(PACKAGE, PACKAGE.length + 1);
    refused("licence:hash", () -> Bundle.write(SIGNED, new ByteArrayInputStream(longer), out));
  }

  @Test
  void aLicenceKeySignsOnlyItsOwnStatementsUnderTheirNames() {
    byte[] input = LICENCE.unsigned(KEY).octets();
    byte[] foreign = LICENCE.unsigned(MADE.ring().swa().publicKey()).octets();
    Latest ahead =
        Latest.of(LICENCE, NOW.plus(Duration.ofDays(500)), END.plus(Duration.ofDays(500)));

    assertThat(signs("licence", "licence meter 2.1", input)).isTrue();
    assertThat(
            signs(
                "licence", "latest meter 2.1", Latest.of(LICENCE, NOW, END).unsigned(KEY).octets()))
        .isTrue();
    assertThat(signs("licence", "latest meter 2.1", input)).isFalse();
    assertThat(signs("licence", "licence meter 2.1", foreign)).isFalse();
    assertThat(signs("licence", "licence meter 2.1", PACKAGE)).isFalse();
    assertThat(signs("licence", ahead.title(), ahead.unsigned(KEY).octets())).isFalse();
    assertThat(signs("jws", "licence meter 2.1", input)).isFalse();
    assertThat(signs("document", "licence meter 2.1", input)).isFalse();
  }

  @Test
  void thePurposeIsNeverCombinedGainedOrLost() {
    assertThatThrownBy(() -> Purposes.of(List.of("licence", "document")))
        .hasMessageContaining("cannot be combined");
    refused("ring-record:change", () -> KeyRevision.of(MAIN, Purposes.ofField("licence"), false));
    refused(
        "ring-record:change",
        () ->
            KeyRevision.of(SigningRuleTest.key(false, "licence"), Purposes.ofField("jws"), false));
  }

  private static boolean signs(String purpose, String name, byte[] content) {
    SignedRequest request = TestPurposes.request(MADE, TestRing.MAIN, purpose, name, content, NOW);
    return SigningRule.check(SigningRuleTest.key(false, purpose), request, Octets.of(content))
        .isEmpty();
  }

  private static byte[] unpack(byte[] bytes) throws IOException {
    try (Bundle bundle = Bundle.open(new ByteArrayInputStream(bytes))) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      bundle.copyPackage(Licences.verify(bundle.licence(), TRUST, "", NOW), out);
      return out.toByteArray();
    }
  }

  private static Trust saved(Trust.Issuer issuer) throws IOException {
    return Trust.parse(new Trust(List.of(issuer), List.of()).encode());
  }

  private static Licence licence(String version, String recipient) {
    String sha256 = Octets.of(PACKAGE).sha256().hex();
    return Licence.of(
        "vendor", "meter", new Version(version), sha256, PACKAGE.length, NOW, END, recipient);
  }

  private static String sign(Statement statement) {
    Jws.Unsigned unsigned = statement.unsigned(KEY);
    Octets signature =
        TestPurposes.sign(
            MADE.dealing(TestRing.MAIN), SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, unsigned);
    return unsigned.with(signature.toByteArray()).text();
  }

  private static void refused(String check, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(EvidenceException.class)
        .hasMessageStartingWith(check + ": ");
  }
}
