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
