package io.countersign.service.internal.ops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import io.countersign.service.internal.keys.KeyHandle;
import io.countersign.service.internal.policy.DataType;
import io.countersign.service.internal.policy.Mechanism;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs Wycheproof's JOSE vectors, which include RFC 7520's, below the check of the header. */
class JoseVectorsTest {
  private static JsonNode groups(String resource) throws IOException {
    try (InputStream in = JoseVectorsTest.class.getResourceAsStream(resource)) {
      return new ObjectMapper().readTree(in).get("testGroups");
    }
  }

  @Test
  void encryption() throws Exception {
    int count = 0;
    for (JsonNode group : groups("/wycheproof/json_web_encryption_subset.json")) {
      boolean agrees = group.get("private").has("crv");
      try (Bench bench = new Bench(agrees ? "ECDH-ES" : "A256GCM", "decrypt", true)) {
        JWEObject wrapped =
            new JWEObject(
                new JWEHeader(JWEAlgorithm.ECDH_ES_A256KW, EncryptionMethod.A256GCM),
                new Payload(group.get("private").toString()));
        wrapped.encrypt(new ECDHEncrypter(ECKey.parse(bench.keys.importKey())));
        bench.keys.put(bench.label(), wrapped.serialize(), "test");
        KeyHandle key = bench.keys.current(bench.label(), "");
        for (JsonNode test : group.get("tests")) {
          String mechanism = agrees ? "ECDH-ES" : test.get("enc").asText();
          Keys.Version version = new Keys.Version(key, Mechanism.named(mechanism).orElseThrow());
          assertThat(open(version, test.get("jwe").asText()))
              .as(test.get("tcId").asText())
              .isEqualTo(isValid(test) ? test.get("pt").asText() : "rejected");
          count++;
        }
      }
    }
    assertThat(count).isEqualTo(25);
  }

  private static boolean isValid(JsonNode test) {
    return test.get("result").asText().equals("valid");
  }

  private static String open(Keys.Version key, String jwe) throws ParseException {
    try {
      byte[][] parts = Compact.split(jwe.getBytes(UTF_8), 5);
      ECKey sender =
          key.mechanism() == Mechanism.ECDH_ES
              ? JWEObject.parse(jwe).getHeader().getEphemeralPublicKey().toECKey()
              : null;
      Envelope.Sealed sealed =
          new Envelope.Sealed(
              Compact.decode(parts[2]), Compact.decode(parts[3]), Compact.decode(parts[4]));
      return HexFormat.of()
          .formatHex(
              Envelope.recover(key, Compact.decode(parts[1]), sender).open(parts[0], sealed));
    } catch (GeneralSecurityException | Rejected e) {
      return "rejected";
    }
  }

  @Test
  void signatures() throws Exception {
    // 346 and 350 use a PS256 key for PS384. 367 and 370 equal 357, but are marked invalid.
    // 372 and 373 allow characters outside base64url.
    Set<Integer> disputed = Set.of(346, 350, 367, 370, 372, 373);
    List<Integer> wrong = new ArrayList<>();
    int count = 0;
    for (JsonNode group : groups("/external/wycheproof/json_web_signature_test.json")) {
      Optional<Mechanism> mechanism = Mechanism.named(group.get("private").path("alg").asText());
      if (mechanism.isEmpty()) {
        continue;
      }
      ObjectNode jwk = (ObjectNode) group.get("private");
      jwk.remove("key_ops");
      Key key = verificationKey(JWK.parse(jwk.toString()));
      for (JsonNode test : group.get("tests")) {
        int id = test.get("tcId").asInt();
        if (!disputed.contains(id)
            && verifies(mechanism.get(), key, test.get("jws").asText()) != isValid(test)) {
          wrong.add(id);
        }
        count++;
      }
    }
    assertThat(wrong).isEmpty();
    assertThat(count).isGreaterThan(300);
  }

  private static Key verificationKey(JWK jwk) throws JOSEException {
    if (jwk instanceof RSAKey rsa) {
      return rsa.toPublicKey();
    }
    return jwk instanceof ECKey ec ? ec.toPublicKey() : jwk.toOctetSequenceKey().toSecretKey("MAC");
  }

  private static boolean verifies(Mechanism mechanism, Key key, String jws) throws Exception {
    try {
      byte[][] parts = Compact.split(jws.getBytes(UTF_8), 3);
      Compact.decode(parts[0]);
      DataType any = new DataType("any", DataType.Form.BYTES, 0, Long.MAX_VALUE);
      Accumulator accumulator = Accumulator.start(mechanism, key, null);
      new Message(parts[0], Clear.of(any, Compact.decode(parts[1]))).feed(accumulator::update);
      return accumulator.matches(Compact.decode(parts[2]));
    } catch (Rejected e) {
      return false;
    }
  }
}
