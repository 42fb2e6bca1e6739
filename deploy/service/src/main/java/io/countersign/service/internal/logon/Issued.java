package io.countersign.service.internal.logon;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A new token.
 *
 * @param renewAfter the start of the window in which it can be renewed
 * @param proofKey the key of the client's proofs, or empty without replay protection
 */
public record Issued(
    String token, Session session, Instant issued, Instant renewAfter, String proofKey) {
  /** Returns the fields of the HTTP answer. */
  public Map<String, Object> toJson() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("token", token);
    json.put("caller", session.caller().name());
    json.put("issued", issued.toString());
    json.put("expires", session.expires().toString());
    json.put("renewAfter", renewAfter.toString());
    if (!proofKey.isEmpty()) {
      json.put("proofKey", proofKey);
    }
    return json;
  }

  @Override
  public String toString() {
    return "Issued[" + session + "]";
  }
}
