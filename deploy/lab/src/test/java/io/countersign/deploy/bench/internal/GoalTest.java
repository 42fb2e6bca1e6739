package io.countersign.deploy.bench.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.bench.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class GoalTest {
  /** The first cell of the goal's row in the table. */
  private static String label(Goal goal) {
    return switch (goal) {
      case ARITHMETIC -> "Arithmetic's share in a batch";
      case BATCH_TO_SINGLE -> "A batch's rate";
      case RECORDS_CHECKED -> "`approve`, `inbox` and `doctor` in `records`";
      case REFRESHED_TO_BATCH -> "Rate of a batch after a refresh";
      case PARTIAL -> "Partial signature";
      case PROOF -> "Making a proof";
      case PROOF_VERIFICATION -> "Verifying a proof";
      case REFRESHED_PARTIAL -> "Partial signature after a refresh ÷ one before";
      default -> "`" + goal.name().toLowerCase(Locale.ROOT) + "`";
    };
  }

  @Test
  void theTableStatesEveryTarget() throws IOException {
    List<String> table = Files.readAllLines(Path.of("../acceptance/benchmarks/thresholds.md"));
    for (Goal goal : Goal.values()) {
      Row row = goal.row("", 1, "");
      assertThat(table.stream().filter(line -> line.startsWith("| " + label(goal) + " |")))
          .as(goal.name())
          .singleElement()
          .asString()
          .contains(String.format(Locale.ROOT, "| %s %.2f |", row.bound(), row.target()));
    }
  }

  @Test
  void aRateMustReachItsTargetAndATimeMustStayBelow() {
    assertThat(Goal.BATCH.row("", 0.01, "").verdict()).isEqualTo(Row.FALLS_SHORT);
    assertThat(Goal.BATCH.row("", 1, "").verdict()).isEqualTo(Row.PASS);
    assertThat(Goal.SIGN.row("", 0.01, "").verdict()).isEqualTo(Row.PASS);
    assertThat(Goal.SIGN.row("", 1, "").verdict()).isEqualTo(Row.FALLS_SHORT);
  }
}
