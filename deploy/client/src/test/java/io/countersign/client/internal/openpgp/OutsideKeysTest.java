package io.countersign.client.internal.openpgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.openpgp.CertificateEdits.Edit;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.PublicKeyAlgorithmTags;
import org.bouncycastle.bcpg.sig.KeyFlags;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPKeyRingGenerator;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.PGPSignatureSubpacketGenerator;
import org.bouncycastle.openpgp.bc.BcPGPPublicKeyRing;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentSignerBuilder;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentVerifierBuilderProvider;
import org.bouncycastle.openpgp.operator.bc.BcPGPKeyPair;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A ring's primary key binds and certifies an Ed25519 key that is older than itself. */
class OutsideKeysTest {
  private static final SignatureAlgorithm RSA = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final Instant CREATED = Instant.parse("2020-01-01T00:00:00Z");
  private static final Expiry NEVER = new Expiry("never");
  private static final Ed25519PrivateKeyParameters SECRET =
      new Ed25519PrivateKeyParameters(new byte[32]);
  private static final int SIGNS = KeyFlags.CERTIFY_OTHER | KeyFlags.SIGN_DATA;

  private OpenPgpCertificate own;

  @BeforeEach
  void certifyOwnKey() throws IOException {
    KeyCertification first = new KeyCertification(LocalSigner.MAIN.key(), RSA, "Master");
    own = OpenPgpCertificate.readOne(first.attach(LocalSigner.MAIN.sign(first.toBeSigned())));
  }

  private static byte[] exported(String userId, int flags, long lifetime)
      throws PGPException, IOException {
    var pair =
        new BcPGPKeyPair(
            4,
            PublicKeyAlgorithmTags.EDDSA_LEGACY,
            new AsymmetricCipherKeyPair(SECRET.generatePublicKey(), SECRET),
            Date.from(CREATED));
    var fields = new PGPSignatureSubpacketGenerator();
    fields.setSignatureCreationTime(false, Date.from(CREATED));
    fields.setKeyFlags(false, flags);
    fields.setKeyExpirationTime(false, lifetime);
    var signer =
        new BcPGPContentSignerBuilder(
            PublicKeyAlgorithmTags.EDDSA_LEGACY, HashAlgorithmTags.SHA256);
    return new PGPKeyRingGenerator(
            PGPSignature.POSITIVE_CERTIFICATION,
            pair,
            userId,
            null,
            fields.generate(),
            null,
            signer,
            null)
        .generatePublicKeyRing()
        .getEncoded();
  }

  private static List<BigInteger> valueOf(OutsideBackSignature back) throws IOException {
    var signer = new Ed25519Signer();
    signer.init(true, SECRET);
    signer.update(back.digest().toByteArray(), 0, back.digest().length());
    byte[] value = signer.generateSignature();
    return List.of(new BigInteger(1, value, 0, 32), new BigInteger(1, value, 32, 32));
  }

  private static List<Octets> signed(List<Edit> edits) {
    return edits.stream().map(one -> LocalSigner.MAIN.sign(one.toBeSigned())).toList();
  }

  private CertificateEdits edits() {
    return new CertificateEdits(own, RSA, NOW);
  }

  private void apply(List<Edit> all) throws IOException {
    own = edits().apply(all, signed(all));
  }

  private OutsideSubkey read(byte[] file) throws IOException {
    String fingerprint = OpenPgpCertificate.readOne(file).primary().fingerprint();
    return OutsideSubkey.read(file, fingerprint, own.primary().packet());
  }

  private byte[] offer(PGPPublicKey primary) throws Exception {
    byte[] file = exported("Dev", SIGNS, 0);
    var back = new OutsideBackSignature(primary, read(file).packet());
    return OutsideSubkey.offer(file, back.finish(valueOf(back))).toByteArray();
  }

  @Test
  void anOfferedKeySignsAsASubkeyAndNeverCertifies() throws Exception {
    OutsideSubkey subkey = read(offer(own.primary().packet()));
    apply(edits().bind(subkey, new Expiry("1y"), subkey.offeredBackSignature()));
    apply(edits().expire(own.keys().get(1), new Expiry("2y")));

    OpenPgpCertificate.Key bound =
        OpenPgpCertificate.readOne(CanonicalCertificate.of(own).toByteArray())
            .find(subkey.fingerprint())
            .orElseThrow();
    assertThat(bound.signs()).isTrue();
    assertThat(bound.expires()).contains(Instant.parse("2028-01-01T00:00:00Z"));
    assertThat(bound.binding().orElseThrow().getHashedSubPackets().getKeyFlags())
        .isEqualTo(KeyFlags.SIGN_DATA);
    assertThatThrownBy(() -> edits().requireBindable(subkey, NEVER))
        .hasMessageContaining("already");
  }

  @Test
  void aSigningKeyNeedsItsBackSignatureForThisPrimaryKey() throws Exception {
    PGPPublicKey other =
        OutsideSubkey.asSubkey(
            OpenPgpKey.of(new LocalSigner(2).key()).packet().getEncodedContents());
    for (byte[] file : List.of(exported("Dev", SIGNS, 0), offer(other))) {
      assertThatThrownBy(read(file)::offeredBackSignature)
          .hasMessageContaining("key openpgp offer");
    }
    var back = new OutsideBackSignature(own.primary().packet(), read(offer(other)).packet());
    assertThatThrownBy(() -> back.finish(List.of(BigInteger.TEN, BigInteger.TEN)))
        .hasMessageContaining("does not verify");
  }

  @Test
  void aKeyThatDoesNotSignKeepsItsUsesAndNeedsNoBackSignature() throws Exception {
    apply(edits().bind(read(exported("Dev", KeyFlags.AUTHENTICATION, 0)), NEVER, new byte[0]));

    assertThat(own.keys().get(1).binding().orElseThrow().getHashedSubPackets().getKeyFlags())
        .isEqualTo(KeyFlags.AUTHENTICATION);
    assertThatThrownBy(() -> read(exported("Dev", KeyFlags.CERTIFY_OTHER, 0)))
        .hasMessageContaining("may not sign");
    assertThatThrownBy(
            () -> OutsideSubkey.read(own.encoded(), "A".repeat(40), own.primary().packet()))
        .hasMessageContaining("has no key");
  }

  @Test
  void aFingerprintIsReadAsGpgPrintsIt() {
    assertThat(OutsideSubkey.fingerprintIn("0x" + "ab12 ".repeat(10) + "!"))
        .contains("AB12".repeat(10));
    assertThat(OutsideSubkey.fingerprintIn("AB12".repeat(4))).isEmpty();
  }

  @Test
  void onlyTheChosenUserIdIsCertifiedAndEarlierCertificationsStay() throws Exception {
    byte[] file = Arrays.concatenate(exported("Home", SIGNS, 0), exported("Work", SIGNS, 0));
    assertThat(new ThirdPartyCertification(file, List.of()).edits(edits(), NEVER)).hasSize(2);
    for (String expiry : List.of("1d", "never")) {
      var theirs = new ThirdPartyCertification(file, List.of("Work"));
      List<Edit> all = theirs.edits(edits(), new Expiry(expiry));
      file = theirs.attach(all, signed(all)).toByteArray();
    }

    PGPPublicKey key = new BcPGPPublicKeyRing(Armor.packets(file, Armor.PUBLIC_KEY)).getPublicKey();
    assertThat(key.getSignaturesForID("Home")).toIterable().hasSize(1);
    assertThat(key.getSignaturesForID("Work"))
        .toIterable()
        .filteredOn(one -> one.getKeyID() != key.getKeyID())
        .allSatisfy(one -> {
          one.init(new BcPGPContentVerifierBuilderProvider(), own.primary().packet());
          assertThat(one.verifyCertification("Work", key)).isTrue();
        })
        .extracting(Signatures::end)
        .containsExactly(NOW.plusSeconds(86_400), Instant.MAX);
  }

  @Test
  void anUnknownUserIdAnExpiredKeyAndTheOwnKeyAreNotCertified() throws Exception {
    byte[] expired = exported("Dev", SIGNS, 1);
    assertThatThrownBy(() -> new ThirdPartyCertification(expired, List.of("dev")))
        .hasMessageContaining("no such user ID");
    assertThatThrownBy(() -> new ThirdPartyCertification(expired, List.of()).edits(edits(), NEVER))
        .hasMessageContaining("expired");
    assertThatThrownBy(
            () -> new ThirdPartyCertification(own.encoded(), List.of()).edits(edits(), NEVER))
        .hasMessageContaining("same key");
    assertThatThrownBy(() ->
            new ThirdPartyCertification(Arrays.concatenate(expired, own.encoded()), List.of()))
        .hasMessageContaining("several keys");
  }
}
