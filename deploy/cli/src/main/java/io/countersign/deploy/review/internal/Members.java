package io.countersign.deploy.review.internal;

import io.countersign.protocol.evidence.AccessPolicy;

/** Names approvers with their kind. */
public final class Members {
  private Members() {}

  /** Returns the name, followed by {@code (person)} or {@code (machine)}. */
  public static String label(AccessPolicy policy, String agent) {
    return agent + (policy.person(agent).isPresent() ? " (person)" : " (machine)");
  }
}
