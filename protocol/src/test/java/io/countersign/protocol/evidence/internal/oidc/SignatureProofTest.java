package io.countersign.protocol.evidence.internal.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The vector's key and signature come from OpenSSL, and its proof from Python's integers. */
class SignatureProofTest {
  private record Vector(
      String modulus,
      String header,
      String claims,
      String signature,
      String statement,
      List<String> masks,
      String proof) {}

  private final Vector vector;
  private final BigInteger modulus;
  private final BigInteger encoded;
  private final Octets statement;

  SignatureProofTest() throws IOException {
    try (InputStream in = getClass().getResourceAsStream("signature-proof.json")) {
      vector = Json.read("vector", Objects.requireNonNull(in).readAllBytes(), Vector.class);
    }
    modulus = new BigInteger(vector.modulus(), 16);
    encoded =
        new TokenClaims(vector.header().getBytes(UTF_8), vector.claims().getBytes(UTF_8))
            .encoded(modulus);
    statement = Octets.ofHex(vector.statement());
  }

  @Test
  void makesTheSameProofFromTheSameMasks() {
    List<BigInteger> masks = vector.masks().stream().map(hex -> new BigInteger(hex, 16)).toList();
    byte[] proof =
        SignatureProof.create(modulus, new BigInteger(vector.signature(), 16), statement, masks);

    assertThat(Octets.of(proof).hex()).isEqualTo(vector.proof());
  }

  @Test
  void acceptsItOnlyUnchanged() {
    byte[] proof = Octets.ofHex(vector.proof()).toByteArray();
    assertThat(SignatureProof.holds(modulus, encoded, statement, proof)).isTrue();
    assertThat(SignatureProof.holds(modulus, encoded, statement.sha256(), proof)).isFalse();
    assertThat(SignatureProof.holds(modulus, encoded.flipBit(0), statement, proof)).isFalse();
    for (int at = 15; at < proof.length; at += 256) {
      byte[] changed = proof.clone();
      changed[at] ^= 1;
      assertThat(SignatureProof.holds(modulus, encoded, statement, changed)).isFalse();
    }
  }
}
