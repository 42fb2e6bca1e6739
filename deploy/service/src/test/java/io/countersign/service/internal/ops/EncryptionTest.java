package io.countersign.service.internal.ops;

import static io.countersign.service.internal.ops.Bench.DATA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.crypto.AESDecrypter;
import com.nimbusds.jose.crypto.ECDHDecrypter;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.util.Base64URL;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.keys.KeyHandle;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.Key;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECFieldFp;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.crypto.SecretKey;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EncryptionTest {
  private static final String OPS = "encrypt, decrypt";

  private static void fails(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isExactlyInstanceOf(ServiceException.class)
        .hasMessageStartingWith("the data cannot be decrypted");
  }

  @ParameterizedTest
  @CsvSource({
    "A256GCM,true", "A256CBC-HS512,true", "ECDH-ES,true",
    "A256GCM,false", "A256CBC-HS512,false", "ECDH-ES,false"
  })
  void oldDataOpensAfterARotationAndAlteredDataNever(String mechanism, boolean managed) {
    try (Bench bench = new Bench(mechanism, OPS, managed)) {
      byte[] sealed = bench.run("encrypt", DATA);
      bench.keys.rotate(bench.label(), "test");

      assertThat(bench.run("decrypt", sealed)).isEqualTo(DATA);
      assertThat(bench.run("decrypt", bench.run("encrypt", new byte[0]))).isEmpty();
      for (int i = sealed.length - 1; i >= 0; i -= 3) {
        int at = i;
        fails(() -> bench.run("decrypt", Bench.flipped(sealed, at)));
        fails(() -> bench.run("decrypt", Arrays.copyOf(sealed, at)));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"A256GCM", "A256CBC-HS512", "ECDH-ES"})
  void anotherImplementationReadsTheJwe(String mechanism) throws Exception {
    try (Bench bench = new Bench(mechanism, OPS, true)) {
      JWEObject jwe = JWEObject.parse(new String(bench.run("encrypt", DATA), UTF_8));
      KeyHandle handle = bench.keys.current(bench.label(), "");
      Key key = handle.use((own, provider) -> own);
      jwe.decrypt(
          key instanceof SecretKey secret
              ? new AESDecrypter(secret)
              : new ECDHDecrypter((ECPrivateKey) key));

      assertThat(jwe.getPayload().toBytes()).isEqualTo(DATA);
      assertThat(jwe.getHeader().getKeyID()).isEqualTo(handle.uid());
      assertThat(jwe.getHeader().getCustomParams())
          .isEqualTo(Map.of("from", "a", "to", "b", "type", "doc"));
    }
  }

  @Test
  void dataOpensOnlyInItsDirectionAndTypeAndWithAnAcceptedLabelAndMechanism() {
    try (Bench bench = new Bench("A256GCM", OPS, true)) {
      byte[] sealed = bench.run("encrypt", DATA);
      String saved = "\ufeff" + new String(sealed, UTF_8) + " \r\n";
      assertThat(bench.run("decrypt", saved.getBytes(UTF_8))).isEqualTo(DATA);
      bench.change(
          "k { mechanism = ECDH-ES, former-mechanisms = [A256GCM] }", Bench.rules(OPS, true));
      assertThat(bench.run("encrypt", DATA)).asString(UTF_8).contains("..");
      assertThat(bench.run("decrypt", sealed)).isEqualTo(DATA);

      bench.keys.close(); // From here on, fetching a key would give another error.
      assertThatThrownBy(() -> bench.run("decrypt", sealed)).hasMessageContaining("sealed");
      fails(() -> bench.run(bench.call("decrypt", "b", "a", "doc"), sealed));
      fails(() -> bench.run(bench.call("decrypt", "a", "b", "small"), sealed));
      bench.change("k { mechanism = ECDH-ES }", Bench.rules(OPS, true));
      fails(() -> bench.run("decrypt", sealed));
      bench.change("j { mechanism = A256GCM }", Bench.rules(OPS, true).replace("= k", "= j"));
      Call call = bench.call("decrypt");
      fails(() -> bench.run(call, sealed));
      assertThat(call.rejection()).hasValue("the rule does not accept the label or mechanism");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"zip\":\"DEF\"", "\"jku\":\"x\"", "\"crit\":[]", "\"to\":\"b\""})
  void aHeaderCannotSteerTheReader(String member) {
    String json =
        "{\"alg\":\"A256KW\",\"enc\":\"A256GCM\",\"kid\":\"k\",\"from\":\"a\",\"to\":\"b\",\"type\":\"t\",%s}";
    assertThat(Header.decode(Compact.encode(json.formatted("\"typ\":\"x\"").getBytes(UTF_8))).to())
        .isEqualTo("b");
    assertThatThrownBy(() -> Header.decode(Compact.encode(json.formatted(member).getBytes(UTF_8))))
        .isInstanceOf(Rejected.class);
  }

  @Test
  void anEphemeralKeyOutsideTheFieldFailsLikeAnyOtherData() throws Exception {
    try (Bench bench = new Bench("ECDH-ES", OPS, true)) {
      String[] parts = new String(bench.run("encrypt", DATA), UTF_8).split("\\.", 2);
      Base64URL x =
          JWEHeader.parse(new Base64URL(parts[0])).getEphemeralPublicKey().toECKey().getX();
      BigInteger p = ((ECFieldFp) Curve.P_256.toECParameterSpec().getCurve().getField()).getP();
      Base64URL congruent = Base64URL.encode(x.decodeToBigInteger().add(p.shiftLeft(8)));
      String header =
          new Base64URL(parts[0]).decodeToString().replace(x.toString(), congruent.toString());

      fails(
          () -> bench.run("decrypt", (Base64URL.encode(header) + "." + parts[1]).getBytes(UTF_8)));
    }
  }

  @Test
  void aStreamCannotBeCutExtendedOrOpenedByItsFirstLine() throws IOException {
    try (Bench bench = new Bench("A256GCM", OPS, true)) {
      byte[] data = Bench.large(1_600_000);
      byte[] sealed = bench.stream(bench.call("encrypt"), data);
      int line = Compact.indexOf(sealed, '\n', 0, sealed.length) + 1;

      assertThat(bench.stream(bench.call("decrypt"), sealed)).isEqualTo(data);
      for (int end :
          List.of(
              line,
              line + 40,
              line + 20 * Segments.SEGMENT,
              sealed.length - 1,
              sealed.length + 1)) {
        fails(() -> bench.stream(bench.call("decrypt"), Arrays.copyOf(sealed, end)));
      }
      fails(() -> bench.stream(bench.call("decrypt"), Bench.flipped(sealed, 1_500_000)));
      assertThatThrownBy(() -> bench.stream(bench.call("encrypt"), new byte[(2 << 20) + 1]))
          .hasMessageContaining("at most 2097152 bytes");
      byte[] largestWhole = bench.stream(bench.call("encrypt"), new byte[Plaintext.IN_MEMORY]);
      assertThat(bench.stream(bench.call("decrypt"), largestWhole)).hasSize(Plaintext.IN_MEMORY);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 1_200_000})
  void translationChangesKeyAndDirection(int size) throws IOException {
    try (Bench bench = new Bench("A256GCM", OPS, true)) {
      bench.change(
          "k { mechanism = A256GCM }, j { mechanism = A256CBC-HS512 }",
          Bench.rules(OPS, true)
              + """
              { who = app, op = translate, from = a, via = b, to = c, type = doc
                incoming { label = k }, outgoing { label = j } }
              { who = app, op = decrypt, from = b, to = c, type = doc, label = j }
              """);
      byte[] data = Bench.large(size);
      Call call = bench.call("translate", "a", "c", "doc");
      byte[] passed = bench.stream(call, bench.stream(bench.call("encrypt"), data));

      assertThat(call.mechanisms()).containsExactly("A256GCM", "A256CBC-HS512");
      assertThat(bench.stream(bench.call("decrypt", "b", "c", "doc"), passed)).isEqualTo(data);
      fails(() -> bench.stream(bench.call("decrypt"), passed));
    }
  }

  @Test
  void unmanagedGcmStopsAtItsLimitUntilARotation() {
    try (Bench bench = new Bench("A256GCM", OPS, false)) {
      String row = NonceBudget.row(bench.keys.current(bench.label(), "").uid());
      long spent = NonceBudget.LIMIT - NonceBudget.BLOCK;
      bench.keys.rows("ops").put(row, 0, ByteBuffer.allocate(8).putLong(spent).array());
      assertThat(bench.run("encrypt", DATA)).hasSize(12 + DATA.length + 16);

      bench.operations = bench.at(Instant.EPOCH);
      assertThatThrownBy(() -> bench.run("encrypt", DATA)).hasMessageContaining("rotate");
      bench.keys.rotate(bench.label(), "test");
      assertThat(bench.run("encrypt", DATA)).isNotEmpty();
    }
  }

  @Test
  void randomBytesHaveTheSizeOfTheirType() {
    try (Bench bench = new Bench("A256GCM", OPS, true)) {
      bench.change("", "{ who = app, op = random, from = a, to = a, type = small }");
      Call call = bench.call("random", "a", "a", "small");
      Result result = bench.operations.perform(call, new Input(DATA, null, 16, Duration.ZERO));

      assertThat(((Result.Data) result).bytes()).hasSize(16).isNotEqualTo(new byte[16]);
      for (int size : List.of(0, 17)) {
        assertThatThrownBy(
                () -> bench.operations.perform(call, new Input(DATA, null, size, Duration.ZERO)))
            .isInstanceOf(ServiceException.class);
      }
    }
  }
}
