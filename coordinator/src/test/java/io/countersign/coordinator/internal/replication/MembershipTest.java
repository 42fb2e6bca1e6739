package io.countersign.coordinator.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.replication.MemberStatus.Duty;
import io.countersign.coordinator.internal.replication.MemberStatus.Stage;
import io.countersign.coordinator.internal.replication.MemberStatus.Voters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class MembershipTest {
  private static final List<String> ALL = List.of("ams", "fra", "par");
  private static final String AMS = "ams.0000000000000001";
  private static final String FRA = "fra.0000000000000002";
  private static final String PAR = "par.0000000000000003";
  private static final String NEW_PAR = "par.0000000000000004";
  private static final Voters THREE = new Voters(List.of(AMS, FRA, PAR), 5);
  private static final Membership.Step GO_ON = new Membership.GoOn();

  private static Membership membership(
      String self, List<String> all, MemberStatus own, Map<String, MemberStatus> peers) {
    return new Membership(self, all, own, peers, Optional.empty());
  }

  private static MemberStatus.Builder status(Stage stage) {
    return new MemberStatus.Builder(stage, 0, 0, 1);
  }

  private static MemberStatus outside(Stage stage) {
    return status(stage).build();
  }

  private static MemberStatus member(
      Stage stage, String id, String group, Duty duty, Voters voters) {
    return status(stage).identity(id, group).server(duty, 1, 9, voters).problem("broken").build();
  }

  private static MemberStatus voter(String id, Duty duty) {
    return member(Stage.VOTER, id, "g", duty, THREE);
  }

  /** Returns the coordinators that would found a group. */
  private static List<String> founders(Stage ams, Stage fra, Stage par) {
    Map<String, MemberStatus> all =
        Map.of("ams", outside(ams), "fra", outside(fra), "par", outside(par));
    return ALL.stream()
        .filter(name -> {
          Map<String, MemberStatus> peers = new HashMap<>(all);
          return membership(name, ALL, peers.remove(name), peers).next(-1, true)
              instanceof Membership.Found;
        })
        .toList();
  }

  @Test
  void exactlyOneFoundsAndItHasTheData() {
    assertThat(founders(Stage.EMPTY, Stage.EMPTY, Stage.EMPTY)).containsExactly("ams");
    assertThat(founders(Stage.EMPTY, Stage.OWN_JOURNAL, Stage.EMPTY)).containsExactly("fra");
  }

  @Test
  void nobodyFoundsFromDataThatMayBeOutOfDate() {
    for (Stage other : List.of(Stage.OLD_REPLICA, Stage.DATABASE, Stage.DAMAGED)) {
      assertThat(founders(Stage.EMPTY, other, Stage.EMPTY)).isEmpty();
      assertThat(founders(Stage.OWN_JOURNAL, other, Stage.EMPTY)).isEmpty();
    }
    assertThat(founders(Stage.OWN_JOURNAL, Stage.OWN_JOURNAL, Stage.EMPTY)).isEmpty();
  }

  @Test
  void nobodyFoundsWhileACoordinatorIsSilent() {
    var two = membership("ams", ALL, outside(Stage.EMPTY), Map.of("fra", outside(Stage.EMPTY)));

    assertThat(two.next(-1, true)).isEqualTo(GO_ON);
    assertThat(new OutageReasons(two).first().orElseThrow()).startsWith("it waits for par");
  }

  @Test
  void aMixWithADatabaseIsNamed() {
    var mixed =
        membership("ams", ALL, outside(Stage.EMPTY), Map.of("fra", outside(Stage.DATABASE)));

    assertThat(new OutageReasons(mixed).first().orElseThrow()).contains("no database, unlike fra");
  }

  @Test
  void aDamagedMemberKeepsItsLogUntilTheGroupWorksWithoutIt() {
    Function<Map<String, MemberStatus>, Membership.Step> next =
        peers -> membership("par", ALL, outside(Stage.DAMAGED), peers).next(-1, true);

    assertThat(next.apply(Map.of("fra", voter(FRA, Duty.SERVING)))).isEqualTo(GO_ON);
    assertThat(next.apply(Map.of("ams", voter(AMS, Duty.READY), "fra", voter(FRA, Duty.SERVING))))
        .isInstanceOf(Membership.Leave.class);
  }

  @Test
  void aRemovedIdIsGivenUpButNotOnALeadersOlderWord() {
    for (long index : List.of(4L, 6L)) {
      var leader =
          member(Stage.VOTER, FRA, "g", Duty.SERVING, new Voters(List.of(AMS, FRA), index));
      var peers = Map.of("ams", voter(AMS, Duty.READY), "fra", leader);

      Membership.Step step = membership("par", ALL, voter(PAR, Duty.READY), peers).next(9, false);

      assertThat(step instanceof Membership.Leave).isEqualTo(index > THREE.index());
    }
  }

  @Test
  void oneFollowersWordCostsNoRunningMemberItsLog() {
    Function<Duty, MemberStatus> liar =
        duty ->
            status(Stage.VOTER)
                .identity(AMS, "g")
                .server(duty, 1, 9, THREE)
                .heard(Map.of(PAR, 99L))
                .build();
    MemberStatus own = voter(PAR, Duty.READY);

    for (Duty claimed : Duty.values()) {
      var peers = Map.of("ams", liar.apply(claimed), "fra", voter(FRA, Duty.SERVING));
      assertThat(membership("par", ALL, own, peers).next(9, false)).isEqualTo(GO_ON);
    }
    assertThat(membership("par", ALL, own, Map.of("ams", liar.apply(Duty.READY))).next(9, true))
        .isInstanceOf(Membership.Abstain.class);
  }

  @Test
  void aNewIdTakesThePlaceOfTheOldSoThatEachCoordinatorHasOneVote() {
    var waiting = member(Stage.JOINING, NEW_PAR, "g", Duty.READY, Voters.NONE);
    var elsewhere = member(Stage.JOINING, NEW_PAR, "h", Duty.READY, Voters.NONE);
    var voting = member(Stage.VOTER, NEW_PAR, "g", Duty.READY, THREE);
    Function<MemberStatus, Optional<List<String>>> next =
        par -> membership("fra", ALL, voter(FRA, Duty.SERVING), Map.of("par", par)).nextVoters();

    assertThat(next.apply(waiting)).contains(List.of(AMS, FRA, NEW_PAR));
    assertThat(next.apply(elsewhere)).isEmpty();
    assertThat(next.apply(voting)).isEmpty();
  }

  @Test
  void aSilentCoordinatorKeepsItsVoteAndARevokedOneLosesIt() {
    MemberStatus own = voter(FRA, Duty.SERVING);

    assertThat(membership("fra", ALL, own, Map.of()).nextVoters()).isEmpty();
    assertThat(membership("fra", List.of("ams", "fra", "rom"), own, Map.of()).nextVoters())
        .contains(List.of(AMS, FRA));
  }

  @Test
  void aGroupServesOnlyWithMostOfTheRecordsCoordinators() {
    Predicate<List<String>> serves =
        ids ->
            membership(
                    "fra",
                    ALL,
                    member(Stage.VOTER, FRA, "g", Duty.LEADING, new Voters(ids, 1)),
                    Map.of())
                .hasMajority();

    assertThat(serves).accepts(List.of(AMS, FRA));
    assertThat(serves)
        .rejects(List.of(FRA), List.of(PAR, NEW_PAR), List.of(FRA, "old.0000000000000009"));
  }

  private static MemberStatus regrouping(String id, RegroupOrder order) {
    return status(Stage.REGROUPING).identity(id, "g").order(order).build();
  }

  private static Membership.Step regroup(
      String id, RegroupOrder order, Map<String, MemberStatus> peers) {
    return new Membership(
            MemberIds.coordinatorOf(id), ALL, regrouping(id, order), peers, Optional.of(order))
        .next(-1, true);
  }

  @Test
  void theSourceFoundsANewGroupOnlyWhenMostHaveTheSameOrder() {
    RegroupOrder order = RegroupOrder.of("ams", false);

    assertThat(regroup(AMS, order, Map.of("par", regrouping(PAR, order))))
        .isEqualTo(new Membership.Found());
    assertThat(regroup(PAR, order, Map.of("ams", regrouping(AMS, order)))).isEqualTo(GO_ON);
    assertThat(regroup(AMS, order, Map.of("par", outside(Stage.EMPTY)))).isEqualTo(GO_ON);
    assertThat(regroup(AMS, order, Map.of("par", regrouping(PAR, RegroupOrder.of("ams", true)))))
        .isEqualTo(GO_ON);
  }

  @Test
  void aDatabaseIsNotCopiedWhileACoordinatorUsesIt() {
    RegroupOrder order = RegroupOrder.leaving(new FormerDatabase.Login("url", "", ""), "ams");
    MemberStatus par = regrouping(PAR, order);

    assertThat(regroup(AMS, order, Map.of("par", par, "fra", outside(Stage.DATABASE))))
        .isEqualTo(GO_ON);
    assertThat(regroup(AMS, order, Map.of("par", par))).isEqualTo(new Membership.Found());
  }

  @Test
  void aNeedlessOrderIsDroppedButAFreshOneNeverReturnsToItsGroup() {
    var working = Map.of("ams", voter(AMS, Duty.READY), "fra", voter(FRA, Duty.SERVING));

    assertThat(regroup(PAR, RegroupOrder.of("par", false), working))
        .isEqualTo(new Membership.Resume());
    assertThat(regroup(PAR, RegroupOrder.of("par", true), working)).isEqualTo(GO_ON);
  }
}
