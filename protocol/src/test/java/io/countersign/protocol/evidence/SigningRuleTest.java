package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.internal.policy.RequestAdvice;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.internal.policy.SigningRule.Reason;
import io.countersign.protocol.internal.policy.SigningRule.Violation;
import io.countersign.protocol.testing.TestKeySignatures;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SigningRuleTest {
  private static final TestRing MADE = Rings.SMALL;
  private static final Map<String, Samples.Sample> SAMPLES = Samples.all();
  private static final List<String> TYPED =
      List.of("x509", "crl", "ocsp", "csr", "cms", "jws", "timestamp");
  private static final Set<String> SIGNED_ALREADY =
      Set.of(
          "certificate",
          "CRL",
          "CMS SignedData",
          "CMS SignedData in BER",
          "JWS",
          "a ring's record");
  private static final Ring.KeySet ANYTHING = key(true, "document");
  private static final Ring.KeySet RESTRICTED = key(false, "document");
  private static final byte[] TEXT = "Pay the bearer.".getBytes(StandardCharsets.UTF_8);

  static Set<String> names() {
    return SAMPLES.keySet();
  }

  @ParameterizedTest
  @MethodSource("names")
  void aDocumentKeySignsEveryType(String name) {
    assertThat(check(ANYTHING, "document", bytes(name))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {SigningRequest.SIZE_UNKNOWN, 0, 15, Wire.MAX_CONTENT + 1, 4L << 30})
  void onlyADocumentKeyWithoutRestrictionSignsADigest(long size) {
    assertThat(byDigest(ANYTHING, "document", size)).isEmpty();
    assertThat(byDigest(RESTRICTED, "document", size).orElseThrow().detail())
        .contains("'countersign key purposes main document'");
    assertThat(byDigest(key(true, "x509"), "x509", size).map(Violation::reason))
        .contains(Reason.DIGEST);
    assertThat(byDigest(key(true, "document", "x509"), "x509", size).map(Violation::reason))
        .contains(Reason.DIGEST);
    assertThat(byDigest(ANYTHING, "admin", size).map(Violation::reason)).contains(Reason.DIGEST);
  }

  @Test
  void aLargeFileThatIsSaidToBeEnclosedGetsTheCommandThatLiftsTheRestriction() {
    SignedRequest large = request("document", new byte[Wire.MAX_CONTENT + 1]);

    assertThat(SigningRule.check(RESTRICTED, large, null).orElseThrow().detail())
        .contains("at most 1 MiB", "'countersign key purposes main document'");
  }

  @Test
  void aRestrictedKeySignsOverAnOpenPgpKeyOnlyOpenlyAndInVersion4() {
    Octets usual = TestKeySignatures.ofType(0x28);
    assertThat(restricted(TestKeySignatures.NAME, usual)).isEmpty();
    assertThat(restricted("keys.gpg", TestKeySignatures.ofType(0))).isEmpty();
    assertThat(restricted("a.jar", usual)).contains(Reason.KIND);
    for (Octets other : TestKeySignatures.inOtherVersions(0x1f)) {
      assertThat(restricted(TestKeySignatures.NAME, other)).contains(Reason.KIND);
    }
  }

  private static Optional<Reason> restricted(String name, Octets content) {
    TestMandates make = new TestMandates(MADE, Instant.parse("2030-01-01T00:00:00Z"));
    TestMandates.Draft draft = make.use(make.grant(1), name);
    draft.content = content;
    return SigningRule.check(RESTRICTED, draft.sign(), content).map(Violation::reason);
  }

  @Test
  void contentMustFitTheForm() {
    SignedRequest enclosed = request("document", TEXT);

    assertThat(SigningRule.check(ANYTHING, enclosed, null).map(Violation::reason))
        .contains(Reason.FORM);
    assertThat(
            SigningRule.check(ANYTHING, MADE.byDigest(enclosed, TEXT.length), Octets.of(TEXT))
                .map(Violation::reason))
        .contains(Reason.FORM);
    assertThat(check(ANYTHING, "document", new byte[Wire.MAX_CONTENT + 1])).contains(Reason.FORM);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "exports.answer = 42;\n",
        "example.org. 3600 IN A 192.0.2.1\n",
        "e2fsprogs-1.47.0.tar.gz\n",
        "external.port=8080\n",
        "eyJhIjoxfQ.e30",
        "0\u0080 binary, framed like BER\u0000\u0000",
        "1\u0080"
      })
  void aRestrictedKeySignsWhatOnlyBeginsLikeAnotherType(String text) {
    assertThat(check(RESTRICTED, "document", text.getBytes(StandardCharsets.ISO_8859_1))).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("names")
  void aRestrictedKeyRefusesSigningInputsAndSignsFinishedObjects(String name) {
    assertThat(check(RESTRICTED, "document", bytes(name)))
        .isEqualTo(SIGNED_ALREADY.contains(name) ? Optional.empty() : Optional.of(Reason.KIND));
  }

  @ParameterizedTest
  @MethodSource("names")
  void aTypedPurposeAllowsItsTypeAndNoOther(String name) {
    ContentKind kind = ContentKind.of(bytes(name));
    for (String purpose : TYPED) {
      assertThat(check(key(false, purpose), purpose, bytes(name)))
          .as(purpose)
          .isEqualTo(kind.purpose().equals(purpose) ? Optional.empty() : Optional.of(Reason.KIND));
    }
  }

  @Test
  void aKeyWithSeveralPurposesSignsEachUnderItsOwnName() {
    Ring.KeySet authority = key(false, "x509", "crl", "ocsp", "csr");
    Map.of(
            "TBSCertificate",
            "x509",
            "TBSCertList",
            "crl",
            "ResponseData",
            "ocsp",
            "CertificationRequestInfo",
            "csr")
        .forEach((name, purpose) -> {
          assertThat(
                  RequestAdvice.purposeFor(authority.record(), Optional.of(Octets.of(bytes(name)))))
              .isEqualTo(purpose);
          assertThat(check(authority, purpose, bytes(name))).isEmpty();
        });

    assertThat(check(authority, "x509", bytes("TBSCertList"))).contains(Reason.KIND);
    assertThat(check(authority, "x509", TEXT)).contains(Reason.KIND);
    assertThat(check(authority, "x509", new byte[0])).contains(Reason.KIND);
    assertThat(check(authority, "document", TEXT)).contains(Reason.PURPOSE);
    assertThat(check(authority, "jws", bytes("JWS signing input"))).contains(Reason.PURPOSE);
  }

  private static Optional<Reason> check(Ring.KeySet key, String purpose, byte[] content) {
    return SigningRule.check(key, request(purpose, content), Octets.of(content))
        .map(Violation::reason);
  }

  private static Optional<Violation> byDigest(Ring.KeySet key, String purpose, long size) {
    return SigningRule.check(key, MADE.byDigest(request(purpose, TEXT), size), null);
  }

  private static SignedRequest request(String purpose, byte[] content) {
    return TestPurposes.request(MADE, TestRing.MAIN, purpose, "file", content, Instant.now());
  }

  private static byte[] bytes(String name) {
    return Optional.ofNullable(SAMPLES.get(name)).orElseThrow().octets().toByteArray();
  }

  static Ring.KeySet key(boolean digestOnly, String... names) {
    Ring.KeySet main = MADE.ring().key(TestRing.MAIN).orElseThrow();
    KeyRecord k = main.record();
    Purposes purposes = Purposes.of(List.of(names));
    KeyRecord record =
        new KeyRecord(
            purposes.recordVersion(),
            k.name(),
            1,
            purposes.field(),
            k.threshold(),
            k.families(),
            k.algorithms(),
            k.devices(),
            k.quorums(),
            digestOnly,
            false);
    return new Ring.KeySet(record, main.recordId(), main.families(), false);
  }
}
