package io.countersign.protocol.evidence.internal.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

/** The keys with which an issuer signs tokens: RSA of 2048 to 4096 bits, with exponent 65537. */
public final class IssuerKeys {
  static final BigInteger EXPONENT = BigInteger.valueOf(65_537);
  private static final String CHECK = "oidc:keys";

  private IssuerKeys() {}

  /** Returns true for such a key's modulus, in lower-case hex without leading zeros. */
  public static boolean isModulus(String hex) {
    return hex.length() % 2 == 0 && hex.matches("[89a-f][0-9a-f]{510,1022}[13579bdf]");
  }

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
          && number(key, "e").equals(EXPONENT)) {
        String modulus = number(key, "n").toString(16);
        if (isModulus(modulus)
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
