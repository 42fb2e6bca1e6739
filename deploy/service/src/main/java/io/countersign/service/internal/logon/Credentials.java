package io.countersign.service.internal.logon;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;

/** A name with its prefix and a password. Both are empty for a logon by client certificate. */
public record Credentials(String name, String password) {
  public static final Credentials CERTIFICATE = new Credentials("", "");

  /** Parses the body of a logon or renewal. An error never quotes it. */
  public static Credentials parse(byte[] body) {
    if (body.length == 0) {
      return CERTIFICATE;
    }
    try {
      JsonNode json = Json.read("logon", body, JsonNode.class);
      if (json.isObject() && json.isEmpty()) {
        return CERTIFICATE;
      }
      if (json.size() == 2 && json.path("name").isTextual() && json.path("password").isTextual()) {
        return new Credentials(json.path("name").asText(), json.path("password").asText());
      }
    } catch (EvidenceException mayQuoteThePassword) {
      throw Failures.malformed();
    }
    throw Failures.malformed();
  }

  @Override
  public String toString() {
    return "Credentials[redacted]";
  }
}
