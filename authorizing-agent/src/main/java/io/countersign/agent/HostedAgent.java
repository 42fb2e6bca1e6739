package io.countersign.agent;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.wire.AgentProtocol;

/**
 * An approver hosted on an approvers' node, with any implementation of card and policy. Pass it to
 * {@link AgentNode#create(AgentSetup, java.util.List)}.
 */
public record HostedAgent(ApproverCard card, ApprovalPolicy policy) {
  /**
   * Checks the policy's label, which coordinators parse from the node's status.
   *
   * @throws IllegalArgumentException if the label is not a valid name, or is {@code ask}
   */
  public HostedAgent {
    Name.require("policy", policy.label());
    if (policy.label().equals(AgentProtocol.AgentState.ASK)) {
      throw new IllegalArgumentException(
          "the policy label 'ask' is reserved for approvers who hold their own card: choose"
              + " another");
    }
  }
}
