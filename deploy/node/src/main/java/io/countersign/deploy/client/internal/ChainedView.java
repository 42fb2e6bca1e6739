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
 * @param offers the unlock offers to answer, by device; an empty one stands for a device that is
 *     down
 */
public record ChainedView(
    InboxView shown, Map<String, List<String>> chains, Map<String, String> offers) {
  private record Chains(Map<String, List<String>> chains) {}

  private record Offers(Map<String, String> offers) {}

  public static ChainedView of(byte[] json) {
    JsonNode tree = Json.read("api", json, JsonNode.class);
    return new ChainedView(
        Json.readIgnoringUnknown("api", json, InboxView.class),
        tree.has("chains")
            ? Json.readIgnoringUnknown("api", json, Chains.class).chains()
            : Map.of(),
        tree.has("offers")
            ? Json.readIgnoringUnknown("api", json, Offers.class).offers()
            : Map.of());
  }
}
