package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RecordVectorsTest {
  static List<TestVectors> files() {
    return TestVectors.all();
  }

  static List<TestVectors> withRows() {
    return TestVectors.all().stream().filter(v -> !v.record().family().isPolynomial()).toList();
  }

  static List<TestVectors> polynomials() {
    return TestVectors.of(Family.POLY);
  }

  @ParameterizedTest
  @MethodSource("files")
  void keyIdIsTheOneOfTheIndependentImplementation(TestVectors vectors) {
    assertThat(vectors.record().keyId().octets()).isEqualTo(vectors.keyId());
  }

  @ParameterizedTest
  @MethodSource("files")
  void theRecordPassesAllItsChecks(TestVectors vectors) {
    vectors.record().check(ModularPower.JAVA);
    vectors.record().checkSizes();
  }

  @ParameterizedTest
  @MethodSource("files")
  void everyDeviceFindsItsShareBehindItsVerificationValues(TestVectors vectors) {
    for (int device = 1; device <= vectors.record().threshold().n(); device++) {
      try (KeyShare share = vectors.share(device, PlainArithmetic.constant())) {
        share.checkAgainst(vectors.record());
      }
    }
  }

  @ParameterizedTest
  @MethodSource("withRows")
  void everyDeviceHoldsThePartOfItsColourInEveryRow(TestVectors vectors) {
    PerfectHashFamily phf = vectors.record().phf();

    for (int device = 1; device <= vectors.record().threshold().n(); device++) {
      List<BigInteger> held = vectors.shareValues(device);
      for (int row = 0; row < phf.size(); row++) {
        assertThat(held.get(row))
            .isEqualTo(vectors.dealerRows().get(row).get(phf.colour(row, device)));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("withRows")
  void thePartsOfEveryRowMakeThePrivateExponent(TestVectors vectors) {
    BigInteger lambda = vectors.key("lambda_");

    for (List<BigInteger> row : vectors.dealerRows()) {
      BigInteger joined =
          vectors.record().family() == Family.ADD
              ? row.stream().reduce(BigInteger.ZERO, BigInteger::add)
              : row.stream().reduce(BigInteger.ONE, BigInteger::multiply);
      assertThat(joined.mod(lambda)).isEqualTo(vectors.key("d"));
    }
  }

  @ParameterizedTest
  @MethodSource("polynomials")
  void everyDeviceHoldsItsValueOfThePolynomialThatIsTheExponentAtZero(TestVectors vectors) {
    BigInteger m = vectors.key("m");
    List<BigInteger> coefficients = vectors.dealerPolynomial();

    assertThat(coefficients).hasSize(vectors.record().threshold().t());
    assertThat(coefficients.get(0)).isEqualTo(vectors.key("d").mod(m));
    for (int device = 1; device <= vectors.record().threshold().n(); device++) {
      BigInteger value = BigInteger.ZERO;
      for (int power = 0; power < coefficients.size(); power++) {
        BigInteger x = BigInteger.valueOf(device).pow(power);
        value = value.add(coefficients.get(power).multiply(x));
      }
      assertThat(vectors.shareValues(device)).containsExactly(value.mod(m));
    }
  }
}
