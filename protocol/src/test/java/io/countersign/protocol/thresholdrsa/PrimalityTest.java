package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the safe-prime test on small numbers and with faulty engines. */
class PrimalityTest {
  private final List<BigInteger> moduli = new ArrayList<>();
  private final ModularPower recording =
      (base, exponent, modulus) -> {
        moduli.add(modulus);
        return base.modPow(exponent, modulus);
      };

  @Test
  void agreesWithTrialDivision() {
    for (int half = 7; half < 700; half += 2) {
      assertThat(isSafe(ModularPower.JAVA, half))
          .as("2 * %d + 1", half)
          .isEqualTo(isPrime(half) && isPrime(2 * half + 1));
    }
  }

  @Test
  void aSafePrimeTakesTwoFermatTestsAndFortyStrongRounds() {
    assertThat(isSafe(recording, 41)).isTrue();

    assertThat(moduli).hasSize(2 + 40);
  }

  /** Nearly all candidates are composite, so their cost is the cost of the search. */
  @Test
  void stopsAtTheFirstFermatTestThatFails() {
    assertThat(isSafe(recording, 9)).isFalse();
    assertThat(isSafe(recording, 7)).isFalse();

    assertThat(moduli).map(BigInteger::intValue).containsExactly(9, 7, 15);
  }

  @Test
  void aFailedStrongRoundRefusesTheCandidate() {
    // 11 - 1 = 2 * 5, so the strong rounds raise to the power 5 and must get 1 or -1.
    ModularPower witness =
        (base, exponent, modulus) ->
            exponent.intValue() == 5 ? BigInteger.TWO : base.modPow(exponent, modulus);

    assertThat(isSafe(ModularPower.JAVA, 11)).isTrue();
    assertThat(isSafe(witness, 11)).isFalse();
  }

  @Test
  void aFaultyEngineCannotPassACompositeNumber() {
    ModularPower alwaysOne = (base, exponent, modulus) -> BigInteger.ONE;

    assertThat(isSafe(alwaysOne, 9)).as("19 is prime, 9 is not").isFalse();
    assertThat(isSafe(alwaysOne, 7)).as("7 is prime, 15 is not").isFalse();
  }

  private static boolean isSafe(ModularPower power, int half) {
    return new Primality(power, new SeededRandom(1)).isSafe(BigInteger.valueOf(half));
  }

  private static boolean isPrime(int odd) {
    for (int divisor = 3; divisor * divisor <= odd; divisor += 2) {
      if (odd % divisor == 0) {
        return false;
      }
    }
    return true;
  }
}
