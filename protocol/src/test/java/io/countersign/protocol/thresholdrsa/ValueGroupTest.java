package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the moduli and the members of both groups on small numbers. */
class ValueGroupTest {
  @Test
  void theModulusIsOddAndAtLeastThree() {
    assertThat(units(3).modulus()).isEqualTo(3);
    for (int modulus : new int[] {-3, 0, 1, 2, 4}) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> units(modulus))
          .withMessage("need an odd modulus of at least 3");
    }
  }

  @Test
  void theUnitsAreTheCoprimeNumbersBelowTheModulus() {
    ValueGroup group = units(15);
    List<Integer> members = new ArrayList<>();
    for (int y = -16; y <= 31; y++) {
      if (group.contains(BigInteger.valueOf(y))) {
        members.add(y);
      }
    }

    assertThat(members).containsExactly(1, 2, 4, 7, 8, 11, 13, 14);
  }

  @Test
  void aSignedResidueOutOfRangeIsReportedWithItsSide() {
    assertOutOfRange(-1, "not positive");
    assertOutOfRange(0, "not positive");
    assertOutOfRange(541, "above");
    assertOutOfRange(1080, "above");
    assertOutOfRange(1081, "not below N");
  }

  private static ValueGroup units(int modulus) {
    return ValueGroup.of(Family.PLAIN, BigInteger.valueOf(modulus), ModularPower.JAVA);
  }

  private static void assertOutOfRange(int y, String side) {
    ValueGroup group = new SignedQuadraticResidues(Toy.N, ModularPower.JAVA);
    CheckFailed failed =
        Checks.assertFails("partial:range", () -> group.check("partial", BigInteger.valueOf(y)));
    assertThat(failed.detail()).isEqualTo("the value is outside 1 to (N-1)/2: " + side);
  }
}
