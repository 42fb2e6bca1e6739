package io.countersign.service.internal.ops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.service.internal.ServiceException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetirementTest {
  private static void retire(Bench bench, String mechanism, String rules, int below) {
    bench.change("k { mechanism = %s, min-version = %d }".formatted(mechanism, below), rules);
    bench.keys.retireBelow(bench.policy::minVersion);
  }

  private static void refused(String code, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(ServiceException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @ParameterizedTest
  @CsvSource({"true, key-retired", "false, decryption-failed"})
  void dataOpensAgainWhenThePolicyTakesTheRetirementBack(boolean managed, String code) {
    String rules = Bench.rules("encrypt, decrypt", managed);
    try (Bench bench = new Bench("A256GCM", "encrypt, decrypt", managed)) {
      byte[] first = bench.run("encrypt", Bench.DATA);
      retire(bench, "A256GCM", rules, 2);
      refused("key-retired", () -> bench.run("encrypt", Bench.DATA));
      bench.keys.rotate(bench.label(), "officer");
      assertThat(bench.run("decrypt", bench.run("encrypt", Bench.DATA))).isEqualTo(Bench.DATA);
      refused(code, () -> bench.run("decrypt", first));

      retire(bench, "A256GCM", rules, 1);
      assertThat(bench.run("decrypt", first)).isEqualTo(Bench.DATA);
    }
  }

  @Test
  void aRetiredKeyIsNotDerivedAgain() {
    try (Bench bench = new Bench("ES256", "sign, verify", true)) {
      byte[] signed = bench.run("sign", Bench.DATA);
      bench.loseTheStore();
      retire(bench, "ES256", Bench.rules("sign, verify", true), 2);

      refused("key-retired", () -> bench.isValid(bench.call("verify"), signed, null));
      assertThat(bench.keys.search(key -> key.label().equals("k"))).isEmpty();
    }
  }
}
