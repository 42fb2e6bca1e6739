package io.countersign.agent;

import java.util.Locale;

/**
 * The built-in approval policies for a card hosted on an approvers' node. A person who approves
 * manually holds their own card and has no policy.
 */
public enum AgentPolicy implements ApprovalPolicy {
  /** Approves every request that verifies. Meant for machine approvers. */
  AUTO,
  /** Declines every request temporarily, for example while the approver is away. */
  REFUSE;

  @Override
  public Decision decide(VerifiedRequest request) {
    return switch (this) {
      case AUTO -> new Approve();
      case REFUSE ->
          new Refuse(
              request.agent().name() + " refuses everything at present", /* permanent= */ false);
    };
  }

  @Override
  public boolean decidesBatchesAndGrants() {
    return true;
  }

  /** Returns the name used in {@code node.conf} and in status: {@code auto} or {@code refuse}. */
  @Override
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the policy with the given {@link #label}.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static AgentPolicy ofLabel(String label) {
    for (AgentPolicy policy : values()) {
      if (policy.label().equals(label)) {
        return policy;
      }
    }
    throw new IllegalArgumentException("an agent's policy is auto or refuse, got '" + label + "'");
  }
}
