package io.countersign.coordinator.internal.request;

import java.util.List;
import java.util.Set;

/**
 * One of the key's devices, with the facts by which the {@link Planner} ranks it.
 *
 * @param index in the key, from 1
 * @param up it is reachable and can use its share
 * @param late its probe reply is overdue, or it was unusually slow recently
 * @param resting it failed recently and is in backoff
 * @param excluded this request never uses it again
 * @param load computations running or queued there
 * @param strikes its failures for this request since the coordinator started
 * @param have valid approvals
 * @param need approvals needed
 * @param open agents who could approve now
 * @param away agents who might approve later
 * @param approved agents whose approvals count
 * @param locked it is not up because only an unlock request opens its share
 * @param overlap approvers who cannot count because too few people hold their roles
 */
record Candidate(
    int index,
    String name,
    boolean up,
    boolean late,
    boolean resting,
    boolean excluded,
    int load,
    int strikes,
    int have,
    int need,
    List<String> open,
    List<String> away,
    Set<String> approved,
    boolean locked,
    Overlap overlap) {
  private static final int STRIKES_UNTIL_UNVIABLE = 3;

  /**
   * Numbers of approvers who cannot count together with the others.
   *
   * @param now among those who could approve now
   * @param ever among all who have approved or might
   */
  record Overlap(int now, int ever) {
    static final Overlap NONE = new Overlap(0, 0);
  }

  Candidate {
    open = List.copyOf(open);
    away = List.copyOf(away);
  }

  boolean quorate() {
    return have >= need;
  }

  int approvalsMissing() {
    return Math.max(0, need - have);
  }

  /** Returns true if it could be asked to vote once its agents approve. */
  boolean usable() {
    return up && !resting && !excluded;
  }

  /** Returns true if it could sign with the agents that are available now. */
  boolean viable() {
    boolean trusted = !resting || strikes < STRIKES_UNTIL_UNVIABLE;
    return up && !excluded && trusted && have + open.size() - overlap.now() >= need;
  }

  /** Returns true if it could sign once it and all its agents are back. */
  boolean possible() {
    return !excluded && have + open.size() + away.size() - overlap.ever() >= need;
  }

  /** Returns true if the same people decide both devices and have got equally far. */
  boolean hasSamePeople(Candidate other) {
    return !(approved.isEmpty() && open.isEmpty())
        && need == other.need
        && approved.equals(other.approved)
        && Set.copyOf(open).equals(Set.copyOf(other.open))
        && away.equals(other.away);
  }
}
