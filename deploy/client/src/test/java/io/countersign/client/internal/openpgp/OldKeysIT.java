package io.countersign.client.internal.openpgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.internal.LocalSigner;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.PublicKeyAlgorithmTags;
import org.bouncycastle.bcpg.sig.KeyFlags;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPKeyPair;
import org.bouncycastle.openpgp.PGPKeyRingGenerator;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.PGPSignatureSubpacketGenerator;
import org.bouncycastle.openpgp.operator.bc.BcKeyFingerprintCalculator;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentSignerBuilder;
import org.bouncycastle.openpgp.operator.jcajce.JcaPGPKeyConverter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A key and its subkey, with SHA-1 in all three self-signatures, as gpg once made them. */
class OldKeysIT {
  private static final SignatureAlgorithm RSA = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final LocalSigner SUBKEY = new LocalSigner(2);
  private static final Expiry NEVER = new Expiry("never");

  private OpenPgpCertificate old;
  private OpenPgpCertificate key;
  private byte[] back;

  private static PGPKeyPair pair(LocalSigner signer) throws PGPException {
    PGPPublicKey packet =
        new PGPPublicKey(OpenPgpKey.of(signer.key()).packet(), new BcKeyFingerprintCalculator());
    return new PGPKeyPair(
        packet, new JcaPGPKeyConverter().getPGPPrivateKey(packet, signer.privateKey()));
  }

  @BeforeEach
  void certifyWithSha1() throws Exception {
    var sha1 =
        new BcPGPContentSignerBuilder(PublicKeyAlgorithmTags.RSA_GENERAL, HashAlgorithmTags.SHA1);
    var fields = new PGPSignatureSubpacketGenerator();
    fields.setKeyFlags(false, KeyFlags.SIGN_DATA);
    var generator =
        new PGPKeyRingGenerator(
            PGPSignature.POSITIVE_CERTIFICATION,
            pair(LocalSigner.MAIN),
            "Old",
            null,
            null,
            null,
            sha1,
            null);
    generator.addSubKey(pair(SUBKEY), fields.generate(), null, sha1);
    old = OpenPgpCertificate.readOne(generator.generatePublicKeyRing().getEncoded());
    key = old;
    KeySignature consent =
        KeySignature.back(old.primary().packet().getPublicKeyPacket(), SUBKEY.key(), RSA);
    back = consent.packet(SUBKEY.sign(consent.toBeSigned("")), List.of());
  }

  private CertificateEdits edits() {
    return new CertificateEdits(key, RSA, Instant.parse("2026-01-01T00:00:00Z"));
  }

  private void apply(List<CertificateEdits.Edit> all) throws IOException {
    key =
        edits()
            .apply(all, all.stream().map(one -> LocalSigner.MAIN.sign(one.toBeSigned())).toList());
  }

  private OpenPgpCertificate.Key subkey() {
    return key.keys().get(1);
  }

  private List<String> warnings() {
    return new Sha1Signatures(key).warnings();
  }

  @Test
  void eachUseOfSha1IsNamedUntilItIsRenewedAndNoMergeBringsItBack() throws IOException {
    assertThat(warnings()).hasSize(3);
    apply(edits().expire(key.primary(), NEVER));
    assertThat(warnings()).hasSize(2);
    apply(edits().expire(subkey(), NEVER));
    assertThat(warnings()).singleElement().asString().contains("the back-signature");
    apply(edits().expire(subkey(), NEVER, back));
    assertThat(warnings()).isEmpty();
    assertThat(subkey().signs()).isTrue();
    assertThat(
            KeyPacket.split(old.merge(key).encoded()).stream()
                .flatMap(one -> one.signature().stream()))
        .hasSize(2)
        .noneMatch(SelfSignatures::usesSha1);
  }

  @Test
  void rebuildingKeepsASubkeyWithItsBackSignatureAndNothingUnsigned() throws IOException {
    apply(edits().expire(subkey(), NEVER, back));
    for (OpenPgpCertificate honest : List.of(old, key)) {
      Octets rebuilt = CanonicalCertificate.of(honest);
      assertThat(read(rebuilt).keys()).hasSize(2).allMatch(OpenPgpCertificate.Key::signs);
      Octets padded = StrangersPackets.withNotation(rebuilt, Octets.ofHex("00"));
      assertThat(CanonicalCertificate.of(read(StrangersPackets.withWrongPrefix(padded))))
          .isEqualTo(rebuilt);
    }
    assertThat(CanonicalCertificate.of(old)).isEqualTo(Octets.of(old.selfSigned()));
  }

  private static OpenPgpCertificate read(Octets file) {
    return OpenPgpCertificate.readAll(file.toByteArray()).get(0);
  }

  @Test
  void adoptionReplacesTheBackSignature() throws IOException {
    Adoption adoption = new Adoption(old, SUBKEY.key());
    assertThat(adoption.backSignature()).isEmpty();
    OpenPgpCertificate adopted = adoption.complete(back);
    for (OpenPgpCertificate merged : List.of(old.merge(adopted), adopted.merge(old))) {
      assertThat(new Sha1Signatures(merged).warnings())
          .hasSize(2)
          .noneMatch(line -> line.contains("the back-signature"));
    }
  }

  @Test
  void theFileForRpmHasNoRevokedKey() throws IOException {
    assertThat(
            OpenPgpCertificate.readAll(new RpmKeyFile(key).encoded().toByteArray()).get(0).keys())
        .hasSize(2);
    assertThat(new RpmKeyFile(key).advice("main")).contains("rpm -e").doesNotContain("warning");
    apply(edits().revoke(subkey(), CertificateEdits.Cause.RETIRED));
    assertThat(new RpmKeyFile(key).advice("main")).contains("rpm -e", "key public main --as rpm");
    assertThat(KeyPacket.split(new RpmKeyFile(key).encoded().toByteArray()))
        .extracting(KeyPacket::tag)
        .containsExactly(PacketTags.PUBLIC_KEY, PacketTags.USER_ID, PacketTags.SIGNATURE);
    apply(edits().revoke(key.primary(), CertificateEdits.Cause.COMPROMISED));
    assertThatThrownBy(() -> new RpmKeyFile(key).encoded()).hasMessageContaining("rpm -e");
  }
}
