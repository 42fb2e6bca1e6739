package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the signature that a dealer makes from the shares that it has just dealt. */
class FirstSignatureTest {
  private static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final byte[] DOCUMENT = "first".getBytes(StandardCharsets.US_ASCII);

  private final PlainArithmetic engine = PlainArithmetic.constant();
  private final SecureRandom random = new SeededRandom(1);

  @Test
  void theJdkVerifiesItAndNoShareStaysLoaded() {
    try (Dealing dealing = deal(Family.ADD)) {
      Signature signature = new FirstSignature(dealing, engine, random).sign(ALGORITHM, DOCUMENT);

      BigInteger n = dealing.record(Family.ADD).modulus();
      BigInteger e = BigInteger.valueOf(Dealer.PUBLIC_EXPONENT);
      assertThat(Jdk.verifies(n, e, ALGORITHM, DOCUMENT, signature.octets())).isTrue();
      assertThat(engine.open).isZero();
    }
  }

  @Test
  void failsIfADeviceWasDealtTheShareOfAnother() {
    try (Dealing dealing = deal(Family.ADD)) {
      DealtShare first = dealing.share(Family.ADD, 1);
      DealtShare copy = new DealtShare(first.record(), 2, List.of(first.octets(0)));
      Dealing wrong = new Dealing(dealing.records(), Map.of(Family.ADD, List.of(first, copy)));

      Checks.assertFails(
          "share", () -> new FirstSignature(wrong, engine, random).sign(ALGORITHM, DOCUMENT));
    }
  }

  @Test
  void needsAFamilyThatSignsInParallel() {
    try (Dealing dealing = deal(Family.MULT)) {
      assertThat(dealing.family(SigningMode.SERIAL)).isEqualTo(Family.MULT);
      assertThatIllegalArgumentException()
          .isThrownBy(() -> new FirstSignature(dealing, engine, random).sign(ALGORITHM, DOCUMENT))
          .withMessage("nothing was dealt for parallel");
    }
  }

  private Dealing deal(Family family) {
    return new Dealer(engine, random)
        .deal(InsecureTestPrimes.small(), new Threshold(2, 2), Set.of(family));
  }
}
