package io.countersign.protocol.ceremony.internal;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.request.Grant;
import java.util.List;
import java.util.stream.Stream;

/** The rules that let a trial ring's machine approver approve every request. */
public final class TrialRules {
  /**
   * Allows every request but a grant. That takes three rules, because a rule with empty lists does
   * not cover the admin key, changes of another key, or unwrapping.
   */
  public static final List<MachineRule> EVERYTHING =
      List.of(
          new MachineRule(List.of(), List.of(), List.of(), List.of(), 0),
          new MachineRule(List.of(), List.of(RingRecord.SWA), List.of(), List.of(), 0),
          new MachineRule(
              List.of(), List.of(), List.of(Purposes.ADMIN, Purposes.UNWRAP), List.of(), 0));

  /** Allows grants too, as having no rules does in a ring without people. */
  public static final List<MachineRule> WITH_GRANTS =
      Stream.concat(
              EVERYTHING.stream(),
              Stream.of(
                  new MachineRule(List.of(), List.of(), List.of(Grant.PURPOSE), List.of(), 0)))
          .toList();

  private TrialRules() {}

  /**
   * Returns a policy in which these machines approve everything, and each requester has all keys.
   */
  public static AccessPolicy policy(
      List<String> machines, List<String> requesters, List<String> keys) {
    AccessPolicy policy = AccessPolicy.NONE;
    for (String requester : requesters) {
      policy = policy.with(new AccessPolicy.Requester(requester, "", keys));
    }
    for (String machine : machines) {
      policy = policy.with(new AccessPolicy.Machine(machine, WITH_GRANTS, ""));
    }
    return policy;
  }

  /** Returns true if a policy allows just what a ring without one does, as {@link #policy} does. */
  public static boolean areImplied(AccessPolicy policy) {
    return policy.people().isEmpty()
        && policy.machines().stream().allMatch(one -> one.rules().equals(WITH_GRANTS));
  }

  /** Returns true if a policy has no people, and no rules restrict its machines. */
  public static boolean approveEverything(AccessPolicy policy) {
    return policy.people().isEmpty()
        && policy.machines().stream().allMatch(one -> one.rules().containsAll(EVERYTHING));
  }

  /** Returns the rules that allow what a machine without any approves under a policy. */
  public static List<MachineRule> implicit(AccessPolicy policy) {
    return policy.people().isEmpty() ? WITH_GRANTS : EVERYTHING;
  }
}
