package io.countersign.sheets.internal;

import io.countersign.protocol.evidence.AccessPolicy;

/** Names approvers with their kind. */
public final class Members {
  private Members() {}

  /** Returns the name, followed by its {@link #kind} in brackets. */
  public static String label(AccessPolicy policy, String agent) {
    return agent + " (" + kind(policy, agent) + ")";
  }

  /** Returns {@code person}, {@code role} or {@code machine}. */
  public static String kind(AccessPolicy policy, String agent) {
    return policy.delegations().role(agent).isPresent() ? "role" : policy.kind(agent).label();
  }
}
