package io.countersign.deploy.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.engine.Engines;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrimitivesIT {
  @Test
  void comparesEachStepWithABareExponentiation() {
    List<Row> rows = new Primitives(Engines.best()).measure(2048, 5);

    assertThat(rows)
        .extracting(Row::name)
        .containsExactly(
            "partial signature, RSA-2048 / bare exponentiation",
            "proof, RSA-2048 / bare exponentiation",
            "verification of a proof, RSA-2048 / bare exponentiation");
    assertThat(rows).extracting(Row::target).containsExactly(1.05, 1.3, 1.7);
    // Each step includes one full exponentiation; only verification may approach two.
    assertThat(rows).allMatch(row -> row.ratio() > 0.95 && row.ratio() < 4);
    assertThat(rows)
        .allMatch(
            row -> row.verdict().equals(row.ratio() <= row.target() ? "PASS" : "FALLS SHORT"));
  }
}
