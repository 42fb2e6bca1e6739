package io.countersign.service.internal.ops;

import static io.countersign.service.internal.ops.Bench.DATA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.util.Base64URL;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.keys.KeyInfo;
import io.countersign.service.internal.keys.TestKeys;
import io.countersign.service.internal.storage.MemoryStorage;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a service still opens with nothing but its root key. */
class LostStoreIT {
  private static final String OPS = "encrypt, decrypt";

  private static String rotate(Bench bench) {
    return bench.keys.rotate(bench.label(), "officer").uid();
  }

  private static String current(Bench bench) {
    return bench.keys.current(bench.label(), "").uid();
  }

  @ParameterizedTest
  @ValueSource(strings = {"A256GCM", "A256CBC-HS512", "ECDH-ES"})
  void managedDataOpensAndItsLabelCatchesUp(String mechanism) {
    try (Bench bench = new Bench(mechanism, OPS, true)) {
      byte[] first = bench.run("encrypt", DATA);
      rotate(bench);
      String third = rotate(bench);
      byte[] last = bench.run("encrypt", DATA);
      assertThat(bench.keys.storeOnly()).isEmpty();
      bench.loseTheStore();

      assertThat(bench.run("decrypt", last)).isEqualTo(DATA);
      assertThat(bench.run("decrypt", first)).isEqualTo(DATA);
      assertThat(current(bench)).isEqualTo(third);
    }
  }

  @ParameterizedTest
  @CsvSource({"HS256, mac, verify-mac", "HS512, mac, verify-mac", "ES256, sign, verify"})
  void signaturesStayValid(String mechanism, String make, String check) {
    try (Bench bench = new Bench(mechanism, make + ", " + check, true)) {
      byte[] signed = bench.run(make, DATA);
      bench.loseTheStore();

      assertThat(bench.isValid(bench.call(check), signed, null)).isTrue();
    }
  }

  @Test
  void rotationsGiveTheSameKeysAgainSoThatUnmanagedDataOpens() {
    try (Bench bench = new Bench("A256GCM", OPS, false)) {
      rotate(bench);
      String second = rotate(bench);
      byte[] sealed = bench.run("encrypt", DATA);
      bench.loseTheStore();

      rotate(bench);
      assertThatThrownBy(() -> bench.run("decrypt", sealed)).isInstanceOf(ServiceException.class);
      assertThat(rotate(bench)).isEqualTo(second);
      assertThat(bench.run("decrypt", sealed)).isEqualTo(DATA);
    }
  }

  @Test
  void aMergedStoreOpensUnmanagedDataAndLeavesTheCurrentKey() {
    MemoryStorage earlier = new MemoryStorage();
    try (Bench bench = new Bench("A256GCM", OPS, false)) {
      bench.keys.close();
      bench.keys = TestKeys.open(earlier);
      bench.operations = bench.at(Instant.EPOCH);
      rotate(bench);
      rotate(bench);
      byte[] sealed = bench.run("encrypt", DATA);
      bench.keys.rows("link").put("keys", 0, DATA);
      bench.loseTheStore();
      String current = current(bench);
      assertThatThrownBy(() -> bench.run("decrypt", sealed)).isInstanceOf(ServiceException.class);

      assertThat(bench.keys.merge(earlier, "link")).isTrue();

      assertThat(bench.run("decrypt", sealed)).isEqualTo(DATA);
      assertThat(current(bench)).isEqualTo(current);
      assertThat(bench.keys.rows("link").get("keys")).isPresent();
      earlier.put("key/k", earlier.get("key/k").orElseThrow().version(), DATA);
      assertThat(bench.keys.merge(earlier, "link")).isFalse();
    }
  }

  @Test
  void aFormerMechanismOpensAlthoughItsNumberIsTaken() {
    try (Bench bench = new Bench("A256GCM", OPS, true)) {
      byte[] sealed = bench.run("encrypt", DATA);
      bench.change(
          "k { mechanism = ECDH-ES, former-mechanisms = [A256GCM] }", Bench.rules(OPS, true));
      bench.loseTheStore();
      String taken = current(bench);

      assertThat(bench.run("decrypt", sealed)).isEqualTo(DATA);
      assertThat(current(bench)).isEqualTo(taken);
    }
  }

  @Test
  void aKeyThatCannotBeDerivedIsListedAndThenReportedAsMissing() {
    try (Bench bench = new Bench("RS256", "sign, verify", true)) {
      byte[] signed = bench.run("sign", DATA);
      String uid = current(bench);
      assertThat(bench.keys.storeOnly()).map(KeyInfo::uid).containsExactly(uid);
      bench.loseTheStore();

      assertThatThrownBy(() -> bench.isValid(bench.call("verify"), signed, null))
          .isInstanceOfSatisfying(
              ServiceException.class, e -> assertThat(e.code()).isEqualTo("key-missing"))
          .hasMessageContaining(uid);
    }
  }

  @Test
  void aUidThatNoServiceMadeIsCorruptDataAndMovesNoLabel() {
    try (Bench bench = new Bench("A256GCM", OPS, true)) {
      String[] parts = new String(bench.run("encrypt", DATA), UTF_8).split("\\.", 2);
      String header = new Base64URL(parts[0]).decodeToString().replace("k:1-", "k:9-");
      byte[] altered = (Base64URL.encode(header) + "." + parts[1]).getBytes(UTF_8);

      assertThatThrownBy(() -> bench.run("decrypt", altered))
          .isInstanceOfSatisfying(
              ServiceException.class, e -> assertThat(e.code()).isEqualTo("decryption-failed"));
      assertThat(bench.keys.all(bench.label(), "")).hasSize(1);
    }
  }
}
