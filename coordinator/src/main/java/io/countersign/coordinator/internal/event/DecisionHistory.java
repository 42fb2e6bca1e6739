package io.countersign.coordinator.internal.event;

import io.countersign.coordinator.internal.support.With;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The history of earlier decisions on a request. Immutable.
 *
 * @param given the number of approvals ever stored, by agent and device
 * @param lastDissent the latest refusal or withdrawal
 */
public record DecisionHistory(
    Map<List<String>, Integer> given,
    Optional<RequestEvent.Dissented> lastDissent,
    StoredAnswers answers) {
  static final DecisionHistory NONE =
      new DecisionHistory(Map.of(), Optional.empty(), StoredAnswers.NONE);

  /** Returns how many approvals of an agent were stored for a device. */
  public int given(String agent, String device) {
    return given.getOrDefault(List.of(agent, device), 0);
  }

  DecisionHistory withApproval(String agent, String device) {
    return new DecisionHistory(
        With.entry(given, List.of(agent, device), given(agent, device) + 1), lastDissent, answers);
  }

  DecisionHistory with(RequestEvent.Dissented dissent) {
    return new DecisionHistory(given, Optional.of(dissent), answers);
  }

  DecisionHistory with(StoredAnswers later) {
    return new DecisionHistory(given, lastDissent, later);
  }
}
