package io.countersign.client.internal.openpgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.PGPSignatureGenerator;
import org.bouncycastle.openpgp.PGPSignatureSubpacketGenerator;
import org.bouncycastle.openpgp.operator.jcajce.JcaPGPContentSignerBuilder;
import org.bouncycastle.openpgp.operator.jcajce.JcaPGPPrivateKey;
import org.junit.jupiter.api.Test;

/**
 * The samples are gpg's exports of a P-256 key: before the script, after it, and after later
 * changes.
 */
class AdoptionTest {
  private static final SigningKey KEY = LocalSigner.MAIN.key();
  private static final Instant NOW = Instant.parse("2027-06-01T00:00:00Z");

  private static byte[] sample(String name) throws IOException {
    try (InputStream in = AdoptionTest.class.getResourceAsStream("adoption/" + name + ".asc")) {
      return in.readAllBytes();
    }
  }

  static byte[] consent(Adoption adoption, LocalSigner signer) throws Exception {
    PGPPublicKey subkey = adoption.bound().orElseThrow().packet();
    PGPSignatureGenerator maker =
        new PGPSignatureGenerator(
            new JcaPGPContentSignerBuilder(subkey.getAlgorithm(), HashAlgorithmTags.SHA256),
            subkey);
    maker.init(PGPSignature.PRIMARYKEY_BINDING, new JcaPGPPrivateKey(subkey, signer.privateKey()));
    PGPSignatureSubpacketGenerator hashed = new PGPSignatureSubpacketGenerator();
    hashed.setSignatureCreationTime(false, subkey.getCreationTime());
    maker.setHashedSubpackets(hashed.generate());
    return maker
        .generateCertification(adoption.certificate().primary().packet(), subkey)
        .getEncoded();
  }

  @Test
  void theSubkeySignsOnlyWithItsOwnBackSignature() throws Exception {
    Adoption bound = Adoption.of(sample("bound"), KEY);
    assertThat(bound.bound().orElseThrow().signs()).isFalse();
    assertThat(bound.backSignature()).isEmpty();
    assertThatThrownBy(() -> bound.complete(consent(bound, new LocalSigner(2))))
        .hasMessageContaining("not for these keys");

    byte[] whole = bound.complete(consent(bound, LocalSigner.MAIN)).encoded();
    assertThat(Adoption.of(whole, KEY).bound().orElseThrow().signs()).isTrue();
  }

  @Test
  void laterBindingsTakeTheFirstBackSignature() throws Exception {
    Adoption bound = Adoption.of(sample("bound"), KEY);
    OpenPgpCertificate stored = bound.complete(consent(bound, LocalSigner.MAIN));
    for (String name : List.of("extended", "revoked")) {
      Adoption later =
          new Adoption(Adoption.of(sample(name), KEY).certificate().merge(stored), KEY);
      OpenPgpCertificate.Key key =
          later
              .complete(later.backSignature().orElseThrow())
              .find(later.fingerprint())
              .orElseThrow();
      assertThat(key.signs()).isTrue();
      assertThat(key.expires()).contains(Instant.parse("2037-01-01T00:00:00Z"));
      assertThat(key.revocation().isPresent()).isEqualTo(name.equals("revoked"));
    }
  }

  @Test
  void nobodyIsSentOfflineInVain() throws Exception {
    Adoption old = Adoption.of(sample("old"), KEY);
    assertThat(old.bound()).isEmpty();
    assertThat(old.script(Optional.of(NOW), NOW))
        .contains("subkey=" + old.fingerprint(), "created=1704067200", "expires=20270601T000000");
    assertThatThrownBy(() -> old.script(Optional.empty(), Instant.MAX))
        .hasMessageContaining("expired");
    assertThatThrownBy(() -> Adoption.of(sample("bound"), KEY).script(Optional.empty(), NOW))
        .hasMessageContaining("already");
    SigningKey older =
        new SigningKey("main", KEY.publicKey(), KEY.purposes(), Instant.ofEpochSecond(1));
    assertThatThrownBy(() -> Adoption.of(sample("old"), older))
        .hasMessageContaining("older than the primary");
  }

  @Test
  void anApproverTakesASubkeysFingerprintOnlyIfTheKeyHasSignedForIt() throws Exception {
    Adoption bound = Adoption.of(sample("bound"), KEY);
    Octets whole = Octets.of(bound.complete(consent(bound, LocalSigner.MAIN)).encoded());
    KeyFacts imported = KeyFacts.of(KEY.publicKey(), NOW);
    Map<String, String> stated = Map.of("fingerprint", OpenPgpKey.of(KEY).fingerprint());

    assertThat(imported.with(whole).objection(stated)).isEmpty();
    assertThat(imported.with(Octets.of(sample("bound"))).objection(stated)).isPresent();
    assertThat(imported.with(Octets.ofHex("99ffff")).objection(stated)).isPresent();
  }
}
