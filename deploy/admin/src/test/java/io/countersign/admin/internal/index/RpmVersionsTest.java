package io.countersign.admin.internal.index;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RpmVersionsTest {
  @Test
  void ordersAsRpmDoes() {
    String[] ascending =
        """
        a-1 1.0~~-1 1.0~rc1~git-1 1.0~rc1-1 1.0~rc1^git-1 1.0~rc2-1 1.0-1 1.0-1.el9 1.0-2 1.0-10
        1.0^-1 1.0^git1~pre-1 1.0^git1-1 1.0^2-1 1.0A-1 1.0a-1 1.0aa-1 1.0.0-1 1.9-1 1.10-1
        99999999999999999999-1 100000000000000000000-1 1:0-1 2:0-1 10:0-1
        """
            .strip()
            .split("\\s+", -1);
    for (int i = 0; i < ascending.length; i++) {
      for (int j = 0; j < ascending.length; j++) {
        assertThat(Integer.signum(RpmVersions.compare(ascending[i], ascending[j])))
            .as("%s against %s", ascending[i], ascending[j])
            .isEqualTo(Integer.compare(i, j));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"0:1-1, 1-1", "1.01-1, 1.1-1", "1_0-1, 1.0-1", "1.a-1, 1a-1", "1.-1, 1-1"})
  void separatorsAndLeadingZerosDoNotCount(String one, String other) {
    assertThat(RpmVersions.compare(one, other)).isZero();
  }
}
