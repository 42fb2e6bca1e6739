package io.countersign.service.internal.ops;

import static io.countersign.service.internal.ops.Bench.APP;
import static io.countersign.service.internal.ops.Bench.DATA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import io.countersign.client.ToBeSigned;
import io.countersign.service.internal.policy.Caller;
import java.io.IOException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SigningTest {
  private static final byte[] LARGE = Bench.large(1_100_000);

  @ParameterizedTest
  @CsvSource({
    "HS256,mac,verify-mac,true", "HS512,mac,verify-mac,false",
    "ES256,sign,verify,true", "ES256,sign,verify,false"
  })
  void oldSignaturesHoldForTheirDataOnly(
      String mechanism, String make, String check, boolean managed) throws IOException {
    try (Bench bench = new Bench(mechanism, make + "," + check, managed)) {
      byte[] signature = bench.run(make, DATA);
      byte[] detached = bench.stream(bench.call(make), LARGE);
      bench.keys.rotate(bench.label(), "test");

      assertThat(bench.isValid(bench.call(check), DATA, signature)).isTrue();
      assertThat(bench.isValid(bench.call(check), Bench.flipped(DATA, 0), signature)).isFalse();
      assertThat(bench.isValid(bench.call(check), DATA, Arrays.copyOf(signature, 16))).isFalse();
      assertThat(bench.isValidStream(check, LARGE, detached)).isTrue();
      assertThat(bench.isValidStream(check, Arrays.copyOf(LARGE, 1_099_999), detached)).isFalse();
      if (managed) {
        assertThat(bench.isValid(bench.call(check), signature, null)).isTrue();
        assertThat(bench.isValid(bench.call(check, "b", "a", "doc"), signature, null)).isFalse();
      }
    }
  }

  @Test
  void thePublishedKeysVerifyADetachedJws() throws Exception {
    try (Bench bench = new Bench("ES256", "sign", true)) {
      String text = new String(bench.stream(bench.call("sign"), LARGE), UTF_8);
      JWSObject jws = JWSObject.parse(text, new Payload(LARGE));
      JWK key = published(bench, jws);

      assertThat(key.isPrivate()).isFalse();
      assertThat(jws.verify(new ECDSAVerifier(key.toECKey()))).isTrue();
      assertThat(bench.operations.jwks(bench.policy, Caller.named("local:stranger")))
          .isEqualTo("{\"keys\":[]}");
    }
  }

  private static JWK published(Bench bench, JWSObject jws) throws ParseException {
    return JWKSet.parse(bench.operations.jwks(bench.policy, APP))
        .getKeyByKeyId(jws.getHeader().getKeyID());
  }

  private static Bench withRingKey() {
    Bench bench = new Bench("ES256", "sign", true);
    bench.change("", Bench.rules("sign, verify", true).replace("label = k", "ring-key = main"));
    return bench;
  }

  private static String pending(Bench bench) {
    bench.ring.state = "collecting";
    return ((Result.Pending) bench.operations.perform(bench.call("sign"), Input.of(DATA)))
        .status()
        .id();
  }

  private static Result poll(Bench bench, Caller caller, String id) {
    return bench.operations.poll(bench.policy, caller, id, Duration.ZERO);
  }

  @Test
  void aRingSignatureSurvivesRetriesAndRestartsAndGoesOnlyToItsCaller() throws Exception {
    try (Bench bench = withRingKey()) {
      String id = pending(bench);
      bench.operations = bench.at(Instant.EPOCH);
      assertThat(pending(bench)).isEqualTo(id);
      assertThat(bench.ring.submitted.values())
          .extracting(ToBeSigned::name)
          .containsExactly("local:app: sign doc from a to b");

      bench.ring.state = "signed";
      assertThatThrownBy(() -> poll(bench, Caller.named("local:other"), id))
          .hasMessageContaining("no such request");
      byte[] signed = ((Result.Data) poll(bench, APP, id)).bytes();
      JWSObject jws = JWSObject.parse(new String(signed, UTF_8));
      assertThat(jws.verify(new RSASSAVerifier(published(bench, jws).toRSAKey()))).isTrue();
      assertThat(jws.getPayload().toBytes()).isEqualTo(DATA);
      assertThat(bench.run("sign", DATA)).isEqualTo(signed);
      assertThat(bench.isValid(bench.call("verify"), signed, null)).isTrue();
      assertThat(bench.isValid(bench.call("verify", "b", "a", "doc"), signed, null)).isFalse();
      assertThat(bench.isValidStream("verify", LARGE, bench.stream(bench.call("sign"), LARGE)))
          .isTrue();

      bench.ring.lies = true;
      assertThatThrownBy(() -> poll(bench, APP, id)).hasMessageContaining("does not verify");
      bench.change("k { mechanism = ES256 }", Bench.rules("verify", true));
      assertThatThrownBy(() -> poll(bench, APP, id)).hasMessageContaining("no rule lets");
    }
  }

  @Test
  void aRefusedCallCanBeMadeAgainAndOldTicketsAreRemoved() {
    try (Bench bench = withRingKey()) {
      String id = pending(bench);
      bench.ring.state = "refused";
      assertThatThrownBy(() -> poll(bench, APP, id)).hasMessageContaining("is refused");
      String second = pending(bench);
      assertThat(second).isNotEqualTo(id);

      bench.operations = bench.at(Instant.EPOCH.plus(Duration.ofDays(3)));
      assertThat(pending(bench)).isNotEqualTo(second);
      assertThat(bench.tickets.rows).hasSize(3);
    }
  }
}
