package io.countersign.service.internal.node;

import io.countersign.service.internal.assessment.State;

/**
 * A service's condition, as {@code GET /v1/health} shows it to anybody.
 *
 * @param state the {@link State#label}
 * @param ready true if applications are served
 * @param reason why they are not, or what an unsealing waits for; if ready, a warning or empty
 * @param request the id of the unwrap request that waits for approvers, or empty
 * @param record the number of the ring's record in force
 * @param policy the serial of the policy in force, or 0
 * @param calls the applications' calls that are running
 * @param code how the last unsealing failed, or {@link #NONE}
 */
public record Status(
    String node,
    String domain,
    String state,
    boolean ready,
    String reason,
    String request,
    long record,
    long policy,
    int calls,
    String code) {
  public static final String NONE = "none";
  public static final String UNSEAL_REFUSED = "unseal-refused";
  public static final String UNSEAL_FAILED = "unseal-failed";
}
