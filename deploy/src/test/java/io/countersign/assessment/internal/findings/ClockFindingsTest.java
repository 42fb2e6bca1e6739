package io.countersign.assessment.internal.findings;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.TestReports;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.node.ClockOffset;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClockFindingsTest {
  private static final long YEAR = 365 * 86_400;

  private static TestReports reports(TestRing made) {
    return new TestReports(made.ring()).from(TestRing.COORDINATOR);
  }

  private final TestReports reports = reports(TestRing.shared(2, 3));

  /** Returns the findings about clocks and silent nodes. */
  private static List<String> lines(TestReports reports) {
    return Assessment.of(reports.facts()).findings().stream()
        .filter(one -> one.cause().matches("clock-wrong|device-down|approvers-down"))
        .map(one -> one.subject() + ": " + one.text().replace(", and the ring allows 1 minute", ""))
        .toList();
  }

  @Test
  void aWrongClockReplacesTheSilenceOfItsNodeOnly() {
    reports.state("down", "device-1", "device-2").clock("device-2", 599);
    assertThat(lines(reports))
        .hasSize(2)
        .contains(
            "device device-2: its clock is 10 minutes ahead of that of coordinator coordinator-1")
        .anyMatch(line -> line.startsWith("device device-1: does not answer"));
  }

  @Test
  void aMessageServersClockExplainsItsDevice() {
    TestReports split =
        reports(TestRing.split(2, 3)).state("down", "device-1").clock(TestRing.server(1), -YEAR);
    assertThat(lines(split))
        .containsExactly(
            "message-server device-1-server: its clock is 365 days behind that of coordinator coordinator-1");
  }

  @Test
  void mostDevicesOutvoteTheCoordinatorAndThoseThatAgreeWithIt() {
    reports.state("down", "device-1", "device-2").clock("device-1", -600).clock("device-2", -610);
    reports.clock("agents-1", -590).clock(ClockOffset.THIS_MACHINE, -600);
    assertThat(lines(reports))
        .containsExactly(
            "coordinator coordinator-1: its clock is 10 minutes ahead of that of device-1, device-2",
            "device device-3: its clock is 10 minutes ahead of that of device-1, device-2");
  }

  @Test
  void devicesThatDisagreeWithEachOtherOutvoteNobody() {
    reports.state("down", "device-1", "device-2").clock("device-1", 600).clock("device-2", YEAR);
    assertThat(lines(reports)).hasSize(2).allMatch(line -> line.startsWith("device "));
  }

  @Test
  void theCallersOwnClockIsNamedFromTheLimitOn() {
    assertThat(lines(reports.clock(ClockOffset.THIS_MACHINE, -59))).isEmpty();
    assertThat(lines(reports(TestRing.shared(2, 3)).clock(ClockOffset.THIS_MACHINE, -60)))
        .containsExactly(
            "this machine: its clock is 1 minute behind that of coordinator coordinator-1");
  }

  @Test
  void theSignsAreReadAsWritten() {
    SignsOfLife signs = SignsOfLife.NONE.with(new ClockOffset("amber", -600));
    assertThat(Json.readIgnoringUnknown("api", Json.write(signs), SignsOfLife.class))
        .isEqualTo(signs);
  }
}
