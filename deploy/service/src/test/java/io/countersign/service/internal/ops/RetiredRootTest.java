package io.countersign.service.internal.ops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Data of a lost store, after the root key was rotated and the earlier one retired. */
class RetiredRootTest {
  private static final String OPS = "encrypt, decrypt, rewrap";

  private int minRootVersion = 1;

  private static void set(Bench bench, String setting) {
    bench.change(
        "k { mechanism = A256GCM, retired-roots = " + setting + " }", Bench.rules(OPS, true));
  }

  @Test
  void whatWasReadBeforeStillOpensUnlessThePolicyForbidsIt() {
    try (Bench bench = new Bench("A256GCM", OPS, true)) {
      byte[] sealed = bench.run("encrypt", Bench.DATA);
      bench.loseTheStoreAndRotateTheRoot(() -> minRootVersion);
      assertThat(bench.run("decrypt", sealed)).isEqualTo(Bench.DATA);

      minRootVersion = 2;
      assertThat(bench.run("decrypt", sealed)).isEqualTo(Bench.DATA);
      set(bench, "none");
      assertThatThrownBy(() -> bench.run("decrypt", sealed)).hasMessageContaining("retired root");
    }
  }

  @Test
  void whatNobodyHasReadOpensByTheAdviceAndCanBeRewrapped() {
    try (Bench bench = new Bench("A256GCM", OPS, true)) {
      byte[] sealed = bench.run("encrypt", Bench.DATA);
      minRootVersion = 2;
      bench.loseTheStoreAndRotateTheRoot(() -> minRootVersion);
      assertThatThrownBy(() -> bench.run("decrypt", sealed))
          .hasMessageContaining("'retired-roots = all' for the label k");

      set(bench, "all");
      byte[] moved = bench.run("rewrap", sealed);
      set(bench, "seen");

      assertThat(bench.run("decrypt", moved)).isEqualTo(Bench.DATA);
      assertThatThrownBy(() -> bench.run("decrypt", sealed)).hasMessageContaining("retired root");
    }
  }
}
