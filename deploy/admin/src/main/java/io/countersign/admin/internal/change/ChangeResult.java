package io.countersign.admin.internal.change;

import io.countersign.client.Outcome;
import java.util.List;
import java.util.Map;

/**
 * The result of a change to a ring.
 *
 * @param record the number of the requester's current record
 * @param hash that record's hash
 * @param behind the nodes that have not applied it yet
 * @param details further results by name, each of which can be written as JSON
 */
public record ChangeResult(
    Outcome outcome, long record, String hash, List<String> behind, Map<String, Object> details) {
  public boolean isDone() {
    return outcome == Outcome.DONE;
  }
}
