package io.countersign.admin.internal.meeting;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.protocol.ceremony.Laptop;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadinessTest {
  private static final Laptop ADA = Laptop.of("ada");
  private static final Laptop BO = Laptop.of("bo");
  private static final List<Laptop> PRESENT = List.of(ADA, BO);

  /** Returns a report in which Ada's coordinator has entry 9, and Cy is absent. */
  private static CoordinatorReport report(String ada, String bo, long entriesOfBo) {
    return new CoordinatorReport(
        CoordinatorReport.VERSION,
        ADA.coordinator(),
        CoordinatorReport.GROUP,
        /* forming= */ false,
        List.of(
            new Member(ADA.coordinator(), ada, 9, ""),
            new Member(BO.coordinator(), bo, entriesOfBo, ""),
            new Member(Laptop.of("cy").coordinator(), Member.SILENT, -1, "")));
  }

  @Test
  void anAbsentLaptopHoldsNothingUp() {
    CoordinatorReport report = report(Member.SERVING, Member.READY, 9);

    assertThat(Readiness.isSettled(report, PRESENT)).isTrue();
    assertThat(Readiness.withoutVote(report, PRESENT)).isEmpty();
  }

  @Test
  void aPresentCoordinatorMustVote() {
    for (String state : List.of(Member.JOINING, Member.REPAIRING, Member.FULL, Member.SILENT)) {
      CoordinatorReport report = report(Member.SERVING, state, 9);

      assertThat(Readiness.isSettled(report, PRESENT)).as(state).isFalse();
      assertThat(Readiness.withoutVote(report, PRESENT)).as(state).containsExactly(BO);
    }
  }

  @Test
  void itMustHaveAllThatALeaderHas() {
    assertThat(Readiness.isSettled(report(Member.SERVING, Member.READY, 8), PRESENT)).isFalse();
    assertThat(Readiness.isSettled(report(Member.READY, Member.READY, 9), PRESENT)).isFalse();
    assertThat(Readiness.isSettled(CoordinatorReport.NONE, PRESENT)).isFalse();
  }
}
