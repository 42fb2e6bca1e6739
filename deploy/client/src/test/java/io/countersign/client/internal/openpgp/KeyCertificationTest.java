package io.countersign.client.internal.openpgp;

import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.internal.format.FormatTrial.DEFAULT;
import static io.countersign.client.internal.format.FormatTrial.KEY;
import static io.countersign.client.internal.format.FormatTrial.OTHER_KEY;
import static io.countersign.client.internal.format.FormatTrial.assertFails;
import static io.countersign.client.internal.format.FormatTrial.bytes;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.format.FormatTrial;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.spec.RSAPublicKeySpec;
import java.time.Instant;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPPublicKeyRing;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.operator.jcajce.JcaKeyFingerprintCalculator;
import org.bouncycastle.openpgp.operator.jcajce.JcaPGPContentVerifierBuilderProvider;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.Test;

class KeyCertificationTest {
  private static final String USER = "Zo\u00eb <zoe@example.org>";

  private final KeyCertification certification = certification(USER);
  private final byte[] input = certification.toBeSigned().content().orElseThrow().toByteArray();

  @Test
  void makesAKeyThatCertifiesItself() throws Exception {
    byte[] export = certification.attach(LocalSigner.MAIN.sign(certification.toBeSigned()));
    byte[] binary = Armor.packets(export, Armor.PUBLIC_KEY).readAllBytes();
    PGPPublicKey key =
        new PGPPublicKeyRing(binary, new JcaKeyFingerprintCalculator()).getPublicKey();
    PGPSignature signature = key.getSignaturesForID(USER).next();
    signature.init(new JcaPGPContentVerifierBuilderProvider(), key);

    assertThat(signature.verifyCertification(USER, key)).isTrue();
    assertThat(signature.getCreationTime().toInstant()).isEqualTo(DEFAULT.key().created());
    assertThat(Octets.of(key.getFingerprint()).hex())
        .isEqualToIgnoringCase(OpenPgpKey.of(DEFAULT.key()).fingerprint());
    for (byte[] file : new byte[][] {export, binary}) {
      assertThat(OpenPgpKey.isKeyFile(file)).isTrue();
      assertThat(((RSAPublicKeySpec) OpenPgpKey.read(file)).getModulus())
          .isEqualTo(KEY.getModulus());
    }
    assertThat(certification.isExport(export)).isTrue();
    assertThat(certification("Another").isExport(export)).isFalse();
    assertThat(certification.isExport(bytes("notes"))).isFalse();
  }

  @Test
  void theEncodingNeverChanges() {
    Octets issuer = Octets.ofHex("ab".repeat(20));
    Trailer trailer = new Trailer(0, RSASSA_PKCS1_V1_5_SHA256, Instant.ofEpochSecond(1), issuer);

    assertThat(Octets.of(trailer.bytes()).hex())
        .isEqualTo("04000108001d050200000001162104" + issuer.hex() + "04ff00000023");
    assertThat(Octets.of(new OpenPgpKey(KEY, Instant.ofEpochSecond(1)).hashed()).hex())
        .isEqualTo("99010d0400000001010800" + KEY.getModulus().toString(16) + "0011010001");
  }

  @Test
  void anApproverReadsThatItIsACertificationAndOfWhichKey() {
    assertThat(String.join("\n", new OpenPgpFormat().describe(input).orElseThrow()))
        .contains("key certification", USER, OpenPgpKey.of(DEFAULT.key()).fingerprint());
    assertThat(KeyCertification.isOfAnotherKey(input, KEY)).isFalse();
    assertThat(KeyCertification.isOfAnotherKey(input, OTHER_KEY)).isTrue();
    assertThat(KeyCertification.isOfAnotherKey(bytes("text"), OTHER_KEY)).isFalse();
  }

  @Test
  void anApproverIsWarnedOfASubkeyBinding() {
    Trailer binding =
        new Trailer(
            PGPSignature.SUBKEY_BINDING,
            RSASSA_PKCS1_V1_5_SHA256,
            FormatTrial.TIME,
            Octets.of(new byte[20]));
    byte[] bytes = Arrays.concatenate(OpenPgpKey.of(DEFAULT.key()).hashed(), binding.bytes());

    assertThat(String.join("\n", new OpenPgpFormat().describe(bytes).orElseThrow()))
        .contains("type 0x18", "warning: ");
  }

  @Test
  void refusesAnUnfitUserId() {
    for (String userId : new String[] {" ", "a\nb", "x".repeat(256), "Zo\ufffd"}) {
      assertFails(INPUT, "user ID", () -> certification(userId));
    }
  }

  private static KeyCertification certification(String userId) {
    return new KeyCertification(DEFAULT.key(), RSASSA_PKCS1_V1_5_SHA256, userId);
  }
}
