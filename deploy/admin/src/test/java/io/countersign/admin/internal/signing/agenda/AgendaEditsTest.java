package io.countersign.admin.internal.signing.agenda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.signing.openpgp.SubkeySource;
import io.countersign.client.internal.openpgp.CertificateEdits;
import io.countersign.client.internal.openpgp.CertificateEdits.Cause;
import io.countersign.client.internal.openpgp.Expiry;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OutsideBackSignature;
import io.countersign.client.internal.openpgp.OutsideSubkey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.documents.AgendaReview;
import io.countersign.sheets.internal.documents.KeySignatureReview.Signer;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.PublicKeyAlgorithmTags;
import org.bouncycastle.bcpg.sig.KeyFlags;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.bouncycastle.openpgp.PGPKeyRingGenerator;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.PGPSignatureSubpacketGenerator;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentSignerBuilder;
import org.bouncycastle.openpgp.operator.bc.BcPGPKeyPair;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the signatures that an agenda makes for an Ed25519 key that expired a day before. */
class AgendaEditsTest {
  private static final Instant CREATED = Instant.parse("2020-01-01T00:00:00Z");
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final String EXTEND = "extend = [ { expires = 2030-01-01 } ]\n";
  private static final Optional<Instant> EXTENDED =
      Optional.of(Instant.parse("2030-01-01T00:00:00Z"));
  private static final int MASTER = 0;

  @TempDir Path dir;
  private OpenPgpCertificate master;

  @BeforeEach
  void publish() throws Exception {
    publish(
        OpenPgpCertificate.readOne(key(MASTER, "Old", Optional.of(NOW.minus(Duration.ofDays(1))))));
  }

  private void publish(OpenPgpCertificate key) throws IOException {
    master = key;
    Files.write(dir.resolve("master.asc"), key.encoded());
  }

  private static Ed25519PrivateKeyParameters secret(int seed) {
    return new Ed25519PrivateKeyParameters(ByteBuffer.allocate(32).putInt(seed).array());
  }

  private static byte[] sign(int seed, Octets message) {
    var signer = new Ed25519Signer();
    signer.init(true, secret(seed));
    signer.update(message.toByteArray(), 0, message.length());
    return signer.generateSignature();
  }

  private static byte[] key(int seed, String userId, Optional<Instant> end) throws Exception {
    int algorithm = PublicKeyAlgorithmTags.EDDSA_LEGACY;
    var pair = new AsymmetricCipherKeyPair(secret(seed).generatePublicKey(), secret(seed));
    var fields = new PGPSignatureSubpacketGenerator();
    fields.setSignatureCreationTime(false, Date.from(CREATED));
    fields.setKeyFlags(false, KeyFlags.CERTIFY_OTHER | KeyFlags.SIGN_DATA);
    end.ifPresent(
        time -> fields.setKeyExpirationTime(false, Duration.between(CREATED, time).toSeconds()));
    return new PGPKeyRingGenerator(
            PGPSignature.POSITIVE_CERTIFICATION,
            new BcPGPKeyPair(4, algorithm, pair, Date.from(CREATED)),
            userId,
            null,
            fields.generate(),
            null,
            new BcPGPContentSignerBuilder(algorithm, HashAlgorithmTags.SHA256),
            null)
        .generatePublicKeyRing()
        .getEncoded();
  }

  /** Appends a key to a file, and returns its fingerprint. */
  private String export(String file, int seed, String userId, Optional<Instant> end)
      throws Exception {
    byte[] key = key(seed, userId, end);
    Files.write(dir.resolve(file), key, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    return OpenPgpCertificate.readOne(key).primary().fingerprint();
  }

  private String developer(int seed, String userId) throws Exception {
    return export("keys.gpg", seed, userId, Optional.empty());
  }

  private String offer(int seed) throws Exception {
    byte[] key = key(seed, "Daily", Optional.empty());
    String fingerprint = OpenPgpCertificate.readOne(key).primary().fingerprint();
    PGPPublicKey primary = master.primary().packet();
    var back =
        new OutsideBackSignature(primary, OutsideSubkey.read(key, fingerprint, primary).packet());
    byte[] value = sign(seed, back.digest());
    byte[] packet =
        back.finish(List.of(new BigInteger(1, value, 0, 32), new BigInteger(1, value, 32, 32)));
    Files.write(dir.resolve("offer.asc"), OutsideSubkey.offer(key, packet).toByteArray());
    return fingerprint;
  }

  private static String bind(String subkey, String file) {
    return "bind = [ { subkey = %s, from = %s, expires = 2027-01-01 } ]\n".formatted(subkey, file);
  }

  private static String certify(String... keys) {
    return "certify = [ { from = keys.gpg, expires = 2028-01-01, keys = [\n%s ] } ]\n"
        .formatted(String.join("\n", keys));
  }

  private Agenda agenda(String items) throws IOException {
    return Agenda.read(
        Files.writeString(dir.resolve("agenda.conf"), "published = master.asc\n" + items));
  }

  /** Signs an agenda as the ring would, and publishes the result. */
  private AgendaEdits meet(String items) throws Exception {
    AgendaEdits edits =
        AgendaEdits.of(
            agenda(items),
            new CertificateEdits(master, SignatureAlgorithm.ED25519, NOW),
            SubkeySource::backSignature);
    List<Octets> values =
        edits.toBeSigned().stream()
            .map(one -> Octets.of(sign(MASTER, one.content().orElseThrow())))
            .toList();
    publish(OpenPgpCertificate.readOne(edits.apply(values).orElseThrow().encoded()));
    return edits;
  }

  private String check(String items) throws Exception {
    return String.join(
        "\n", AgendaCheck.sheet(agenda(items), Optional.empty(), key -> Optional.empty(), NOW));
  }

  @Test
  void anExtensionCoversTheAddedUserIdAndDoesNotReviveTheRevokedOne() throws Exception {
    AgendaEdits edits = meet(EXTEND + "revoke = [ { user-id = Old } ]\nadd-user-id = New");

    assertThat(master.userIds()).extracting(OpenPgpCertificate.UserId::text).containsExactly("New");
    assertThat(master.primary().expires()).isEqualTo(EXTENDED);
    assertThat(edits.all()).as("no superseded signature is asked for").hasSize(2);
  }

  @Test
  void thePrimaryUserIdStaysWhenOthersAreAdded() throws Exception {
    meet("add-user-id = [ A, B ]\n" + EXTEND);

    assertThat(master.userIds())
        .extracting(OpenPgpCertificate.UserId::text)
        .startsWith("Old")
        .contains("A", "B");
    assertThat(master.primary().expires()).isEqualTo(EXTENDED);
  }

  @Test
  void theLastUserIdCannotGoInSeveralSteps() throws Exception {
    meet("add-user-id = New");

    assertThatThrownBy(() -> check("revoke = [ { user-id = Old }\n{ user-id = New } ]"))
        .hasMessageContainingAll("line 3", "only user ID");
  }

  @Test
  void aSubkeyIsBoundThenExtendedThenRevoked() throws Exception {
    String subkey = offer(1);
    meet(bind(subkey, "offer.asc") + EXTEND);
    assertThat(master.find(subkey).orElseThrow().signs()).isTrue();

    String extend = "extend = [ { subkey = %s, expires = 2030-01-01 } ]".formatted(subkey);
    assertThat(check(extend))
        .contains("Let these subkeys sign until 2030-01-01 (now until 2027-01-01)");
    assertThat(check(extend)).doesNotContain("sooner");
    assertThat(check(extend.replace("2030-01-01", "2026-06-01"))).contains("WARNING", "sooner");
    meet(extend);
    assertThat(master.find(subkey).orElseThrow().expires()).isEqualTo(EXTENDED);

    meet(EXTEND + "revoke = [ { subkey = %s, reason = retired } ]".formatted(subkey));
    assertThat(master.find(subkey).orElseThrow().revocation()).isPresent();
  }

  @Test
  void anExpiredKeyCertifiesOnlyIfTheAgendaExtendsIt() throws Exception {
    String certify = certify(developer(1, "Dev"));

    assertThatThrownBy(() -> check(certify)).hasMessageContaining("extend it first");
    assertThat(meet(certify + EXTEND).certified()).hasSize(1);
  }

  @Test
  void theSheetPutsTheGravestFirstAndShowsEveryKeyAndName() throws Exception {
    String[] keys = new String[30];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = developer(10 + i, "Developer " + i);
    }
    String subkey = offer(1);

    assertThat(
            check(
                certify(keys)
                    + EXTEND
                    + bind(subkey, "offer.asc")
                    + "add-user-id = New\nrevoke = [ { user-id = Old } ]"))
        .startsWith("OpenPGP key: revoke 1 user ID, bind 1 subkey, add 1 user ID, certify 30")
        .containsSubsequence(
            master.primary().fingerprint(),
            "REVOKE these user IDs",
            "\"Old\"",
            "NEW subkeys sign until 2027-01-01",
            subkey + " Ed25519, created 2020-01-01",
            "until 2030-01-01 (now until 2025-12-31)",
            "NEW user IDs",
            "\"New\"",
            "until 2028-01-01",
            keys[0],
            "\"Developer 0\"",
            keys[29],
            "\"Developer 29\"")
        .contains(keys)
        .doesNotContain("WARNING");
  }

  @Test
  void theCheckShowsTheDatesOfTheMeetingsDay() throws Exception {
    assertThat(check("date = 2026-03-01, extend = [ { expires = 2y } ], add-user-id = New"))
        .contains("dated 2026-03-01", "until 2028-03-01")
        .doesNotContain("2026-03-02");
  }

  @Test
  void aUserIdCannotImitateTheSheet() throws Exception {
    String fake = "F".repeat(40);
    String sheet =
        check(
            EXTEND
                + certify(developer(1, "Dev\"\n  " + fake + " Ed25519\n" + " ".repeat(70) + fake)));

    assertThat(sheet).contains("WARNING").doesNotContain("|   " + fake);
  }

  @Test
  void oneCheckNamesEveryMistakeWithItsLine() throws Exception {
    String lapsing =
        export("keys.gpg", 2, "Dev", Optional.of(Instant.parse("2026-03-01T10:00:00Z")));
    String exported = export("plain.gpg", 3, "Not offered", Optional.empty());
    String wrong = "A".repeat(40);
    assertThat(check(EXTEND + certify(lapsing))).contains(lapsing, "add date =");

    assertThatThrownBy(() ->
            check(
                """
                date = 2026-03-01
                extend = [ { expires = 2y }, { subkey = %s, expires = 1y } ]
                bind = [ { subkey = %s, from = forgotten.asc, expires = 1y }
                  { subkey = %s, from = plain.gpg, expires = 1y } ]
                revoke = [ { user-id = Olde } ]
                """
                        .formatted("B".repeat(40), "C".repeat(40), exported)
                    + certify(lapsing, wrong)))
        .message()
        .hasLineCount(6)
        .containsPattern("line 3: the key has no subkey B{40}")
        .containsPattern("line 4: .*forgotten.asc")
        .containsPattern("line 5: .*no back-signature")
        .containsPattern("line 6: .*no such user ID")
        .containsPattern("line 8: key " + lapsing + " expired at 2026-03-01")
        .containsPattern("line 9: .* has no primary key " + wrong);
  }

  @Test
  void theWholeKeyIsNotRevokedAsASubkey() {
    assertThatThrownBy(
            () -> check("revoke = [ { subkey = %s } ]".formatted(master.primary().fingerprint())))
        .hasMessageContaining("countersign key openpgp revoke");
  }

  private CertificateEdits edits() {
    return new CertificateEdits(master, SignatureAlgorithm.ED25519, NOW);
  }

  private static Octets hashed(List<CertificateEdits.Edit> edits) {
    return Octets.of(edits.getFirst().signature().hashed());
  }

  /** Reviews signatures that no agenda file can ask for, but another client could. */
  private Review review(Octets... packets) {
    var keys = Map.of("main", master.primary().material().orElseThrow());
    return AgendaReview.of(
        new Signer("main", keys, NOW, Optional.empty()), List.of(packets), Optional.of(master));
  }

  private String sentence(Octets... packets) {
    return String.join(" ", review(packets).headline().orElseThrow().rows());
  }

  @Test
  void approversRefuseAnAgendaThatRevokesTheWholeKey() throws Exception {
    Octets revocation = hashed(edits().revoke(master.primary(), Cause.RETIRED));

    assertThatThrownBy(() -> review(revocation))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining("revokes the whole key");
  }

  @Test
  void bindingARevokedSubkeyAgainIsNoRenewal() throws Exception {
    String subkey = offer(1);
    meet(bind(subkey, "offer.asc") + EXTEND);
    OpenPgpCertificate.Key key = master.find(subkey).orElseThrow();
    Octets binding = hashed(edits().expire(key, new Expiry("3y")));
    assertThat(sentence(binding)).contains("renew 1 subkey");
    assertThat(sentence(binding, hashed(edits().revoke(key, Cause.RETIRED)))).contains("unusual");

    meet("revoke = [ { subkey = %s, reason = retired } ]".formatted(subkey));

    assertThat(sentence(binding)).contains("1 unusual signature");
    assertThat(review(binding).warnings()).anyMatch(text -> text.contains("revoked key " + subkey));
  }

  @Test
  void anUnknownPhotoIsNew() throws Exception {
    String renewal = hashed(edits().expire(master.primary(), new Expiry("3y"))).hex();
    // Turns the user ID "Old" into two photos of the same size.
    Octets one = Octets.ofHex(renewal.replace("b4000000034f6c64", "d1000000034f6c64"));
    Octets other = Octets.ofHex(renewal.replace("b4000000034f6c64", "d100000003000000"));

    assertThat(sentence(one, other)).contains("add 2 user IDs").doesNotContain("renew");
  }

  @Test
  void theCheckFindsAnAgendaThatIsTooLargeForABatch() throws Exception {
    String[] keys = new String[900];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = developer(1 + i, "x".repeat(600));
    }

    assertThatThrownBy(() -> check(EXTEND + certify(keys)))
        .hasMessageContainingAll("second agenda", "of these 901 fit");
  }
}
