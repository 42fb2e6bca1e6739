package io.countersign.service.internal.ops;

import static io.countersign.service.internal.ops.Bench.DATA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.service.internal.policy.Consistency;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContextAndRewrapTest {
  private static final String LABEL = "k { mechanism = A256GCM }";

  private static byte[] run(Bench bench, String op, byte[] data, String context) {
    Input input = new Input(data, null, 0, Duration.ZERO, context.getBytes(UTF_8));
    return ((Result.Data) bench.operations.perform(bench.call(op), input)).bytes();
  }

  private static String rule(String ops, String terms) {
    return "{ who = app, op = [%s], from = a, to = b, type = doc, %s },".formatted(ops, terms);
  }

  @ParameterizedTest
  @CsvSource({
    "A256GCM,true",
    "A256GCM,false",
    "A256CBC-HS512,true",
    "A256CBC-HS512,false",
    "ECDH-ES,true",
    "ECDH-ES,false"
  })
  void rewrapMovesToTheCurrentKeyAndKeepsTheContext(String mechanism, boolean managed) {
    try (Bench bench = new Bench(mechanism, "encrypt, decrypt, rewrap", managed)) {
      byte[] old = run(bench, "encrypt", DATA, "row 1");
      String next = mechanism.equals("A256GCM") ? "ECDH-ES" : "A256GCM";
      String rules = Bench.rules("encrypt, decrypt, rewrap", managed);
      bench.change(
          "k { mechanism = %s, former-mechanisms = [%s] }".formatted(next, mechanism), rules);
      byte[] moved = run(bench, "rewrap", old, "row 1");
      for (String wrong : new String[] {"", "row 2"}) {
        assertThatThrownBy(() -> run(bench, "rewrap", old, wrong))
            .hasMessageContaining("cannot be decrypted");
        assertThatThrownBy(() -> run(bench, "decrypt", moved, wrong))
            .hasMessageContaining("cannot be decrypted");
      }

      bench.change("k { mechanism = %s }".formatted(next), rules);
      assertThat(run(bench, "decrypt", moved, "row 1")).isEqualTo(DATA);
      assertThatThrownBy(() -> run(bench, "decrypt", old, "row 1"))
          .hasMessageContaining("cannot be decrypted");
    }
  }

  @Test
  void rewrapIsARightOfItsOwnAndCountsAsNoReader() {
    try (Bench bench = new Bench("A256GCM", "encrypt, decrypt", true)) {
      byte[] old = bench.run("encrypt", DATA);
      assertThatThrownBy(() -> bench.run("rewrap", old)).hasMessageContaining("no rule lets");

      bench.change(
          LABEL + ", n { mechanism = A256GCM }", rule("rewrap", "label = n, former-labels = [k]"));
      Call call = bench.call("rewrap");
      bench.operations.performAll(call, Collections.nCopies(3, Input.of(old)));
      assertThat(call.keys()).map(uid -> uid.substring(0, 3)).containsExactly("k:1", "n:1");
      assertThatThrownBy(() -> bench.run("decrypt", old)).hasMessageContaining("no rule lets");
      assertThat(Consistency.warnings(bench.policy))
          .singleElement()
          .asString()
          .contains("no rule accepts the output of 'rewrap");
    }
  }

  @Test
  void aRequiredContextLeavesEarlierDataReadable() {
    try (Bench bench = new Bench("A256GCM", "encrypt", true)) {
      byte[] old = bench.run("encrypt", DATA);
      String strict = rule("encrypt, decrypt", "label = k, require-context = true");
      bench.change(LABEL, strict);

      assertThatThrownBy(() -> bench.run("encrypt", DATA))
          .hasMessageContaining("requires a context");
      assertThat(run(bench, "decrypt", run(bench, "encrypt", DATA, "r"), "r")).isEqualTo(DATA);
      assertThat(bench.run("decrypt", old)).isEqualTo(DATA);
      assertThatThrownBy(() -> run(bench, "decrypt", old, "r"))
          .hasMessageContaining("cannot be decrypted");
      assertThatThrownBy(() -> bench.change(LABEL, rule("encrypt", "label = k") + strict))
          .hasMessageContaining("on other terms");
    }
  }
}
