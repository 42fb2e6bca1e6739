package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import java.util.List;

/**
 * The JSON form of a plan of version 2 or later. These differ only in the version of the ring's
 * record 0.
 */
@ReadsUpTo(Plan.NEW_RING)
public record PlanV2(
    int v,
    String ring,
    String nonce,
    long issued,
    long notAfter,
    String lead,
    List<Plan.Seat> seats,
    List<Plan.Agent> agents,
    List<PlanKey> keys,
    PlanGuard guard,
    List<Plan.Manufacturer> manufacturers,
    RingBefore before,
    PlanAccess access) {

  public static PlanV2 of(Plan plan) {
    return new PlanV2(
        plan.v(),
        plan.ring(),
        plan.nonce(),
        plan.issued(),
        plan.notAfter(),
        plan.lead(),
        plan.seats(),
        plan.agents(),
        plan.keys(),
        plan.guard(),
        plan.manufacturers(),
        plan.before(),
        plan.access());
  }

  /**
   * Returns the plan.
   *
   * @throws EvidenceException {@code ceremony:plan}, listing every problem
   */
  public Plan plan() {
    return new Plan(
        v,
        ring,
        nonce,
        issued,
        notAfter,
        lead,
        seats,
        agents,
        keys,
        guard,
        manufacturers,
        before,
        access);
  }
}
