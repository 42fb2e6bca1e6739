package io.countersign.client.internal.openpgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.pause.Repair;
import io.countersign.protocol.testing.Ed25519Ring;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.bcpg.PublicKeyPacket;
import org.bouncycastle.bcpg.sig.KeyExpirationTime;
import org.bouncycastle.bcpg.sig.RevocationReason;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.openpgp.PGPSignature;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Holds the devices' own encoding of a first certification and of a revocation against Bouncy
 * Castle's.
 */
class FirstCertificationIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final SigningKey RSA =
      SigningKey.of(MADE.ring(), MADE.ring().key("main").orElseThrow());
  private static final String USER = "Zoë: CI/CD <zoe@example.org>";

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = ".*PSS.*")
  void isRecognizedOnlyIfNoByteDiffers(SignatureAlgorithm algorithm) {
    SigningKey key = algorithm == SignatureAlgorithm.ED25519 ? ed25519() : RSA;
    ToBeSigned honest = new KeyCertification(key, algorithm, USER).toBeSigned();
    SigningRequest request = request(honest.name(), honest);
    Octets content = honest.content().orElseThrow();

    assertThat(FirstCertification.behind(key.publicKey(), key.created(), request, content))
        .isPresent();
    for (int at = 0; at < content.length(); at++) {
      byte[] other = content.toByteArray();
      other[at] = (byte) (other[at] == 0 ? 1 : 0);
      assertThat(
              FirstCertification.behind(key.publicKey(), key.created(), request, Octets.of(other)))
          .as("byte %d", at)
          .isEmpty();
    }
  }

  @Test
  void itsNameGetsNoChangeOfExpiryPastAGrant() throws IOException {
    SignatureAlgorithm algorithm = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
    ToBeSigned first = new KeyCertification(RSA, algorithm, USER).toBeSigned();
    KeySignatures.requireGrantable(MADE.ring(), request(first.name(), first), first.content());
    byte[] whole = first.content().orElseThrow().toByteArray();
    int trailer = whole[whole.length - 1] + 6;
    ToBeSigned bytes =
        new KeySignature(
                PGPSignature.POSITIVE_CERTIFICATION,
                OpenPgpKey.of(RSA).packet(),
                algorithm,
                RSA.created().plusSeconds(1),
                Arrays.copyOf(whole, whole.length - trailer),
                List.of(new KeyExpirationTime(false, 86_400)))
            .toBeSigned("expire");
    assertThatThrownBy(() ->
            KeySignatures.requireGrantable(
                MADE.ring(), request(first.name(), bytes), bytes.content()))
        .hasMessageContaining("no grant covers");
  }

  @Test
  void passesAsADocumentOnlyForItsOwnKeyAndUnderItsOwnName() {
    SigningKey imported = new SigningKey("main", RSA.publicKey(), RSA.purposes(), Instant.EPOCH);
    String name = FirstCertification.NAME + "main";

    assertThat(isKeySignature(name, RSA)).isFalse();
    assertThat(isKeySignature(name, imported)).isFalse();
    assertThat(isKeySignature("a.jar", RSA)).isTrue();
    assertThat(isKeySignature(name, LocalSigner.MAIN.key())).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"RSASSA_PKCS1_V1_5_SHA256", "ED25519"})
  void onlyARevocationPassesAPause(SignatureAlgorithm algorithm) throws IOException {
    boolean rsa = algorithm != SignatureAlgorithm.ED25519;
    Ring ring = rsa ? MADE.ring() : Ed25519Ring.open(new Ed25519Ring(MADE).first(5));
    PublicKeyPacket own = OpenPgpKey.of(SigningKey.of(ring, ring.swa())).packet();
    PublicKeyPacket subkey = OpenPgpKey.of(RSA).packet();
    for (int type :
        List.of(
            PGPSignature.KEY_REVOCATION,
            PGPSignature.SUBKEY_REVOCATION,
            PGPSignature.SUBKEY_BINDING)) {
      byte[] over =
          type == PGPSignature.KEY_REVOCATION
              ? KeySignature.over(own)
              : KeySignature.over(own, rsa ? subkey : own);
      ToBeSigned bytes =
          new KeySignature(
                  type,
                  own,
                  algorithm,
                  RSA.created(),
                  over,
                  List.of(new RevocationReason(false, (byte) 2, "")))
              .toBeSigned("revoke");
      SigningRequest request =
          request("swa", bytes.name(), bytes).withSubject(bytes.subject().orElse(null));

      assertThat(Repair.of(ring, request, bytes.content().orElseThrow()))
          .isEqualTo(type == PGPSignature.SUBKEY_BINDING ? Repair.NONE : Repair.REVOCATION);
      assertThat(Repair.of(ring, request, Octets.of(new byte[64]))).isEqualTo(Repair.NONE);
    }
  }

  private static boolean isKeySignature(String name, SigningKey key) {
    ToBeSigned bytes =
        new KeyCertification(key, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, USER).toBeSigned();
    return KeySignatures.isOne(MADE.ring(), request(name, bytes), bytes.content());
  }

  private static SigningKey ed25519() {
    byte[] point = new byte[32];
    Ed25519.generatePublicKey(new byte[32], 0, point, 0);
    return new SigningKey("main", Ed25519Keys.of(point), RSA.purposes(), RSA.created());
  }

  private static SigningRequest request(String name, ToBeSigned bytes) {
    return request("main", name, bytes);
  }

  private static SigningRequest request(String key, String name, ToBeSigned bytes) {
    return new SigningRequest(
        1,
        key,
        bytes.purpose(),
        bytes.algorithm().label(),
        "any",
        bytes.digest().hex(),
        bytes.size(),
        name,
        "content",
        "ci",
        1,
        2,
        "00".repeat(16));
  }
}
