package io.countersign.protocol.evidence.internal.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

/** Reads the RSA keys that an OIDC issuer publishes, which verify the tokens of CI jobs. */
public final class JwkSets {
  private static final String CHECK = "oidc:keys";

  private JwkSets() {}

  /**
   * Returns the usable moduli of a JWK Set (RFC 7517), by key id.
   *
   * @throws EvidenceException if there is none
   */
  public static Map<String, String> read(byte[] jwks) {
    Map<String, String> keys = new TreeMap<>();
    for (JsonNode key : Json.read(CHECK, jwks, JsonNode.class).path("keys")) {
      if (key.path("kty").asText().equals("RSA")
          && key.path("kid").isTextual()
          && key.path("use").asText("sig").equals("sig")
          && key.path("alg").asText("RS256").equals("RS256")
          && number(key, "e").equals(IssuerKeys.EXPONENT)) {
        String modulus = number(key, "n").toString(16);
        if (IssuerKeys.isModulus(modulus)
            && !keys.computeIfAbsent(key.path("kid").asText(), id -> modulus).equals(modulus)) {
          throw new EvidenceException(CHECK, "two keys have the same id");
        }
      }
    }
    if (keys.isEmpty()) {
      throw new EvidenceException(
          CHECK,
          "this is no JWK Set with an RS256 key that has an id, 2048 to 4096 bits and exponent 65537");
    }
    return keys;
  }

  private static BigInteger number(JsonNode key, String field) {
    try {
      return new BigInteger(1, Base64.getUrlDecoder().decode(key.path(field).asText()));
    } catch (IllegalArgumentException e) {
      throw new EvidenceException(CHECK, "the field " + field + " of a key is not base64url");
    }
  }
}
