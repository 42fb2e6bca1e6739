package io.countersign.agent;

import java.util.Locale;

/**
 * What a card answers that lies in a node, without its agent being asked. Who decides himself has
 * his card with him, and no policy.
 */
public enum AgentPolicy implements ApprovalPolicy {
  /** Approves whatever verifies: for machines. */
  AUTO,
  /** Refuses everything for the time being: on holiday. He may be asked again when he is back. */
  REFUSE;

  @Override
  public Decision decide(VerifiedRequest request) {
    return switch (this) {
      case AUTO -> new Approve();
      case REFUSE -> new Refuse(request.agent().name() + " refuses everything at present", /* permanent= */ false);
    };
  }

  /** The word in {@code node.conf} and in status: {@code auto}, {@code refuse}. */
  @Override
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * @throws IllegalArgumentException for any other word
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
