package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares the results with {@link BigInteger#modInverse}. */
class ModularInverseTest {
  private final Random random = new Random(6);

  @Test
  void allSmallNumbers() {
    for (int n = 1; n < 100; n++) {
      for (int x = -2; x < n + 2; x++) {
        agrees(BigInteger.valueOf(x), BigInteger.valueOf(n));
      }
    }
  }

  @Test
  void numbersOfAnyTwoLengths() {
    for (int i = 0; i < 3_000; i++) {
      int bits = 1 + random.nextInt(i % 10 == 0 ? 4096 : 200);
      BigInteger n = new BigInteger(bits, random).add(BigInteger.ONE);
      BigInteger shorter = new BigInteger(random.nextInt(bits), random);
      agrees(new BigInteger(bits, random), n);
      agrees(shorter, n);
      agrees(n.subtract(shorter), n);
    }
  }

  /** The sender of a value can choose its quotients. */
  @Test
  void quotientsAtTheEdgesOfWords() {
    int[] bits = {1, 1, 1, 2, 30, 31, 32, 62, 63, 64, 100};
    for (int i = 0; i < 3_000; i++) {
      BigInteger n = BigInteger.ONE;
      BigInteger x = BigInteger.ZERO;
      for (int steps = random.nextInt(40); steps >= 0; steps--) {
        BigInteger quotient =
            BigInteger.ONE
                .shiftLeft(bits[random.nextInt(bits.length)])
                .add(BigInteger.valueOf(random.nextInt(3) - 1L));
        BigInteger larger = quotient.multiply(n).add(x);
        x = n;
        n = larger;
      }
      agrees(x, n);
    }
  }

  private static void agrees(BigInteger x, BigInteger n) {
    assertThat(ModularInverse.of(x, n))
        .as("%s modulo %s", x, n)
        .isEqualTo(
            x.gcd(n).equals(BigInteger.ONE) ? Optional.of(x.modInverse(n)) : Optional.empty());
  }
}
