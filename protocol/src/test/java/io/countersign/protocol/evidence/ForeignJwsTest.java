package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.jwk.RSAKey;
import io.countersign.protocol.testing.ExternalFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.text.ParseException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the JWS samples of RFC 7520 against our parser and signature check. None has one of our
 * {@code typ} values, so the parser rejects them all, and the signatures are checked separately.
 */
class ForeignJwsTest {
  private static final String RS256 = "rfc7520/jws/4_1.rsa_v15_signature.json";

  static List<Path> samples() {
    return ExternalFiles.in("rfc7520/jws");
  }

  @ParameterizedTest
  @MethodSource("samples")
  void takesNoSampleForEvidence(Path file) {
    JsonNode output = ExternalFiles.json("rfc7520/jws/" + file.getFileName()).path("output");
    assertThat(output).isNotEmpty();
    for (JsonNode form : output) {
      String text = form.isTextual() ? form.asText() : form.toString();
      assertThatThrownBy(() -> Jws.parse(text, SigningRequest.TYPE, Jws.MAX_CHARS))
          .isInstanceOfSatisfying(
              EvidenceException.class, e -> assertThat(e.check()).isEqualTo("jws"));
    }
  }

  @Test
  void verifiesTheRs256Sample() throws JOSEException, ParseException {
    verify(ExternalFiles.json(RS256));
    JsonNode pss = ExternalFiles.json("rfc7520/jws/4_2.rsa-pss_signature.json");
    assertThatThrownBy(() -> verify(pss))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining("PS384");
  }

  @Test
  void tellsAFinishedSampleFromASigningInput() {
    byte[] finished = octets(RS256, "/output/compact");
    byte[] unencoded = octets("rfc7520/rfc7797/4.2.hmac-sha2_b64_false.json", "/signing/sig-input");

    assertThat(ContentKind.of(finished)).isEqualTo(ContentKind.JWS);
    assertThat(ContentKind.ofSigningInput(finished)).isEmpty();
    assertThat(ContentKind.of(unencoded)).isEqualTo(ContentKind.JWS);
    assertThat(ContentKind.ofSigningInput(unencoded)).contains(ContentKind.JWS);
  }

  private static byte[] octets(String file, String pointer) {
    return ExternalFiles.json(file).at(pointer).asText().getBytes(StandardCharsets.UTF_8);
  }

  /** As {@link Jws#parse} would have read it, were the header one of ours. */
  private static void verify(JsonNode sample) throws JOSEException, ParseException {
    String text = sample.at("/output/compact").asText();
    JWSObject read = JWSObject.parse(text);
    RSAKey key = RSAKey.parse(sample.at("/input/key").toString());
    RSAPublicKey rsa = key.toRSAPublicKey();
    Ring.Agent agent = new Ring.Agent("a", Ring.serial(rsa), "d", "n", rsa, 1, false, Set.of());
    new Jws(
            text,
            read.getHeader().getAlgorithm().getName(),
            "JWT",
            read.getHeader().getKeyID(),
            Octets.of(read.getPayload().toBytes()))
        .verify("RS256", key.getKeyID(), agent::verify, "sig");
  }
}
