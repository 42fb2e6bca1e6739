package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that t - 1 parts reveal nothing about d. */
class SharingTest {
  /** The toy key's lambda = 2 * 11 * 23. */
  private static final BigInteger LAMBDA = BigInteger.valueOf(506);

  private static final Threshold TWO = new Threshold(2, 5);
  private static final Threshold FOUR = new Threshold(4, 5);

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"POLY", "POLYZ", "FROST"})
  void thePartsMakeTheExponentAndLieBelowLambda(Family family) {
    SecureRandom random = seeded(1);
    for (int t = 2; t <= 5; t++) {
      for (int i = 0; i < 200; i++) {
        BigInteger d = BigInteger.valueOf(169);
        List<BigInteger> parts = Sharing.split(family, d, LAMBDA, new Threshold(t, 5), random);
        BigInteger joined =
            family != Family.MULT
                ? parts.stream().reduce(BigInteger.ZERO, BigInteger::add)
                : parts.stream().reduce(BigInteger.ONE, BigInteger::multiply);

        assertThat(parts).hasSize(t);
        assertThat(joined.mod(LAMBDA)).isEqualTo(d);
        assertThat(parts).allMatch(part -> part.signum() >= 0 && part.compareTo(LAMBDA) < 0);
        if (family == Family.MULT) {
          assertThat(parts).allMatch(part -> part.gcd(LAMBDA).equals(BigInteger.ONE));
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"POLY", "POLYZ", "FROST"})
  void allPartsButOneAreDrawnWithoutLookingAtTheExponent(Family family) {
    List<BigInteger> one = Sharing.split(family, BigInteger.valueOf(169), LAMBDA, FOUR, seeded(7));
    List<BigInteger> other =
        Sharing.split(family, BigInteger.valueOf(171), LAMBDA, FOUR, seeded(7));

    assertThat(other.subList(0, 3)).isEqualTo(one.subList(0, 3));
    assertThat(other.get(3)).isNotEqualTo(one.get(3));
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"POLY", "POLYZ", "FROST"})
  void everyPartTakesEveryValue(Family family) {
    SecureRandom random = seeded(3);
    Map<Integer, Set<BigInteger>> seen = new HashMap<>();
    for (int i = 0; i < 8000; i++) {
      List<BigInteger> parts = Sharing.split(family, BigInteger.valueOf(169), LAMBDA, TWO, random);
      for (int colour = 0; colour < 2; colour++) {
        seen.computeIfAbsent(colour, c -> new HashSet<>()).add(parts.get(colour));
      }
    }

    int values = family == Family.MULT ? 220 : 506;
    assertThat(seen.get(0)).hasSize(values);
    assertThat(seen.get(1)).hasSize(values);
  }

  /** Over all polynomials any t-1 shares take every value equally often, whatever d is. */
  @Test
  void tMinusOneValuesOfAPolynomialSayNothing() {
    BigInteger lambda = BigInteger.valueOf(2 * 7 * 11);
    Threshold threshold = new Threshold(2, 3);
    SecureRandom random = seeded(5);
    for (int d : new int[] {3, 50}) {
      List<Map<BigInteger, Integer>> seen =
          List.of(new HashMap<>(), new HashMap<>(), new HashMap<>());
      for (int i = 0; i < 77 * 100; i++) {
        List<BigInteger> parts =
            Sharing.split(Family.POLY, BigInteger.valueOf(d), lambda, threshold, random);
        assertThat(parts).hasSize(3);
        for (int device = 0; device < 3; device++) {
          seen.get(device).merge(parts.get(device), 1, Integer::sum);
        }
      }
      assertThat(seen)
          .allSatisfy(
              values -> assertThat(values).hasSize(77).values().allMatch(n -> n > 40 && n < 180));
    }
  }

  static SecureRandom seeded(long seed) {
    try {
      SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
      random.setSeed(seed);
      return random;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
