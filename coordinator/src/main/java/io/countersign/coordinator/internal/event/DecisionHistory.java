package io.countersign.coordinator.internal.event;

import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The history of earlier decisions on a request. Immutable.
 *
 * @param given the number of approvals ever stored, by agent and device
 * @param lastDissent the latest refusal or withdrawal
 * @param dissents the latest refusal or withdrawal in each agent's name
 * @param consents the proofs of the owner consents that follow a record, by their place
 */
public record DecisionHistory(
    Map<List<String>, Integer> given,
    Optional<RequestEvent.Dissented> lastDissent,
    Map<String, RequestEvent.Dissented> dissents,
    StoredAnswers answers,
    Timeline timeline,
    Map<Integer, Octets> consents) {
  static final DecisionHistory NONE =
      new DecisionHistory(
          Map.of(), Optional.empty(), Map.of(), StoredAnswers.NONE, Timeline.EMPTY, Map.of());

  /** Returns how many approvals of an agent were stored for a device. */
  public int given(String agent, String device) {
    return given.getOrDefault(List.of(agent, device), 0);
  }

  /** Returns true if an agent's latest refusal or withdrawal was their own. */
  public boolean dissentedInPerson(String agent) {
    RequestEvent.Dissented latest = dissents.get(agent);
    return latest != null && SignedDissent.again(latest.evidence()).acting().isEmpty();
  }

  /** Returns true if an agent's latest refusal or withdrawal was a delegate's. */
  public boolean dissentedByDelegate(String agent) {
    RequestEvent.Dissented latest = dissents.get(agent);
    return latest != null && !SignedDissent.again(latest.evidence()).via().certificate().isEmpty();
  }

  DecisionHistory withApproval(String agent, String device) {
    return new DecisionHistory(
        With.entry(given, List.of(agent, device), given(agent, device) + 1),
        lastDissent,
        dissents,
        answers,
        timeline,
        consents);
  }

  DecisionHistory with(RequestEvent.Dissented dissent) {
    return new DecisionHistory(
        given,
        Optional.of(dissent),
        With.entry(dissents, dissent.agent(), dissent),
        answers,
        timeline,
        consents);
  }

  DecisionHistory with(StoredAnswers later) {
    return new DecisionHistory(given, lastDissent, dissents, later, timeline, consents);
  }

  DecisionHistory with(RequestEvent.Consented consent) {
    return new DecisionHistory(
        given,
        lastDissent,
        dissents,
        answers,
        timeline,
        With.entry(consents, consent.index(), consent.proof()));
  }

  DecisionHistory with(Timeline later) {
    return new DecisionHistory(given, lastDissent, dissents, answers, later, consents);
  }
}
