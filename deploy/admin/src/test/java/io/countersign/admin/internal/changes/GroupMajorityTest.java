package io.countersign.admin.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.protocol.evidence.RingRecord.PartyEntry;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupMajorityTest {
  /** Each word is a name, and may end with the part of its entry that differs from the usual. */
  private static List<PartyEntry> coordinators(String words) {
    return Stream.of(words.split(" "))
        .map(word ->
            new PartyEntry(
                word.split("/", 2)[0],
                "coordinator",
                word.endsWith("/address") ? "new:1" : "old:1",
                word.endsWith("/keys") ? "new" : "old",
                "",
                word.endsWith("/certificate") ? "new" : "old",
                "",
                false))
        .toList();
  }

  private static String objection(String before, String after, String stateOfPar) {
    List<Member> members =
        Stream.of(before.split(" "))
            .map(name -> new Member(name, name.equals("par") ? stateOfPar : Member.READY, 0, ""))
            .toList();
    return new GroupMajority(coordinators(before), coordinators(after))
        .objection(new CoordinatorReport(1, "fra", CoordinatorReport.GROUP, false, members))
        .orElse("");
  }

  @ParameterizedTest
  @CsvSource({
    "fra/keys ams par, ready",
    "fra/address ams par, ready",
    "fra ams, ready",
    "fra ams, silent",
    "fra ams lis, silent",
    "fra ams par/keys, silent",
    "fra/certificate ams/certificate par/certificate, silent"
  })
  void allowsAChangeThatLeavesTwoOfThreeAtWork(String after, String stateOfPar) {
    assertThat(objection("fra ams par", after, stateOfPar)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "fra/address ams/address par, ready, one coordinator at a time",
    "fra/keys ams/keys par/keys, ready, one coordinator at a time",
    "fra, ready, one coordinator at a time",
    "fra ams lis rom osl, ready, add the new coordinators in a change of their own",
    "fra/keys ams par rom osl, ready, add the new coordinators in a change of their own",
    "fra/address ams par, silent, without fra: first bring back or replace par",
    "fra ams/keys par, joining, without ams: first bring back or replace par",
    "lis ams par, behind, without fra: first bring back or replace par"
  })
  void refusesAChangeThatLeavesNoMajority(String after, String stateOfPar, String advice) {
    assertThat(objection("fra ams par", after, stateOfPar)).contains(advice);
  }

  @Test
  void aGroupOfTwoCannotRemoveAMember() {
    assertThat(objection("fra par", "fra", Member.READY)).contains("add a third");
  }

  @Test
  void coordinatorsWithADatabaseHaveNoGroupToLose() {
    assertThat(
            new GroupMajority(coordinators("fra ams par"), coordinators("fra"))
                .objection(CoordinatorReport.withoutGroup("fra", CoordinatorReport.DATABASE)))
        .isEmpty();
  }
}
