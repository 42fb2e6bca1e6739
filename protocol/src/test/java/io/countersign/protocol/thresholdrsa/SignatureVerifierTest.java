package io.countersign.protocol.thresholdrsa;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.interfaces.RSAPublicKey;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SignatureVerifierTest {
  private static final long SEED = 8017;

  private final BigInteger n;
  private final BigInteger e;

  SignatureVerifierTest() throws GeneralSecurityException {
    RSAPublicKey key = MutatedSignatures.key();
    n = key.getModulus();
    e = key.getPublicExponent();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "RSA.*")
  void acceptsASignatureAndNoMutationOfIt(SignatureAlgorithm algorithm) {
    MutatedSignatures made =
        new MutatedSignatures(algorithm, number -> ("order " + number).getBytes(UTF_8), SEED);

    assertAccepted(algorithm, made.message(), made.valid());
    assertThat(made.invalid()).hasSizeGreaterThan(40);
    made.invalid()
        .forEach((name, signature) ->
            assertThat(verifies(algorithm, made.message(), signature)).as(name).isFalse());
  }

  /** A salt of zeros or ones looks like the padding or the separator before it. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "RSA.*")
  void acceptsAnEmptyMessageAndAUniformSalt(SignatureAlgorithm algorithm) {
    for (int salt : new int[] {0, 1, 0xff}) {
      assertAccepted(algorithm, new byte[0], MutatedSignatures.sign(algorithm, new byte[0], salt));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"RSASSA_PKCS1_V1_5_SHA256", "RSASSA_PSS_SHA256"})
  void needsTheLeadingZeroOfASmallSignature(SignatureAlgorithm algorithm) {
    for (int number = 0; ; number++) {
      byte[] message = ("order " + number).getBytes(UTF_8);
      byte[] signature = MutatedSignatures.sign(algorithm, message, 0);
      if (signature[0] == 0) {
        assertAccepted(algorithm, message, signature);
        byte[] shorter = BigEndian.encode(BigEndian.decode(signature), signature.length - 1);
        assertThat(verifies(algorithm, message, shorter)).isFalse();
        return;
      }
    }
  }

  private void assertAccepted(SignatureAlgorithm algorithm, byte[] message, byte[] signature) {
    assertThat(Jdk.verifies(n, e, algorithm, message, Octets.of(signature))).isTrue();
    assertThat(verifies(algorithm, message, signature)).isTrue();
  }

  private boolean verifies(SignatureAlgorithm algorithm, byte[] message, byte[] signature) {
    Octets dochash = Octets.of(Digests.of(algorithm.hashAlgorithm()).digest(message));
    return SignatureVerifier.verify(n, e, algorithm, dochash, Octets.of(signature));
  }
}
