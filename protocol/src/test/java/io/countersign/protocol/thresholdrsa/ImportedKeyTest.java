package io.countersign.protocol.thresholdrsa;

import static io.countersign.protocol.thresholdrsa.Checks.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the validation of imported keys. */
class ImportedKeyTest {
  private static final BigInteger ONE = BigInteger.ONE;
  private static final BigInteger ZERO = BigInteger.ZERO;
  private static final BigInteger E = BigInteger.valueOf(Dealer.PUBLIC_EXPONENT);

  private final RSAPrivateCrtKeySpec good = InsecureExistingKeys.blum();
  private final BigInteger p = good.getPrimeP();
  private final BigInteger q = good.getPrimeQ();

  @Test
  void thePrimesDecideTheFamilies() {
    SafePrimes safe = InsecureTestPrimes.first();

    assertThat(ImportedKey.of(InsecureExistingKeys.key(safe.p(), safe.q())).families())
        .containsExactlyInAnyOrder(Family.ADD, Family.MULT, Family.POLY);
    assertThat(ImportedKey.of(good).families()).containsExactly(Family.ADD);
    assertThat(ImportedKey.of(InsecureExistingKeys.plain()).families())
        .containsExactly(Family.PLAIN);
  }

  @Test
  void aPrivateExponentModuloEitherGroupOrderIsRight() {
    BigInteger lambda = ImportedKey.lambda(p, q);
    BigInteger smaller = good.getPrivateExponent().mod(lambda);

    assertThat(ImportedKey.of(numbers(E, good.getModulus(), smaller, p, q)).modulusBits())
        .isEqualTo(2048);
  }

  @Test
  void refusesOtherExponentsAndSizes() {
    BigInteger three = BigInteger.valueOf(3);
    assertFails("import:exponent", () -> of(three, good.getModulus(), ONE, p, q));
    assertFails("import:size", () -> of(E, good.getModulus().shiftRight(1), ONE, p, q));
    assertFails("import:size", () -> of(E, good.getModulus().negate(), ONE, p, q));
  }

  @Test
  void refusesWhatIsNoProductOfTwoGoodPrimes() {
    BigInteger n = good.getModulus();
    assertFails("import:no-primes", () -> of(E, n, ONE, ZERO, ZERO));
    assertFails("import:equal-primes", () -> of(E, p.multiply(p), ONE, p, p));
    assertFails("import:modulus", () -> of(E, n.add(BigInteger.TWO), ONE, p, q));
    assertFails("import:prime-size", () -> of(E, n, ONE, ONE, n));
    assertFails("import:prime", () -> ImportedKey.of(InsecureExistingKeys.composite()));
  }

  @Test
  void refusesPrimesThatFermatWouldFind() {
    BigInteger near = p.add(ONE.shiftLeft(900)).nextProbablePrime();

    assertFails("import:distance", () -> of(E, p.multiply(near), ONE, p, near));
  }

  @Test
  void refusesAKeyThatCannotSign() {
    BigInteger bad = ONE.shiftLeft(1023).add(ONE.shiftLeft(1022)).divide(E).multiply(E).add(ONE);
    while (!bad.isProbablePrime(64)) {
      bad = bad.add(E);
    }
    BigInteger prime = bad;

    assertFails("import:inverse", () -> of(E, p.multiply(prime), ONE, p, prime));
  }

  @Test
  void refusesExponentsThatBelongToAnotherKey() {
    BigInteger n = good.getModulus();
    BigInteger d = good.getPrivateExponent();
    assertFails("import:private-exponent", () -> of(E, n, d.add(BigInteger.TWO), p, q));
    assertFails("import:private-exponent", () -> of(E, n, ZERO, p, q));

    BigInteger dp = good.getPrimeExponentP();
    BigInteger dq = good.getPrimeExponentQ();
    BigInteger inverse = good.getCrtCoefficient();
    for (List<BigInteger> crt :
        List.of(
            List.of(dp.add(ONE), dq, inverse),
            List.of(dp, dq.add(ONE), inverse),
            List.of(dp, dq, inverse.add(ONE)),
            List.of(dp, dq, ZERO))) {
      assertFails(
          "import:remainders",
          () ->
              ImportedKey.of(
                  new RSAPrivateCrtKeySpec(n, E, d, p, q, crt.get(0), crt.get(1), crt.get(2))));
    }
  }

  @Test
  void isDealtOnceAndShowsNothing() {
    ImportedKey key = ImportedKey.of(good);
    Dealer dealer = new Dealer(PlainArithmetic.constant(), new SecureRandom());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> dealer.deal(key, new Threshold(2, 2), Set.of(Family.MULT)))
        .withMessageContaining("its primes allow");
    dealer.deal(key, new Threshold(2, 2), key.families()).close();

    assertThatIllegalStateException()
        .isThrownBy(() -> dealer.deal(key, new Threshold(2, 3), key.families()))
        .withMessageContaining("dealt once");
    assertThat(key).hasToString("ImportedKey[2048 bits, redacted]");
    assertThat(Set.of(Family.PLAIN)).noneMatch(Family::robust);
  }

  @Test
  void theWeakerPrimeDecidesTheFamiliesInEitherOrder() {
    BigInteger safe = InsecureTestPrimes.first().p();
    BigInteger oneModuloFour = InsecureExistingKeys.plain().getPrimeP();

    assertThat(ImportedKey.of(InsecureExistingKeys.key(safe, p)).families())
        .containsExactly(Family.ADD);
    assertThat(ImportedKey.of(InsecureExistingKeys.key(p, safe)).families())
        .containsExactly(Family.ADD);
    assertThat(ImportedKey.of(InsecureExistingKeys.key(p, oneModuloFour)).families())
        .containsExactly(Family.PLAIN);
  }

  @Test
  void printsARefusedExponentOnlyIfItFitsALong() {
    BigInteger n = good.getModulus();
    BigInteger largest = BigInteger.valueOf(Long.MAX_VALUE);

    assertThat(assertFails("import:exponent", () -> of(largest, n, ONE, p, q)).detail())
        .startsWith("its public exponent is 9223372036854775807,");
    assertThat(assertFails("import:exponent", () -> of(largest.add(ONE), n, ONE, p, q)).detail())
        .startsWith("its public exponent is a number of 64 bits,");
  }

  @Test
  void checksBothFactors() {
    BigInteger n = good.getModulus();
    BigInteger half = ONE.shiftLeft(1023).add(ONE);
    BigInteger longer = ONE.shiftLeft(1024).add(ONE);

    assertFails("import:no-primes", () -> of(E, n, ONE, ZERO, q));
    assertFails("import:no-primes", () -> of(E, n, ONE, p, ZERO));
    assertFails("import:prime-size", () -> of(E, half.multiply(longer), ONE, half, longer));
    assertFails("import:prime-size", () -> of(E, half.multiply(longer), ONE, longer, half));
    assertFails(
        "import:prime", () -> ImportedKey.of(InsecureExistingKeys.key(p, q.add(BigInteger.TWO))));
  }

  @Test
  void theFactorsDifferByMoreThan924Bits() {
    BigInteger near = p.add(ONE.shiftLeft(923));
    BigInteger far = p.add(ONE.shiftLeft(924));

    assertFails("import:distance", () -> of(E, p.multiply(near), ONE, p, near));
    // The distance passes, so a later check fails.
    assertFails("import:private-exponent", () -> of(E, p.multiply(far), ONE, p, far));
  }

  @Test
  void refusesNumbersThatAreCongruentButOutOfRange() {
    BigInteger lambda = ImportedKey.lambda(p, q);
    BigInteger negative = good.getPrivateExponent().mod(lambda).subtract(lambda);
    BigInteger dp = good.getPrimeExponentP();
    BigInteger dq = good.getPrimeExponentQ();

    assertFails("import:private-exponent", () -> of(E, good.getModulus(), negative, p, q));
    assertCrtRefused(dp, dq, good.getCrtCoefficient().subtract(p));
    assertCrtRefused(dp, dq, good.getCrtCoefficient().add(p));
  }

  @Test
  void crtParametersAreAllPresentOrAllAbsent() {
    assertCrtRefused(good.getPrimeExponentP(), ZERO, ZERO);
    assertCrtRefused(ZERO, good.getPrimeExponentQ(), ZERO);
    assertCrtRefused(ZERO, ZERO, good.getCrtCoefficient());
  }

  @Test
  void isNotDealtToNoFamily() {
    ImportedKey key = ImportedKey.of(good);
    Dealer dealer = new Dealer(PlainArithmetic.constant(), new SeededRandom(1));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> dealer.deal(key, new Threshold(2, 2), Set.of()))
        .withMessageEndingWith("got []");
  }

  private void assertCrtRefused(BigInteger dp, BigInteger dq, BigInteger inverse) {
    RSAPrivateCrtKeySpec key =
        new RSAPrivateCrtKeySpec(
            good.getModulus(), E, good.getPrivateExponent(), p, q, dp, dq, inverse);
    assertFails("import:remainders", () -> ImportedKey.of(key));
  }

  private static ImportedKey of(
      BigInteger e, BigInteger n, BigInteger d, BigInteger p, BigInteger q) {
    return ImportedKey.of(numbers(e, n, d, p, q));
  }

  /** Returns a key without CRT parameters. */
  private static RSAPrivateCrtKeySpec numbers(
      BigInteger e, BigInteger n, BigInteger d, BigInteger p, BigInteger q) {
    return new RSAPrivateCrtKeySpec(n, e, d, p, q, ZERO, ZERO, ZERO);
  }
}
