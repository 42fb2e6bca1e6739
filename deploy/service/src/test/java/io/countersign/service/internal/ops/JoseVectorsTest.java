package io.countersign.service.internal.ops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEEncrypter;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.AESEncrypter;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.OctetSequenceKeyGenerator;
import io.countersign.protocol.testing.ExternalFiles;
import io.countersign.protocol.testing.MutatedTokens;
import io.countersign.service.internal.policy.DataType;
import io.countersign.service.internal.policy.Mechanism;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs tokens that the service did not make, and seeded mutations of them, below the check of the
 * header.
 */
class JoseVectorsTest {
  private static final long SEED = 7516;
  private static final String CLEAR = "an invoice that is longer than two blocks";

  @ParameterizedTest
  @EnumSource(names = {"A256GCM", "A256CBC_HS512", "ECDH_ES"})
  void opensAJweAndNoMutationOfIt(Mechanism mechanism) throws Exception {
    boolean agrees = mechanism == Mechanism.ECDH_ES;
    SecureRandom random = MutatedTokens.seeded(SEED);
    JWK jwk =
        agrees
            ? new ECKeyGenerator(Curve.P_256).secureRandom(random).generate()
            : new OctetSequenceKeyGenerator(256).secureRandom(random).generate();
    JWEEncrypter encrypter =
        agrees ? new ECDHEncrypter(jwk.toECKey()) : new AESEncrypter(jwk.toOctetSequenceKey());
    encrypter.getJCAContext().setSecureRandom(random);
    JWEHeader header =
        agrees
            ? new JWEHeader(JWEAlgorithm.ECDH_ES, EncryptionMethod.A256GCM)
            : new JWEHeader(JWEAlgorithm.A256KW, EncryptionMethod.parse(mechanism.toString()));
    JWEObject jwe = new JWEObject(header, new Payload(CLEAR));
    jwe.encrypt(encrypter);
    ECKey sender = agrees ? jwe.getHeader().getEphemeralPublicKey().toECKey() : null;
    Map<String, String> invalid = MutatedTokens.of(jwe.serialize(), SEED);

    try (Bench bench = new Bench(agrees ? "ECDH-ES" : "A256GCM", "decrypt", true)) {
      JWEObject wrapped =
          new JWEObject(
              new JWEHeader(JWEAlgorithm.ECDH_ES_A256KW, EncryptionMethod.A256GCM),
              new Payload(jwk.toJSONString()));
      wrapped.encrypt(new ECDHEncrypter(ECKey.parse(bench.keys.importKey())));
      bench.keys.put(bench.label(), wrapped.serialize(), "test");
      Keys.Version key = new Keys.Version(bench.keys.current(bench.label(), ""), mechanism);

      assertThat(open(key, sender, jwe.serialize())).contains(CLEAR);
      assertThat(invalid).hasSizeGreaterThan(70);
      invalid.forEach((name, text) -> assertThat(open(key, sender, text)).as(name).isEmpty());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HS256", "HS512", "ES256", "RS256", "PS256"})
  void verifiesValidJwsAndNoMutation(Mechanism mechanism) throws Exception {
    MutatedTokens.Tokens tokens = MutatedTokens.jws(mechanism.toString(), "\"kid\":\"k\"", SEED);

    for (var token : tokens.valid().entrySet()) {
      assertThat(verifies(mechanism, tokens.key(), token.getValue())).as(token.getKey()).isTrue();
    }
    assertThat(tokens.invalid()).hasSizeGreaterThan(70);
    for (var token : tokens.invalid().entrySet()) {
      assertThat(verifies(mechanism, tokens.key(), token.getValue())).as(token.getKey()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"4_1.rsa_v15_signature", "4_4.hmac-sha2_integrity_protection"})
  void verifiesTheSamplesOfRfc7520(String name) throws Exception {
    JsonNode sample = ExternalFiles.json("rfc7520/jws/" + name + ".json");
    Mechanism mechanism = Mechanism.named(sample.at("/input/alg").asText()).orElseThrow();
    JWK jwk = JWK.parse(sample.at("/input/key").toString());
    Key key =
        jwk instanceof RSAKey rsa ? rsa.toPublicKey() : jwk.toOctetSequenceKey().toSecretKey("MAC");

    assertThat(verifies(mechanism, key, sample.at("/output/compact").asText())).isTrue();
  }

  private static Optional<String> open(Keys.Version key, ECKey sender, String jwe) {
    try {
      byte[][] parts = Compact.split(jwe.getBytes(UTF_8), 5);
      Envelope.Sealed sealed =
          new Envelope.Sealed(
              Compact.decode(parts[2]), Compact.decode(parts[3]), Compact.decode(parts[4]));
      byte[] clear = Envelope.recover(key, Compact.decode(parts[1]), sender).open(parts[0], sealed);
      return Optional.of(new String(clear, UTF_8));
    } catch (GeneralSecurityException | Rejected e) {
      return Optional.empty();
    }
  }

  private static boolean verifies(Mechanism mechanism, Key key, String jws) throws Exception {
    try {
      byte[][] parts = Compact.split(jws.getBytes(UTF_8), 3);
      Compact.decode(parts[0]);
      DataType any = new DataType("any", DataType.Form.BYTES, 0, Long.MAX_VALUE);
      Accumulator accumulator = Accumulator.start(mechanism, key, null);
      new Message(parts[0], Plaintext.of(any, Compact.decode(parts[1]))).feed(accumulator::update);
      return accumulator.matches(Compact.decode(parts[2]));
    } catch (Rejected e) {
      return false;
    }
  }
}
