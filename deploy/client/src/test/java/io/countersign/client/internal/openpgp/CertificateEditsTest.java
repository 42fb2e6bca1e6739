package io.countersign.client.internal.openpgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.internal.LocalSigner;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.bouncycastle.bcpg.UserIDPacket;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.bc.BcPGPPublicKeyRing;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** All changes are made within one second, so each must be dated after the one before. */
class CertificateEditsTest {
  private static final SignatureAlgorithm RSA = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final Instant IN_TWO_YEARS = Instant.parse("2028-01-01T00:00:00Z");
  private static final Expiry NEVER = new Expiry("never");

  private OpenPgpCertificate key;

  @BeforeEach
  void certify() throws IOException {
    KeyCertification first = new KeyCertification(LocalSigner.MAIN.key(), RSA, "First");
    key =
        OpenPgpCertificate.readAll(first.attach(LocalSigner.MAIN.sign(first.toBeSigned()))).get(0);
  }

  private CertificateEdits edits() {
    return new CertificateEdits(key, RSA, NOW);
  }

  private void apply(List<CertificateEdits.Edit> all) throws IOException {
    key =
        edits()
            .apply(all, all.stream().map(one -> LocalSigner.MAIN.sign(one.toBeSigned())).toList());
  }

  @Test
  void anExpiryCoversEveryUserIdAndTheFirstStaysPrimary() throws IOException {
    apply(edits().expire(key.primary(), new Expiry("2y")));
    apply(edits().addUserId("Second"));
    assertThat(key.primary().expires()).contains(IN_TWO_YEARS);
    assertThat(key.userIds())
        .allMatch(one -> one.certification().getHashedSubPackets().getKeyExpirationTime() > 0);
    apply(edits().expire(key.primary(), NEVER));
    assertThat(key.primary().expires()).isEmpty();
    assertThat(key.userIds())
        .extracting(OpenPgpCertificate.UserId::text)
        .containsExactly("First", "Second");
    assertThatThrownBy(() -> edits().addUserId("Second")).hasMessageContaining("already");
  }

  @Test
  void aSubkeyKeepsItsBackSignatureUntilItIsRevoked() throws IOException {
    LocalSigner subkey = new LocalSigner(2);
    KeySignature back =
        KeySignature.back(key.primary().packet().getPublicKeyPacket(), subkey.key(), RSA);
    byte[] forged = back.packet(LocalSigner.MAIN.sign(back.toBeSigned("")), List.of());
    assertThatThrownBy(() -> edits().bind(subkey.key(), NEVER, forged))
        .hasMessageContaining("damaged");

    apply(
        edits()
            .bind(
                subkey.key(),
                new Expiry("1w"),
                back.packet(subkey.sign(back.toBeSigned("")), List.of())));
    apply(edits().expire(key.keys().get(1), new Expiry("2028-01-01")));
    assertThat(key.keys().get(1).signs()).isTrue();
    assertThat(key.keys().get(1).expires()).contains(IN_TWO_YEARS);

    apply(edits().revoke(key.keys().get(1), CertificateEdits.Cause.RETIRED));
    assertThatThrownBy(() -> edits().expire(key.keys().get(1), NEVER))
        .hasMessageContaining("is revoked");
    apply(edits().revoke(key.keys().get(1), CertificateEdits.Cause.COMPROMISED));
    assertThat(key.keys().get(1).lapse(NOW).orElseThrow()).contains("compromised");
    assertThat(key.primary().lapse(NOW)).isEmpty();
  }

  @Test
  void aResumedRequestHasTheSameBytesAfterTheKeyHasChanged() throws IOException {
    CertificateEdits then = edits();
    var cause = CertificateEdits.Cause.RETIRED;
    var revocation = then.revoke(key.primary(), cause).get(0).toBeSigned();
    var extension = then.expire(key.primary(), NEVER).get(0).toBeSigned();
    apply(edits().expire(key.primary(), new Expiry("2y")));
    assertThat(then.revoke(key.primary(), cause).get(0).toBeSigned()).isEqualTo(revocation);
    apply(edits().revoke(key.primary(), cause));
    assertThat(then.expire(key.primary(), NEVER).get(0).toBeSigned()).isEqualTo(extension);
  }

  @Test
  void anExpiryIsUnambiguousAndInTheFuture() {
    for (String text :
        List.of("", "2", "6m", "0d", "99y", "2025-12-31", "01/02/2030", "2030-02-30")) {
      assertThatThrownBy(() -> new Expiry(text).after(NOW)).as(text).hasMessageContaining("expiry");
    }
  }

  @Test
  void aNewUserIdDoesNotRenameTheKey() throws IOException {
    apply(edits().addUserId("Second"));
    assertThat(key.userIds().get(0).text()).isEqualTo("First");
    assertThat(edits().addUserId("Third")).hasSize(1);
  }

  @Test
  void certificationsByOthersStayWithTheirKeyAndUserId() throws IOException {
    LocalSigner friend = new LocalSigner(2);
    OpenPgpKey theirs = OpenPgpKey.of(friend.key());
    byte[] over =
        KeyCertification.over(
            OpenPgpKey.of(LocalSigner.MAIN.key()).hashed(),
            key.userIds().get(0).raw().toByteArray());
    KeySignature vouching =
        new KeySignature(
            PGPSignature.DEFAULT_CERTIFICATION, theirs.packet(), RSA, NOW, over, List.of());
    byte[] packet = vouching.packet(friend.sign(vouching.toBeSigned("")), List.of());
    byte[] file = Arrays.concatenate(key.encoded(), packet, packet);
    byte[] namesake =
        Arrays.concatenate(
            theirs.packet().getEncoded(), new UserIDPacket("First").getEncoded(), packet);
    byte[] alone = key.encoded();
    assertThat(OpenPgpCertificate.readAll(Arrays.concatenate(alone, namesake)).get(0).encoded())
        .isEqualTo(alone);
    key = OpenPgpCertificate.readOne(file);
    apply(edits().addUserId("Second"));

    assertThat(new BcPGPPublicKeyRing(key.encoded()).getPublicKey().getSignaturesForID("First"))
        .toIterable()
        .filteredOn(one -> one.getKeyID() != key.primary().packet().getKeyID())
        .hasSize(1);
  }

  @Test
  void aRevokedUserIdCanComeBackAndTheLastOneStays() throws IOException {
    assertThatThrownBy(() -> edits().revokeUserId("First")).hasMessageContaining("only user ID");
    apply(edits().expire(key.primary(), new Expiry("2y")));
    apply(edits().addUserId("Second"));
    apply(edits().revokeUserId("First"));

    assertThat(key.userIds()).extracting(OpenPgpCertificate.UserId::text).containsExactly("Second");
    assertThat(key.hasRevokedUserId()).isTrue();
    assertThat(key.primary().expires()).contains(IN_TWO_YEARS);

    apply(edits().addUserId("First"));
    assertThat(key.hasRevokedUserId()).isFalse();
  }

  @Test
  void afterASelfSignatureFromTheFutureAChangeIsAlsoDatedNowAndSaysWhy() throws IOException {
    PGPPublicKey primary = key.primary().packet();
    apply(edits().expire(key.primary(), NEVER));
    List<CertificateEdits.Edit> quick = edits().expire(key.primary(), NEVER);
    assertThat(Postdating.withCurrentCopies(quick, primary, NOW)).isEqualTo(quick);
    assertThat(Postdating.warning(quick, primary, NOW)).isEmpty();

    apply(new CertificateEdits(key, RSA, IN_TWO_YEARS).expire(key.primary(), NEVER));
    List<CertificateEdits.Edit> all =
        Postdating.withCurrentCopies(edits().expire(key.primary(), new Expiry("9y")), primary, NOW);

    assertThat(all)
        .extracting(one -> one.signature().time())
        .containsExactly(NOW, IN_TWO_YEARS.plusSeconds(1));
    assertThat(Postdating.warning(all, primary, NOW).orElseThrow()).contains("signed twice");
    assertThat(edits().revoke(key.primary(), CertificateEdits.Cause.COMPROMISED))
        .extracting(one -> one.signature().time())
        .containsExactly(NOW);
  }

  @Test
  void aKeyFromTheFutureIsNamedAsTheCause() throws IOException {
    Instant before = key.primary().created().minusSeconds(3600);
    PGPPublicKey primary = key.primary().packet();
    List<CertificateEdits.Edit> all =
        Postdating.withCurrentCopies(
            new CertificateEdits(key, RSA, before).expire(key.primary(), NEVER), primary, before);

    assertThat(all).hasSize(1);
    assertThat(Postdating.warning(all, primary, before).orElseThrow())
        .contains("key " + key.primary().fingerprint() + " is dated 2024-01-01");
  }
}
