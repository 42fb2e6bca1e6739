package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyRevisionTest {
  private static final TestRing MADE = Rings.SMALL;
  private static final SignatureAlgorithm RS256 = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final Purposes AUTHORITY = Purposes.of(List.of("CRL", "x509"));

  private final Ring ring = MADE.freshRing();
  private final Ring.KeySet before = main();
  private final KeyRevision revision = KeyRevision.of(before, AUTHORITY, true);

  @Test
  void changesThePurposesAndKeepsTheShares() {
    TestPurposes.revise(MADE, ring, true, "crl", "x509");

    assertThat(main().record().purposes().names()).containsExactly("x509", "crl");
    assertThat(main().record().digestOnly()).isFalse();
    assertThat(main().record().version()).isEqualTo(2);
    assertThat(main().recordId()).isNotEqualTo(before.recordId());
    assertThat(main().families()).isEqualTo(before.families());
    assertThat(ring.retiredKeys()).isEmpty();

    MADE.take(ring, RingChange.of(ring).revoke(TestRing.VISITOR));
    assertThat(main().record().purposes()).isEqualTo(AUTHORITY);
  }

  @Test
  void usesFormatVersion2OnlyWhereVersion1CannotHoldThePurposes() {
    assertThat(revision.record().v()).isEqualTo(2);
    assertThat(revised("ocsp").record().v()).isEqualTo(2);
    assertThat(revised("document").record().v()).isEqualTo(1);
    String json = new String(Json.write(revision.record()), StandardCharsets.UTF_8);
    assertThat(json)
        .startsWith(
            "{\"v\":2,\"name\":\"main\",\"version\":2,\"purpose\":\"x509,crl\",\"threshold\"");
    byte[] first = json.replace("\"v\":2", "\"v\":1").getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(() -> Json.read("key-record", first, KeyRecord.class))
        .hasMessageContaining("has version 2");
  }

  @Test
  void theAdminKeyAloneCannotChangeThePurposes() {
    Octets byAdmin = TestPurposes.sign(MADE.dealing(RingRecord.SWA), RS256, revision.unsigned());

    assertThatThrownBy(() -> MADE.take(ring, RingChange.of(ring).reviseKey(revision, byAdmin)))
        .hasMessageStartingWith("key-record:signature");
  }

  @Test
  void aRevisionCannotBeUsedAgainAfterALaterOne() {
    Octets signature = TestPurposes.sign(MADE.dealing(TestRing.MAIN), RS256, revision.unsigned());
    MADE.take(ring, RingChange.of(ring).reviseKey(revision, signature));
    TestPurposes.revise(MADE, ring, false, "crl");

    assertThatThrownBy(() -> MADE.take(ring, RingChange.of(ring).reviseKey(revision, signature)))
        .hasMessageContaining("not version 4");
  }

  @Test
  void aRevisionChangesNothingButThePurposes() {
    Map<String, Integer> quorums = new HashMap<>(before.record().quorums());
    quorums.merge("device-1", 1, Integer::sum);
    KeyRevision other =
        KeyRevision.of(with(before.record().algorithms(), quorums), AUTHORITY, false);
    Octets signature = TestPurposes.sign(MADE.dealing(TestRing.MAIN), RS256, other.unsigned());

    assertThatThrownBy(() -> MADE.take(ring, RingChange.of(ring).reviseKey(other, signature)))
        .hasMessageContaining("only the purposes changed");
    assertThat(asked(other.title(), other.unsigned().octets())).isPresent();
  }

  @Test
  void aKeyThatAllowsOnlyPssSignsItsRevisionWithIt() {
    SignatureAlgorithm pss = SignatureAlgorithm.RSASSA_PSS_SHA384;
    Ring.KeySet key = with(Map.of("parallel", List.of(pss.label())), before.record().quorums());
    KeyRevision own = KeyRevision.of(key, AUTHORITY, false);
    Octets signature = TestPurposes.sign(MADE.dealing(TestRing.MAIN), pss, own.unsigned());

    assertThat(KeyRevision.apply(key, own.unsigned().with(signature.toByteArray()).text()).record())
        .isEqualTo(own.record());
  }

  @Test
  void approversSeeTheNewPurposesInTheNameOfTheRequest() {
    byte[] input = revision.unsigned().octets();

    assertThat(asked("set the purposes of key main to x509, crl", input)).isEmpty();
    assertThat(asked("report.pdf", input).orElseThrow().detail()).contains("must be named");
  }

  @Test
  void thePurposeAdminStaysWithTheAdminKey() {
    assertThatThrownBy(() -> revised("admin")).hasMessageContaining("only the key swa");
    assertThatThrownBy(() -> revised("admin", "x509")).hasMessageContaining("cannot be combined");
    assertThatThrownBy(() -> KeyRevision.of(ring.swa(), AUTHORITY, false))
        .hasMessageContaining("never changes");
  }

  @Test
  void aDeletedKeyIsNotRevised() {
    Octets signature = TestPurposes.sign(MADE.dealing(TestRing.MAIN), RS256, revision.unsigned());
    MADE.take(ring, RingChange.of(ring).deleteKey(TestRing.MAIN));

    assertThatThrownBy(() -> MADE.take(ring, RingChange.of(ring).reviseKey(revision, signature)))
        .hasMessageStartingWith("ring-record:change");
  }

  @Test
  void noKeyGainsOrLosesThePurposesUnwrapAndLicence() {
    for (String purpose : List.of(Purposes.UNWRAP, Purposes.LICENCE)) {
      KeyRecord record = FurtherKey.of(ring, "other", purpose).record();
      Ring.KeySet key = new Ring.KeySet(record, before.recordId(), before.families(), false);

      assertThatThrownBy(() -> revised(purpose))
          .hasMessageContaining("gains or loses the purpose " + purpose);
      assertThatThrownBy(() -> KeyRevision.of(key, AUTHORITY, false))
          .hasMessageContaining("gains or loses the purpose " + purpose);
    }
  }

  @Test
  void noRevisionIsDraftedForADeletedKey() {
    MADE.take(ring, RingChange.of(ring).deleteKey(TestRing.MAIN));

    assertThatThrownBy(() -> KeyRevision.of(main(), AUTHORITY, false))
        .hasMessageContaining("key main was deleted");
  }

  @Test
  void signingAnyBytesIsAChangeThatApproversSee() {
    Purposes document = Purposes.of(List.of(Purposes.DOCUMENT));
    KeyRevision open = KeyRevision.of(before, document, true);
    KeyRevision closed = KeyRevision.of(before, document, false);
    Ring.KeySet key = new Ring.KeySet(closed.record(), before.recordId(), before.families(), false);

    assertThat(open.title())
        .isEqualTo("set the purposes of key main to document (signs any bytes)");
    assertThat(closed.title()).isEqualTo("set the purposes of key main to document");
    assertThat(KeyRevision.of(key, document, true).changesKey()).isTrue();
    assertThat(KeyRevision.of(key, AUTHORITY, false).changesKey()).isTrue();
    assertThat(KeyRevision.of(key, document, false).changesKey()).isFalse();
  }

  @Test
  void theRequestHasTheKeysOwnHeaderAndAlgorithm() {
    byte[] input = revision.unsigned().octets();
    byte[] foreign = Rings.forKey(ring.swa(), KeyRecord.TYPE, revision.unsigned());
    SigningRequest good =
        TestPurposes.request(MADE, TestRing.MAIN, "admin", revision.title(), input, Instant.now())
            .request();
    SigningRequest pss = Rings.algorithm(good, SignatureAlgorithm.RSASSA_PSS_SHA384);

    assertThatThrownBy(() -> KeyRevision.requireRequest(before, good, foreign))
        .hasMessageContaining("must be signed by key main");
    assertThatThrownBy(() -> KeyRevision.requireRequest(before, pss, input))
        .hasMessageContaining("must be signed by key main");
  }

  @Test
  void aSecondAdminKeyCannotBeAdded() {
    RingChange change = adding(FurtherKey.of(ring, "second", "admin"));

    assertThatThrownBy(() -> change.record(Instant.now())).hasMessageContaining("only the key swa");
  }

  @Test
  void aRingThatHasASecondAdminKeyOpensAndChangesAndThatKeySignsNoRecord() {
    TestPurposes.addSecondAdminKey(MADE, ring, "second");
    RingRecord next = RingChange.of(ring).revoke(TestRing.VISITOR).record(Instant.now());
    byte[] input = RingChange.unsigned(ring, next).octets();
    SignedRequest request =
        TestPurposes.request(MADE, "second", "admin", "record", input, Instant.now());

    assertThat(SigningRule.isRingRecord(request.request())).isFalse();
    assertThat(SigningRule.check(ring.key("second").orElseThrow(), request, Octets.of(input)))
        .isPresent();
  }

  @Test
  void aDocumentKeyNeverHasTheModulusOfAnAdminKey() {
    FurtherKey asAdmin = FurtherKey.of(ring, RingRecord.SWA, "admin");
    FurtherKey asDocument = FurtherKey.of(ring, "twin", "document");
    assertThat(asDocument.shared().modulus()).isEqualTo(asAdmin.shared().modulus());

    Ring other = MADE.freshRing();
    MADE.take(other, adding(asDocument));
    assertThatThrownBy(() -> MADE.take(other, adding(asAdmin, other)))
        .hasMessageContaining("modulus");
    MADE.take(ring, adding(asAdmin));
    assertThatThrownBy(() -> adding(asDocument).record(Instant.now()))
        .hasMessageContaining("modulus");
  }

  private RingChange adding(FurtherKey key) {
    return adding(key, ring);
  }

  private static RingChange adding(FurtherKey key, Ring to) {
    List<String> agents = to.record().agents().stream().map(RingRecord.AgentEntry::name).toList();
    return key.addedTo(MADE, to, agents, MADE.identity(TestRing.REQUESTER));
  }

  private Optional<SigningRule.Violation> asked(String name, byte[] content) {
    SignedRequest request =
        TestPurposes.request(MADE, TestRing.MAIN, "admin", name, content, Instant.now());
    return SigningRule.check(before, request, Octets.of(content));
  }

  private Ring.KeySet with(Map<String, List<String>> algorithms, Map<String, Integer> quorums) {
    KeyRecord k = before.record();
    KeyRecord record =
        new KeyRecord(
            k.v(),
            k.name(),
            k.version(),
            k.purpose(),
            k.threshold(),
            k.families(),
            algorithms,
            k.devices(),
            quorums,
            k.digestOnly(),
            k.imported());
    return new Ring.KeySet(record, before.recordId(), before.families(), false);
  }

  private KeyRevision revised(String... purposes) {
    return KeyRevision.of(before, Purposes.of(List.of(purposes)), true);
  }

  private Ring.KeySet main() {
    return ring.key(TestRing.MAIN).orElseThrow();
  }
}
