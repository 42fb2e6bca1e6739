package io.countersign.client.internal.openpgp;

import static io.countersign.client.internal.openpgp.SampleKey.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.openpgp.CertificateEdits.Cause;
import io.countersign.client.internal.openpgp.CertificateEdits.Edit;
import io.countersign.client.internal.openpgp.OpenPgpCertificate.UserId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.sig.KeyExpirationTime;
import org.bouncycastle.bcpg.sig.PrimaryUserID;
import org.bouncycastle.bcpg.sig.SignatureExpirationTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that an edit changes only what it concerns, on keys from gpg 2.2, gpg 2.5 and sq. */
class EveryKindOfPacketIT {
  private static final Expiry NEVER = new Expiry("never");
  private static final Expiry SOON = new Expiry("2y");
  private static final Instant EARLIER = Instant.parse("2025-01-01T00:00:00Z");
  private static final long DAY = Duration.ofDays(1).toSeconds();

  /** A marker, padding, a private packet, and signatures of an unknown version and algorithm. */
  private static final List<String> STRANGE =
      List.of(
          "ca03504750",
          "d502abcd",
          "fdff0000000107",
          "c2030910ff",
          "8a0000000a04106308000000001234");

  @ParameterizedTest
  @EnumSource
  void aBackupAndASecretExportGiveWhatTheirProgramPublishes(SampleKey sample) throws IOException {
    byte[] published = sample.file("pub");
    assertThat(sample.published().encoded()).isEqualTo(published);
    assertThat(OpenPgpCertificate.readOne(sample.file("backup")).encoded()).isEqualTo(published);
    assertThat(
            KeyPacket.split(new SecretExport(sample.file("key")).certificates().get(0).encoded()))
        .isEqualTo(KeyPacket.split(published));
  }

  @ParameterizedTest
  @EnumSource
  void anEditAddsItsSignaturesAndKeepsEveryOtherByte(SampleKey sample) throws Exception {
    Random random = new Random(sample.name().hashCode());
    for (List<Edit> edits : everyEdit(sample)) {
      byte[] file = withStrangePackets(sample.file("pub"), random);
      OpenPgpCertificate given = OpenPgpCertificate.readOne(file);
      // A command merges the ring's copy into its input first.
      OpenPgpCertificate changed = sample.apply(given.merge(ringsCopy(given)), edits);

      List<KeyPacket> parts = edits.stream().map(Edit::part).toList();
      List<Octets> expected = new ArrayList<>();
      KeyPacket part = KeyPacket.split(file).getFirst();
      for (KeyPacket packet : KeyPacket.split(file)) {
        part = packet.canBeSigned() ? packet : part;
        boolean superseded =
            parts.contains(part)
                && SelfSignatures.usesSha1(packet)
                && !edits.getFirst().what().startsWith("revoke");
        if (!superseded) {
          expected.add(Octets.of(packet.asRead()));
        }
      }
      long newParts = parts.stream().filter(one -> !KeyPacket.split(file).contains(one)).count();
      assertThat(packets(changed.encoded()))
          .as(edits.getFirst().what())
          .containsSubsequence(expected)
          .hasSize(expected.size() + edits.size() + (int) newParts);
      for (Edit edit : edits) {
        assertThat(changed.signaturesOver(edit.part()).getLast().getCreationTime()).isEqualTo(NOW);
      }
    }
  }

  private static List<List<Edit>> everyEdit(SampleKey sample) throws IOException {
    OpenPgpCertificate key = sample.published();
    CertificateEdits edits = sample.edits(key);
    List<List<Edit>> all = new ArrayList<>();
    for (OpenPgpCertificate.Key one : key.keys()) {
      if (one.revocation().isEmpty()) {
        all.add(edits.expire(one, NEVER));
        all.add(edits.expire(one, SOON));
      }
      all.add(edits.revoke(one, Cause.COMPROMISED));
    }
    for (UserId one : key.userIds()) {
      all.add(edits.revokeUserId(one.text()));
    }
    all.add(edits.addUserId("New <new@example.org>"));
    all.add(
        edits.bind(
            outside(key, sample == SampleKey.SQ ? SampleKey.GPG22 : SampleKey.SQ),
            SOON,
            new byte[0]));
    all.removeIf(one -> !one.getFirst().canBeShown());
    return all;
  }

  /** Returns a sample's first encryption subkey as one to bind. */
  private static OutsideSubkey outside(OpenPgpCertificate binder, SampleKey from)
      throws IOException {
    OpenPgpCertificate.Key subkey =
        from.published().keys().stream()
            .filter(one -> one.algorithm().startsWith("ECDH"))
            .findFirst()
            .orElseThrow();
    return OutsideSubkey.read(from.file("pub"), subkey.fingerprint(), binder.primary().packet());
  }

  /** Inserts each strange packet at a random place, and appends a subkey of an unknown version. */
  private static byte[] withStrangePackets(byte[] file, Random random) {
    List<Octets> all = new ArrayList<>(packets(file));
    for (String strange : STRANGE) {
      // They go before a part, so that they separate no signature from what it covers.
      int at = 1 + random.nextInt(all.size());
      while (at < all.size() && Armor.firstTag(all.get(at).toByteArray()) == PacketTags.SIGNATURE) {
        at++;
      }
      all.add(at, Octets.ofHex(strange));
    }
    all.add(Octets.ofHex("ce03090000"));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    all.forEach(one -> out.writeBytes(one.toByteArray()));
    return out.toByteArray();
  }

  private static List<Octets> packets(byte[] file) {
    return KeyPacket.split(file).stream().map(one -> Octets.of(one.asRead())).toList();
  }

  private static OpenPgpCertificate ringsCopy(OpenPgpCertificate certificate) {
    return OpenPgpCertificate.readOne(CanonicalCertificate.of(certificate).toByteArray());
  }

  @ParameterizedTest
  @EnumSource
  void certifyingAddsOneSignatureToEachCurrentUserId(SampleKey sample) throws Exception {
    SampleKey signer = sample == SampleKey.GPG22 ? SampleKey.SQ : SampleKey.GPG22;
    var theirs = new ThirdPartyCertification(sample.file("backup"), List.of());
    List<Edit> edits = theirs.edits(signer.edits(signer.published()), SOON);

    List<Octets> before = packets(sample.file("pub"));
    assertThat(packets(theirs.attach(edits, signer.sign(edits)).toByteArray()))
        .containsSubsequence(before)
        .hasSize(before.size() + sample.published().userIds().size());
  }

  @Test
  void theRingsCopyKeepsPhotosAndSubkeysOfVersion5WithTheirBackSignatures() throws IOException {
    OpenPgpCertificate copy = ringsCopy(SampleKey.GPG25.published());

    assertThat(copy.photos(NOW)).hasSize(1);
    assertThat(copy.keys())
        .extracting(key -> key.algorithm() + " " + key.fingerprint().length() + " " + key.signs())
        .containsExactly(
            "Ed25519 40 true",
            "ECDH Curve448 64 false",
            "Kyber-768 with Curve25519 64 false",
            "Ed448 64 true",
            "Ed25519 40 true");
    assertThat(OpenPgpCertificate.readOne(new RpmKeyFile(copy).encoded().toByteArray()).keys())
        .hasSize(2);
  }

  @Test
  void noChangedByteOfAnEd448BackSignatureCounts() throws IOException {
    OpenPgpCertificate key = SampleKey.GPG25.published();
    OpenPgpCertificate.Key subkey = key.keys().get(3);
    byte[] back =
        SelfSignatures.backSignature(
                subkey.binding().orElseThrow(), key.primary().packet(), subkey.packet())
            .orElseThrow()
            .body()
            .toByteArray();
    for (int at = 0; at < back.length; at++) {
      byte[] changed = back.clone();
      changed[at] ^= 0x10;
      assertThat(
              Ed448BackSignature.agrees(
                  Octets.of(changed), key.primary().packet(), subkey.packet()))
          .isFalse();
    }
  }

  @Test
  void aSigningSubkeyAfterKyberHasItsSecret() throws IOException {
    SecretExport export = new SecretExport(SampleKey.GPG25.file("key"));
    assertThat(export.secretsOf(export.certificates().get(0).keys().getLast())).hasSize(1);
  }

  @Test
  void aWrongLengthInASecretSubkeyPublishesNoSecret() throws IOException {
    byte[] file = SampleKey.GPG25.file("key");
    OpenPgpCertificate.Key cv448 = SampleKey.GPG25.published().keys().get(1);
    int start = Octets.of(file).hex().indexOf(KeyPacket.of(cv448.packet()).body().hex()) / 2;
    file[start + 9] = (byte) (file[start + 9] + 40); // The length of the public numbers.

    assertThat(KeyPacket.split(new SecretExport(file).certificates().get(0).encoded()))
        .filteredOn(one -> one.tag() == PacketTags.PUBLIC_SUBKEY)
        .hasSize(3);
  }

  @Test
  void approversReadAPhotoAndASubkeyOfVersion5() throws IOException {
    OpenPgpCertificate key = SampleKey.GPG25.published();
    CertificateEdits edits = SampleKey.GPG25.edits(key);
    KeyStatement photo = said(edits.expire(key.primary(), NEVER).getLast());
    KeyStatement binding = said(edits.expire(key.keys().get(1), NEVER).getFirst());

    assertThat(edits.unmanageableSubkeys()).containsExactly(key.keys().get(2));
    assertThat(photo.isPhoto()).isTrue();
    assertThat(photo.unusual()).isEmpty();
    assertThat(binding.target().fingerprint()).isEqualTo(key.keys().get(1).fingerprint());
    assertThat(binding.target().algorithm()).isEqualTo("ECDH Curve448");
  }

  private static KeyStatement said(Edit edit) {
    return KeyStatement.of(edit.signature().hashed()).orElseThrow();
  }

  @Test
  void aPhotoThatApproversCannotBeShownIsOutrankedByADateOnly() throws Exception {
    SampleKey sample = SampleKey.GPG25;
    KeyPacket photo = new KeyPacket(PacketTags.USER_ATTRIBUTE, Octets.of(new byte[5000]));
    OpenPgpCertificate key = sample.with(photo, NOW, new KeyExpirationTime(false, 9000 * DAY));

    assertThat(sample.apply(key, sample.edits(key).expire(key.primary(), SOON)).primary().expires())
        .isEqualTo(SOON.after(NOW));
    assertThatThrownBy(() -> sample.edits(key).expire(key.primary(), NEVER))
        .hasMessageContaining("distant date");
  }

  @Test
  void anExpiredUserIdIsNeitherRevivedNorCertifiedUnlessItIsAddedAgain() throws Exception {
    SampleKey sample = SampleKey.GPG22;
    OpenPgpCertificate key =
        sample.with(
            userId("Lapsed"),
            EARLIER,
            new SignatureExpirationTime(true, DAY),
            new KeyExpirationTime(false, 9000 * DAY),
            new PrimaryUserID(false, true));
    OpenPgpCertificate extended = sample.apply(key, sample.edits(key).expire(key.primary(), NEVER));

    assertThat(extended.userIds(NOW)).extracting(UserId::text).hasSize(3).doesNotContain("Lapsed");
    assertThat(extended.primary().expires()).isEmpty();
    assertThat(extended.userIds().getFirst().text()).startsWith("Example Releases");
    assertThat(new ThirdPartyCertification(key.encoded(), List.of(), NOW).userIds()).hasSize(3);
    assertThatThrownBy(() -> new ThirdPartyCertification(key.encoded(), List.of("Lapsed"), NOW))
        .hasMessageContaining("has expired");
    assertThat(sample.apply(key, sample.edits(key).addUserId("Lapsed")).userIds(NOW)).hasSize(4);
  }

  @Test
  void aUserIdThatWillExpireKeepsItsDate() throws Exception {
    SampleKey sample = SampleKey.SQ;
    KeyPacket part = userId("Temporary");
    OpenPgpCertificate key =
        sample.with(part, EARLIER, new SignatureExpirationTime(true, 900 * DAY));
    List<Edit> edits = sample.edits(key).expire(key.primary(), NEVER);
    Edit own = edits.stream().filter(one -> one.part().equals(part)).findFirst().orElseThrow();

    for (Edit dated : List.of(own, own.at(NOW.minusMillis(9500)))) {
      assertThat(said(dated).ends()).contains(EARLIER.plusSeconds(900 * DAY));
    }
  }

  private static KeyPacket userId(String text) {
    return new KeyPacket(PacketTags.USER_ID, Octets.of(text.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void aUserIdIsNamedWithGpgsEscapes() throws Exception {
    SampleKey sample = SampleKey.GPG22;
    String shown = "J\\xf6rg <jb@example.org>";
    OpenPgpCertificate key = sample.published();
    OpenPgpCertificate without = sample.apply(key, sample.edits(key).revokeUserId(shown));

    assertThat(key.userId(shown).text()).isEqualTo(shown);
    assertThat(sample.edits(without).addUserId(shown).getFirst().userId())
        .contains(key.userId(shown).raw());
    assertThat(UserIdText.readings("ä\\x3a\\n\\\\\\q").getLast().hex()).isEqualTo("c3a43a0a5c5c71");
  }

  @Test
  void bindingAKeyThatEncryptsStatesCiphersOnce() throws IOException {
    SignatureAlgorithm rsa = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
    KeyCertification first = new KeyCertification(LocalSigner.MAIN.key(), rsa, "First");
    OpenPgpCertificate key =
        OpenPgpCertificate.readOne(first.attach(LocalSigner.MAIN.sign(first.toBeSigned())));
    CertificateEdits edits = new CertificateEdits(key, rsa, NOW);
    edits = new CertificateEdits(edits.preview(edits.expire(key.primary(), SOON)), rsa, NOW);
    OpenPgpCertificate bound =
        edits.preview(edits.bind(outside(key, SampleKey.SQ), NEVER, new byte[0]));

    var stated = bound.userIds().getFirst().certification().getHashedSubPackets();
    assertThat(stated.getPreferredSymmetricAlgorithms()).containsExactly(9, 8, 7);
    assertThat(stated.getFeatures().supportsModificationDetection()).isTrue();
    assertThat(bound.primary().expires()).isEqualTo(SOON.after(NOW));
    assertThat(
            new CertificateEdits(bound, rsa, NOW)
                .bind(outside(key, SampleKey.GPG25), NEVER, new byte[0]))
        .hasSize(1);
  }

  @Test
  void aKeyBelow2048BitsIsNotBound() throws Exception {
    var generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2047);
    OpenPgpKey weak = new OpenPgpKey(generator.generateKeyPair().getPublic(), EARLIER);

    assertThatThrownBy(() ->
            OutsideSubkey.read(
                weak.packet().getEncoded(),
                weak.fingerprint(),
                SampleKey.SQ.published().primary().packet()))
        .hasMessageContaining("RSA-2047, which is too weak");
  }
}
