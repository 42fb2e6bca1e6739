package io.countersign.client.ca.internal.acme;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.util.Base64URL;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * A JWS in the flattened JSON form (RFC 8555, section 6.2), not yet verified. Methods throw {@link
 * AcmeException} for what is malformed.
 */
public final class AcmeMessage {
  /** The largest message, in bytes. */
  public static final int MAX_BYTES = 32 * 1024;

  private final JsonNode parts;
  private final JsonNode header;
  private final byte[] payload;

  public AcmeMessage(JsonNode parts) {
    if (parts.size() != 3) {
      throw AcmeException.malformed(
          "a JWS has the members protected, payload and signature, and no others");
    }
    this.parts = parts;
    this.header = object(bytes(parts, "protected"));
    this.payload = bytes(parts, "payload");
    if (header.has("crit") || header.has("b64") || header.has("jwk") == header.has("kid")) {
      throw AcmeException.malformed("the header needs either jwk or kid, and neither crit nor b64");
    }
  }

  public static AcmeMessage parse(byte[] json) {
    return new AcmeMessage(object(json));
  }

  public Octets encoded() {
    return Octets.of(Json.write(parts));
  }

  /** Returns a string of the header; empty if it has none of that name. */
  public String header(String name) {
    return header.path(name).isTextual() ? header.path(name).asText() : "";
  }

  public boolean hasKey() {
    return header.has("jwk");
  }

  /** Returns the key in the header, once it has verified the signature. */
  public AccountKey selfSigned() {
    if (!hasKey()) {
      throw AcmeException.malformed("this message must have its key in the header, as jwk");
    }
    AccountKey key = AccountKey.parse(header.path("jwk").toString());
    key.verify(this);
    return key;
  }

  /** Returns true for a POST-as-GET. */
  public boolean isEmpty() {
    return payload.length == 0;
  }

  public JsonNode payload() {
    return object(payload);
  }

  /** Returns true if the message has a valid HMAC under this secret. */
  public boolean hasMac(byte[] secret) {
    try {
      return isSignedBy(new MACVerifier(secret));
    } catch (JOSEException otherAlgorithm) {
      return false;
    }
  }

  boolean isSignedBy(JWSVerifier verifier) throws JOSEException {
    JWSAlgorithm algorithm = JWSAlgorithm.parse(header("alg"));
    String input = text(parts, "protected") + "." + text(parts, "payload");
    return verifier.supportedJWSAlgorithms().contains(algorithm)
        && verifier.verify(
            new JWSHeader(algorithm),
            input.getBytes(StandardCharsets.US_ASCII),
            Base64URL.encode(bytes(parts, "signature")));
  }

  /** Returns a member that must be a string. */
  public static String text(JsonNode object, String name) {
    if (!object.path(name).isTextual()) {
      throw AcmeException.malformed("the member " + name + " must be a string");
    }
    return object.path(name).asText();
  }

  /** Decodes a member that must be base64url without padding. */
  public static byte[] bytes(JsonNode object, String name) {
    String text = text(object, name);
    if (text.length() % 4 == 1 || !text.matches("[\\w-]*")) {
      throw AcmeException.malformed("the member " + name + " must be base64url without padding");
    }
    return Base64.getUrlDecoder().decode(text);
  }

  public static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static JsonNode object(byte[] json) {
    try {
      return Json.readIgnoringUnknown("acme", json, ObjectNode.class);
    } catch (EvidenceException | ClassCastException e) {
      throw AcmeException.malformed("a JSON object in UTF-8 is expected, with each member once");
    }
  }
}
