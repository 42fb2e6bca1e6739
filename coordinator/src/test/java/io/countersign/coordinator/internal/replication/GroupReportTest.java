package io.countersign.coordinator.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.assessment.internal.facts.DiskReport;
import io.countersign.coordinator.internal.replication.MemberStatus.Duty;
import io.countersign.coordinator.internal.replication.MemberStatus.Stage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GroupReportTest {
  private static final MemberStatus EARLIER = status(Stage.VOTER, "a", Duty.SERVING, 100);
  private static final MemberStatus LEADER = status(Stage.VOTER, "a", Duty.SERVING, 5000);

  private static MemberStatus status(Stage stage, String id, Duty duty, long committed) {
    return builder(stage, id, duty, committed).build();
  }

  private static MemberStatus.Builder builder(Stage stage, String id, Duty duty, long committed) {
    var voters = new MemberStatus.Voters(List.of("a", "b", "c"), 1);
    return new MemberStatus.Builder(stage, 3, 0, 7443)
        .identity(id, "group")
        .server(duty, 1, committed, voters);
  }

  private static CoordinatorReport report(MemberStatus a, MemberStatus b) {
    GroupState state = new GroupState("a", Map.of("a", a, "b", b), Map.of("c", "no connection"));
    return new GroupReport(state, Optional.of(EARLIER)).build();
  }

  private static String stateOf(MemberStatus follower) {
    return report(LEADER, follower).members().get(1).state();
  }

  @Test
  void aFollowerIsBehindOnlyIfItLacksWhatTheLeaderHadEarlier() {
    assertThat(stateOf(status(Stage.VOTER, "b", Duty.READY, 100))).isEqualTo(Member.READY);
    assertThat(stateOf(status(Stage.VOTER, "b", Duty.READY, 99))).isEqualTo(Member.BEHIND);
  }

  @Test
  void onlyAnIdThatTheLeaderListsVotes() {
    assertThat(stateOf(status(Stage.VOTER, "former", Duty.READY, 5000))).isEqualTo(Member.JOINING);
    assertThat(stateOf(status(Stage.DAMAGED, "", Duty.UNREADY, -1))).isEqualTo(Member.JOINING);
  }

  @Test
  void aStandbysRestoreIsPassedOn() {
    MemberStatus restored =
        builder(Stage.VOTER, "b", Duty.READY, 5000).storage("0123", DiskReport.NONE).build();

    assertThat(report(LEADER, restored).members())
        .map(Member::restore)
        .containsExactly("", "0123", "");
  }

  @Test
  void aSilentMemberHasItsReason() {
    assertThat(report(LEADER, status(Stage.DATABASE, "", Duty.UNREADY, -1)).members())
        .containsExactly(
            new Member("a", Member.SERVING, 5000, ""),
            new Member("b", Member.OTHER_STORE, -1, ""),
            new Member("c", Member.SILENT, -1, "no connection"));
  }

  @Test
  void formerMembersAreNotFormingTheirFirstGroup() {
    MemberStatus empty = status(Stage.EMPTY, "", Duty.UNREADY, -1);

    assertThat(report(status(Stage.OWN_JOURNAL, "", Duty.UNREADY, -1), empty).forming()).isTrue();
    assertThat(report(status(Stage.OLD_REPLICA, "", Duty.UNREADY, -1), empty).forming()).isFalse();
  }
}
