package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.math.BigInteger;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the integer exponents with which partial signatures are combined. */
class InterpolationTest {
  @Test
  void onlyTheFactorialsOf2To255NameANumberOfDevices() {
    assertThat(Interpolation.devicesOf(BigInteger.TWO)).isEqualTo(2);
    assertThat(Interpolation.devicesOf(Interpolation.delta(255))).isEqualTo(255);
    assertThat(Interpolation.devicesOf(Interpolation.delta(256))).isZero();
    assertThat(Interpolation.devicesOf(BigInteger.valueOf(7))).isZero();
  }

  @Test
  void aCoefficientIsNeverRounded() {
    // The coefficient of device 1 among 1 and 3 is delta * 3 / 2.
    List<Integer> signers = List.of(1, 3);

    assertThat(Interpolation.lagrange(BigInteger.valueOf(6), signers, 1)).isEqualTo(9);
    assertThatIllegalStateException()
        .isThrownBy(() -> Interpolation.lagrange(BigInteger.ONE, signers, 1));
  }

  @Test
  void theRootUsesTheSmallestSolutionOfItsEquation() {
    for (int epsilon = 1; epsilon < 7; epsilon++) {
      RsaRoot root = RsaRoot.of(BigInteger.valueOf(7), BigInteger.valueOf(epsilon));

      assertThat(2 * epsilon * root.a().intValue() + 7 * root.b().intValue()).isEqualTo(1);
      assertThat(root.a().intValue()).isBetween(-3, 3);
    }
  }
}
