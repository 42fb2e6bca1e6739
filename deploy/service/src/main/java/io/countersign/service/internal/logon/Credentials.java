package io.countersign.service.internal.logon;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.text.MarkedText;
import io.countersign.service.internal.policy.Workload;

/**
 * A name with its prefix and its secret: a password, or a workload's ID token. Both are empty for a
 * logon by client certificate.
 */
public record Credentials(String name, String secret) {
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
      String secret = json.path("name").asText().startsWith(Workload.PREFIX) ? "token" : "password";
      if (json.size() == 2 && json.path("name").isTextual() && json.path(secret).isTextual()) {
        String text = json.path(secret).asText();
        // A token comes from a file, perhaps with a byte-order mark and a line end.
        return new Credentials(
            json.path("name").asText(),
            secret.equals("token") ? MarkedText.withoutMark(text.strip()).strip() : text);
      }
    } catch (EvidenceException mayQuoteThePassword) {
      throw Failures.malformed();
    }
    throw Failures.malformed();
  }

  boolean isWorkload() {
    return name.startsWith(Workload.PREFIX);
  }

  @Override
  public String toString() {
    return "Credentials[redacted]";
  }
}
