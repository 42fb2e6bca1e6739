package io.countersign.coordinator.internal.status;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import java.util.Map;
import java.util.TreeMap;

/** Adds what a ring's access policy says to the status, whose record types cannot gain fields. */
public final class PolicyDetails {
  private PolicyDetails() {}

  /** A key's approval settings, as in {@link AccessPolicy.Key}. */
  public record Settings(
      boolean selfApproval, boolean veto, boolean chained, boolean ownerConsent) {}

  /** Returns true if the ring's records carry a policy. Other rings show no details. */
  public static boolean exist(Ring ring) {
    return Feature.POLICY.in(ring.formatVersion());
  }

  /** Returns the approvals that each of a key's devices needs now. */
  public static Map<String, Integer> quorums(Ring.KeySet key, Ring ring) {
    Map<String, Integer> quorums = new TreeMap<>();
    key.record()
        .quorums()
        .keySet()
        .forEach(device -> quorums.put(device, ring.quorum(key, device)));
    return quorums;
  }

  public static Settings settings(String key, Ring ring) {
    AccessPolicy.Key settings = ring.settings(key);
    return new Settings(
        settings.selfApproval(), settings.veto(), settings.chained(), settings.ownerConsent());
  }

  /**
   * Returns the value to write as the status's JSON: with each approver's {@code kind}, and each
   * key's {@code quorums} and {@code settings}, if they {@link #exist}.
   */
  public static Object json(StatusView status, Ring ring) {
    if (!exist(ring)) {
      return status;
    }
    ObjectNode tree = Json.read("status", Json.write(status), ObjectNode.class);
    for (JsonNode agent : tree.path("agents")) {
      ((ObjectNode) agent).put("kind", kind(agent.path("node").asText()).label());
    }
    for (JsonNode shown : tree.path("keys")) {
      ring.key(shown.path("name").asText())
          .ifPresent(key ->
              ((ObjectNode) shown)
                  .putPOJO("quorums", quorums(key, ring))
                  .putPOJO("settings", settings(key.name(), ring)));
    }
    return tree;
  }

  /** Returns the kind of an approver by the node of their card: a person's is on none. */
  public static AgentKind kind(String node) {
    return node.isEmpty() ? AgentKind.PERSON : AgentKind.MACHINE;
  }
}
