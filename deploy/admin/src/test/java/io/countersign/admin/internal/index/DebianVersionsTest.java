package io.countersign.admin.internal.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DebianVersionsTest {
  @Test
  void ordersAsDpkgDoes() {
    List<String> rising =
        List.of(
            "0.9 1~~ 1~~a 1~ 1-1~bpo 1-1 1-1+b1 1-2 1-10 1A 1a 1+ 1-1-1 1. 1.1 1.9 1.10 99999999999999999998 99999999999999999999 1:0 2:0 10:0"
                .split(" ", -1));
    for (int i = 0; i < rising.size(); i++) {
      for (int j = 0; j < rising.size(); j++) {
        assertThat(Integer.signum(DebianVersions.compare(rising.get(i), rising.get(j))))
            .as("%s and %s", rising.get(i), rising.get(j))
            .isEqualTo(Integer.compare(i, j));
      }
    }
  }

  @Test
  void zerosDoNotCount() {
    assertThat(DebianVersions.compare("0:1.01-0", "1.1")).isZero();
  }
}
