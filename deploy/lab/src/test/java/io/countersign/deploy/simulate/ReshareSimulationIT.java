package io.countersign.deploy.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.simulate.internal.reshare.ReshareScenario;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates a few resharings. {@code reshare-simulate.sh} runs every crash point, and seeds. */
class ReshareSimulationIT {
  private final List<String> lines = new ArrayList<>();

  @Test
  void aTargetThatIsKilledWhileItWritesItsShareLeavesOneEpoch() {
    Outcome outcome =
        ReshareSimulation.crash(
            ReshareScenario.REFRESH, "dolomite while writing a share #1", lines::add);

    assertThat(outcome.broken()).isEmpty();
    assertThat(lines).anyMatch(line -> line.contains("main is 3-of-4 in epoch 2"));
  }

  @Test
  @Tag("slow")
  void aDeviceRestoredAfterTheCommitGetsItsShareFromARefresh() {
    Outcome outcome = ReshareSimulation.run(32, lines::add);

    assertThat(outcome.broken()).isEmpty();
    assertThat(lines)
        .filteredOn(line -> line.contains("main is") || line.contains("from a backup"))
        .map(line -> line.replaceAll(".* (in epoch \\d+|from a backup).*", "$1"))
        .containsSubsequence("in epoch 1", "from a backup", "in epoch 2");
  }

  @Test
  @Tag("slow")
  void theSameSeedIsTheSameRun() {
    List<String> second = new ArrayList<>();

    Outcome once = ReshareSimulation.run(2, lines::add);
    Outcome again = ReshareSimulation.run(2, second::add);

    assertThat(second)
        .isEqualTo(lines)
        .anyMatch(line -> line.matches(".*main is .* in epoch [1-9].*"));
    assertThat(again).isEqualTo(once);
  }

  @Test
  @Tag("slow")
  void aRequestThatWaitsWhileTheThresholdChangesIsSigned() {
    Outcome outcome = ReshareSimulation.run(1, lines::add);

    assertThat(outcome.broken()).isEmpty();
    assertThat(lines).anyMatch(line -> line.contains("swa is 3-of-3"));
  }

  @Test
  @Tag("slow")
  void anOrderWaitsUntilASlowCoordinatorHasAppliedThePrecedingRecord() {
    Outcome outcome = ReshareSimulation.run(285, lines::add);

    assertThat(outcome.broken()).isEmpty();
    assertThat(lines)
        .filteredOn(line -> line.contains("NextRecord to amber") || line.contains("orders SHRINK"))
        .first()
        .asString()
        .contains("NextRecord");
  }

  @Test
  void aSourceThatDealsAWrongSubShareIsNamedEvenIfItAnswersLate() {
    Outcome outcome = ReshareSimulation.run(44, lines::add);

    assertThat(outcome.broken()).isEmpty();
    assertThat(lines).anyMatch(line -> line.endsWith("names amber"));
  }
}
