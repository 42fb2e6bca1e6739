package io.countersign.coordinator.internal.replication;

import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.coordinator.internal.replication.MemberStatus.Duty;
import io.countersign.coordinator.internal.replication.MemberStatus.Stage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Builds the {@link CoordinatorReport}, which tells operators the state of each coordinator, from
 * the statuses that the members of the Raft group last sent.
 *
 * @param earlier the leader's status some seconds ago, which each member should have reached
 */
record GroupReport(GroupState state, Optional<MemberStatus> earlier) {
  /** Returns the leader. If several claim to lead, it is the one with the highest term. */
  static Optional<MemberStatus> leaderOf(GroupState state) {
    return state.answering().values().stream()
        .filter(status -> status.duty() == Duty.SERVING || status.duty() == Duty.LEADING)
        .max(Comparator.comparingLong(MemberStatus::term));
  }

  CoordinatorReport build() {
    List<Member> members = new ArrayList<>();
    state
        .answering()
        .forEach((name, status) ->
            members.add(
                new Member(
                    name,
                    stateOf(status),
                    status.committed(),
                    status.problem(),
                    status.restore(),
                    status.disk())));
    state.silent().forEach((name, why) -> members.add(new Member(name, Member.SILENT, -1, why)));
    members.sort(Comparator.comparing(Member::name));
    return new CoordinatorReport(
        CoordinatorReport.VERSION, state.self(), CoordinatorReport.GROUP, isForming(), members);
  }

  /** Returns the state that the report shows for a member. */
  private String stateOf(MemberStatus member) {
    if (member.stage() == Stage.DATABASE) {
      return Member.OTHER_STORE;
    }
    if (member.stage() == Stage.REPAIRING || member.stage() == Stage.FULL) {
      return member.stage() == Stage.FULL ? Member.FULL : Member.REPAIRING;
    }
    if (!votes(member)) {
      return Member.JOINING;
    }
    return switch (member.duty()) {
      case SERVING -> Member.SERVING;
      case UNREADY -> Member.UNREADY;
      case READY, LEADING -> isBehind(member) ? Member.BEHIND : Member.READY;
    };
  }

  /**
   * Returns true if the member votes. The leader's list decides, because a member may not know yet
   * that it was removed.
   */
  private boolean votes(MemberStatus member) {
    return member.stage() == Stage.VOTER
        && leaderOf(state).map(leader -> leader.voters().ids().contains(member.id())).orElse(true);
  }

  /**
   * Returns true if the member lacks log entries or records that the leader had some seconds ago.
   */
  private boolean isBehind(MemberStatus member) {
    return earlier
        .filter(leader -> leader.group().equals(member.group()))
        .filter(
            leader -> member.committed() < leader.committed() || member.record() < leader.record())
        .isPresent();
  }

  /** Returns true if no member has been in a group yet, or the founder is still its only voter. */
  private boolean isForming() {
    Collection<MemberStatus> all = state.answering().values();
    List<Stage> withData =
        all.stream().map(MemberStatus::stage).filter(stage -> stage != Stage.EMPTY).toList();
    boolean areAllEmpty = withData.isEmpty();
    boolean isFounderAboutToStart = withData.equals(List.of(Stage.OWN_JOURNAL));
    boolean isFounderOnlyVoter = all.stream().anyMatch(status -> status.voters().ids().size() == 1);
    return areAllEmpty || isFounderAboutToStart || isFounderOnlyVoter;
  }
}
