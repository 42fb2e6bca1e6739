package io.countersign.deploy.client.internal;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.coordinator.InboxView;
import io.countersign.protocol.evidence.Json;
import java.util.List;
import java.util.Map;

/**
 * A request as a coordinator shows it to an approver. Nothing in it is verified.
 *
 * @param chains the approvals so far, by device; empty in a ring whose records precede version 3
 */
public record ChainedView(InboxView shown, Map<String, List<String>> chains) {
  private record Chains(Map<String, List<String>> chains) {}

  public static ChainedView of(byte[] json) {
    boolean present = Json.read("api", json, JsonNode.class).has("chains");
    return new ChainedView(
        Json.readIgnoringUnknown("api", json, InboxView.class),
        present ? Json.readIgnoringUnknown("api", json, Chains.class).chains() : Map.of());
  }
}
