package io.countersign.sheets.internal.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Seal;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.Review;
import java.nio.charset.StandardCharsets;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.bouncycastle.bcpg.RSAPublicBCPGKey;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.Test;

/** The packets are spelled out from RFC 9580, so they share no code with the commands. */
class KeySignatureReviewTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 3, 2);
  private static final SignatureAlgorithm RS256 = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final SigningRequest ANY =
      MADE.request(new byte[1], RS256, "any", Instant.parse("2030-01-01T00:00:00Z")).request();
  private static final String NAME = "OpenPGP key signature: nothing much";
  private static final String FIRST = "OpenPGP key certification of main";
  private static final String ONE_DAY = "050900015180";
  private static final String SIGNS = "021b02";

  /** Created on 1970-01-02. */
  private static final byte[] FOREIGN = hex("99000c040001518001000880000203");

  private static final byte[] OWN = own();
  private static final byte[] USER =
      Arrays.concatenate(hex("b400000003"), "A\nB".getBytes(StandardCharsets.UTF_8));

  @Test
  void anExpiryCountsFromTheCreationOfTheKeyThatItIsAbout() {
    Review user = review(NAME, signed(0x13, ONE_DAY, OWN, USER));
    Review subkey = review(NAME, signed(0x18, ONE_DAY + SIGNS, OWN, FOREIGN));

    assertThat(sentence(user))
        .endsWith("has the user ID \"A<U+000A>B\" and expires at 1970-01-02T00:00:00Z");
    assertThat(sentence(subkey))
        .matches("let subkey \\w{40} sign for key \\w{40} until 1970-01-03T00:00:00Z");
    assertThat(subkey.warnings())
        .satisfiesExactly(
            weak -> assertThat(weak).contains("RSA-8, which is too weak"),
            outside -> assertThat(outside).contains("without any approval"));
    assertThat(sentence(review(NAME, signed(0x1f, "050900000000", OWN)))).endsWith("never expires");
  }

  @Test
  void aRevocationIsShownUnderAnyName() {
    for (String name : List.of(NAME, "notes.txt", "OpenPGP key certification of main")) {
      Review review = review(name, signed(0x20, "021d03", OWN));

      assertThat(sentence(review)).startsWith("revoke key ");
      assertThat(review.body()).contains("reason: retired");
      assertThat(review.warnings()).singleElement().asString().contains("can publish it");
    }
  }

  @Test
  void aSealedRevocationSaysWhoGetsItAndWhichDevicesItLeavesOut() {
    byte[] bytes = signed(0x20, "021d03", OWN);
    Seal seal = new Seal(Octets.of(MADE.agreement("device-1").spki()), List.of("device-2"));
    SigningRequest parallel =
        MADE.request(bytes, RS256, "parallel", Instant.ofEpochSecond(ANY.notBefore())).request();

    assertThat(
            Reviewer.review(MADE.ring(), parallel.withSeal(seal), Octets.of(bytes), false)
                .warnings())
        .satisfiesExactly(
            first -> assertThat(first).contains("nobody else gets it"),
            second -> assertThat(second).contains("leaves out device-2"));
  }

  @Test
  void onlyABackSignatureMayNameAnotherPrimaryKey() {
    assertThat(review(NAME, signed(0x19, "", FOREIGN, OWN)).warnings()).isEmpty();
    assertThat(review(NAME, signed(0x28, "", FOREIGN, OWN)).warnings())
        .containsExactly("it certifies a key other than the one that signs");
  }

  @Test
  void aCertificationOfAnotherKeyNamesThatKeyItsOwnerAndItsEnd() {
    String oneDay = "058300015180";
    Review review = review(NAME, signed(0x10, oneDay, FOREIGN, USER));

    assertThat(sentence(review))
        .isEqualTo(
            "certify that key %s belongs to \"A<U+000A>B\" until 2021-01-15T08:25:36Z"
                .formatted(DocumentDigests.hash("SHA-1", FOREIGN).hex().toUpperCase(Locale.ROOT)));
    assertThat(review.warnings()).anyMatch(text -> text.contains("compare the fingerprint"));
    // A trust signature also makes that key an introducer.
    assertThat(review(NAME, signed(0x10, "03050178", FOREIGN, USER)).warnings())
        .anyMatch(text -> text.contains("[5]"));
    assertThat(review(NAME, signed(0x1f, oneDay, OWN)).warnings())
        .containsExactly("the signature itself expires at 2021-01-15T08:25:36Z");
    assertThat(review(NAME, signed(0x10, oneDay + oneDay, FOREIGN, USER)).headline()).isEmpty();
  }

  @Test
  void aDateInTheFutureIsWarnedOf() {
    assertThat(review(NAME, certification("A", Integer.MAX_VALUE)).warnings())
        .singleElement()
        .asString()
        .contains("dated in the future");
  }

  @Test
  void aDesignatedRevokerIsWarnedOf() {
    assertThat(review(NAME, signed(0x1f, "170c8001" + "ab".repeat(20), OWN)).warnings())
        .singleElement()
        .asString()
        .contains("[12]");
  }

  @Test
  void subpacketsWithoutAnExplanationAreShownInHexOrCountAsCut() {
    String revoker = "170c8001" + "ab".repeat(20);

    assertThat(review(NAME, signed(0x1f, revoker, OWN)).items())
        .anyMatch(item -> item.text().contains(revoker));
    assertThat(review(NAME, signed(0x1f, revoker.repeat(20), OWN)).cut()).isTrue();
  }

  @Test
  void onlyOneSaltOfSequoiasSizeAndShortPreferencesGoUnshown() {
    assertThat(review(NAME, signed(0x1f, salt(32), OWN)).warnings()).isEmpty();
    for (String hidden : List.of(salt(33), salt(32) + salt(32), "420b" + "09".repeat(65))) {
      assertThat(review(NAME, signed(0x1f, hidden, OWN)).warnings())
          .singleElement()
          .asString()
          .contains("shown only in hex");
    }
  }

  private static String salt(int bytes) {
    Octets name = Octets.of("salt@notations.sequoia-pgp.org".getBytes(StandardCharsets.UTF_8));
    return "%02x1400000000001e%04x%s%s"
        .formatted(39 + bytes, bytes, name.hex(), "ab".repeat(bytes));
  }

  @Test
  void aFirstCertificationCountsAsShown() {
    byte[] bytes = certification("A", 0);

    assertThat(
            WholeContent.isShown(
                MADE.ring(), request(FIRST, RS256, bytes), Octets.of(bytes), review(FIRST, bytes)))
        .isTrue();
  }

  @Test
  void bytesWithoutOneClearReadingGetNoSentence() {
    for (byte[] bytes :
        List.of(
            signed(0x1f, ONE_DAY + "050900000000", OWN),
            signed(0x20, "", OWN, FOREIGN),
            signed(0x18, "", OWN),
            signed(0x1f, "ff7fffffff09", OWN),
            signed(0x1f, "061b02", OWN),
            signed(0, "", OWN),
            USER)) {
      Review review = review(NAME, bytes);

      assertThat(review.headline()).isEmpty();
      assertThat(review.warnings()).anyMatch(text -> text.contains("none can be shown"));
    }
  }

  @Test
  void anEd25519RequestShowsOnlyThePacketsThatItSignsTheHashOf() {
    byte[] stated = signed(0x13, "", OWN, USER);
    FileSubject subject =
        new FileSubject(
            NAME,
            stated.length,
            Octets.of(stated).sha256().hex(),
            "openpgp-key",
            Map.of("packets", Base64.getEncoder().encodeToString(stated)));
    Octets honest = DocumentDigests.hash("SHA-512", stated);
    for (Octets message :
        List.of(
            honest, DocumentDigests.hash("SHA-512", signed(0x20, "", OWN)), Octets.of(stated))) {
      SigningRequest request =
          request(
                  "OpenPGP key certification of main",
                  SignatureAlgorithm.ED25519,
                  message.toByteArray())
              .withSubject(subject);

      assertThat(Reviewer.review(MADE.ring(), request, message, false).headline().isPresent())
          .isEqualTo(message.equals(honest));
    }
  }

  @Test
  void aUserIdForgesNoLineOfAFirstCertification() {
    Review folded = review(FIRST, certification("A" + " ".repeat(66) + "key fingerprint: 00", 0));
    Review broken = review(FIRST, certification("A\nkey fingerprint: 00", 0));

    assertThat(folded.title()).startsWith("an OpenPGP key certification");
    assertThat(folded.body()).filteredOn(row -> row.startsWith("key fingerprint")).hasSize(1);
    assertThat(broken.body()).noneMatch(row -> row.startsWith("key fingerprint"));
  }

  @Test
  void aRevocationOfVersion3IsNamedAndWarnedOf() {
    Review review = review("notes.bin", Arrays.concatenate(OWN, hex("2060000000")));

    assertThat(review.title()).contains("OpenPGP signature over a key", "0x20");
    assertThat(review.compared().warnings()).anyMatch(text -> text.contains("may revoke"));
  }

  @Test
  void aGrantWarnsIfItsKeyCouldSignOverItself() {
    TestMandates make = new TestMandates(MADE, Instant.ofEpochSecond(ANY.notBefore()));
    for (String purpose : List.of("document", "jws")) {
      var grant = make.of("grant", make.terms(TestRing.REQUESTER, purpose, 60, 1));

      assertThat(MandateReview.of(MADE.ring(), grant, Map.of(), false).warnings())
          .filteredOn(text -> text.contains("OpenPGP primary key"))
          .hasSize(purpose.equals("document") ? 1 : 0);
    }
  }

  @Test
  void aLaterCertificationShowsThatItEndsTheExpiryUnderAnyName() {
    assertThat(review(FIRST, certification("A", 1)).body()).contains("expires: never");
  }

  @Test
  void aBatchNamesAKeyOnceForItsUserIds() {
    Batch batch =
        Batch.of(
            List.of(
                entry(certification("A", 1), true),
                entry(certification("B", 1), true),
                entry(signed(0x1f, "", FOREIGN), true)));
    var mandate =
        new TestMandates(MADE, Instant.ofEpochSecond(ANY.notBefore())).of(Batch.PURPOSE, batch);

    assertThat(
            sentence(MandateReview.of(MADE.ring(), mandate, Map.of(), false))
                .replaceAll("\\w{40}", "K"))
        .endsWith(
            "state that key K has the user ID A and never expires, that it has the user ID B"
                + " and never expires, state that key K never expires");
  }

  @Test
  void aBatchLeadsWithItsRevocationAndWarnsOfAnEntryWithoutPackets() {
    byte[] expiry = signed(0x1f, ONE_DAY, OWN);
    List<Batch.Entry> entries =
        List.of(
            entry(expiry, true),
            entry(signed(0x28, "", OWN, FOREIGN), true),
            entry(signed(0x20, "", OWN), false));

    Review review =
        MandateReview.of(
            MADE.ring(),
            new TestMandates(MADE, Instant.ofEpochSecond(ANY.notBefore()))
                .of(Batch.PURPOSE, Batch.of(entries)),
            Map.of(),
            false);

    assertThat(sentence(review)).startsWith("sign 3 items (Document, OpenPGP key): revoke subkey ");
    assertThat(review.warnings()).anyMatch(text -> text.matches("entry 3: .*none can be shown.*"));
  }

  /** Has exactly the subpackets of a first certification. */
  private static byte[] certification(String userId, int time) {
    return Arrays.concatenate(
        OWN,
        hex("b4%08x".formatted(userId.length())),
        userId.getBytes(StandardCharsets.UTF_8),
        hex(
            "0413010800250502%08x162104%s021b0304150a090804ff0000002b"
                .formatted(time, DocumentDigests.hash("SHA-1", OWN).hex())));
  }

  private static Batch.Entry entry(byte[] bytes, boolean enclosed) {
    return new Batch.Entry(
        NAME,
        ANY.purpose(),
        RS256.label(),
        bytes.length,
        Octets.of(bytes).sha256().hex(),
        enclosed ? Octets.of(bytes) : Octets.EMPTY,
        null);
  }

  private static String sentence(Review review) {
    return review.headline().orElseThrow().sentence();
  }

  private static Review review(String name, byte[] bytes) {
    return Reviewer.review(MADE.ring(), request(name, RS256, bytes), Octets.of(bytes), false);
  }

  private static SigningRequest request(String name, SignatureAlgorithm algorithm, byte[] bytes) {
    return new SigningRequest(
        ANY.v(),
        ANY.key(),
        ANY.purpose(),
        algorithm.label(),
        ANY.mode(),
        DocumentDigests.hash(algorithm.hashAlgorithm(), bytes).hex(),
        bytes.length,
        name,
        ANY.form(),
        ANY.requester(),
        ANY.notBefore(),
        ANY.notAfter(),
        ANY.nonce(),
        "",
        "",
        null);
  }

  /** Appends a trailer with a creation time and these subpackets. */
  private static byte[] signed(int type, String subpackets, byte[]... over) {
    int length = 6 + subpackets.length() / 2;
    return Arrays.concatenate(
        Arrays.concatenate(over),
        hex(
            "04%02x0108%04x050260000000%s04ff%08x"
                .formatted(type, length, subpackets, length + 6)));
  }

  /** Dated 1970-01-01, as an imported key's date is not the record's. */
  private static byte[] own() {
    RSAPublicKey key = (RSAPublicKey) MADE.ring().key(ANY.key()).orElseThrow().verificationKey();
    byte[] numbers = new RSAPublicBCPGKey(key.getModulus(), key.getPublicExponent()).getEncoded();
    return Arrays.concatenate(hex("99%04x040000000001".formatted(6 + numbers.length)), numbers);
  }

  private static byte[] hex(String text) {
    return Octets.ofHex(text).toByteArray();
  }
}
