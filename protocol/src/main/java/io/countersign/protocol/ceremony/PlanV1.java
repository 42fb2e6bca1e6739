package io.countersign.protocol.ceremony;

import java.util.List;

/** The JSON form of a plan of version 1, which has no access policy. */
public record PlanV1(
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
    RingBefore before) {

  public static PlanV1 of(Plan plan) {
    return new PlanV1(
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
        plan.before());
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
        PlanAccess.NONE);
  }
}
