package io.countersign.deploy.cli.internal.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The lines that {@link Stages} prints, and those that it only shows live. */
class StagesTest {
  private final List<String> printed = new ArrayList<>();
  private final List<String> live = new ArrayList<>();

  @Test
  void printsTitlesAndWarningsAndShowsDetailsLive() {
    try (Stages stages = new Stages(false, printed::add, live::add)) {
      stages.begin("first");
      stages.detail("one");
      stages.detail("warning: two");
      stages.finish();
      stages.detail("late");
    }

    assertThat(printed).containsExactly("first", "warning: two");
    assertThat(live).containsExactly("   one", "", "");
  }

  @Test
  void verbosePrintsEveryDetailOnce() {
    try (Stages stages = new Stages(true, printed::add, live::add)) {
      stages.begin("first");
      stages.detail("one");
    }

    assertThat(printed).containsExactly("first", "one");
  }

  @Test
  void aFailedStagePrintsItsLastTenDetails() {
    try (Stages stages = new Stages(false, printed::add, live::add)) {
      stages.begin("first");
      for (int step = 1; step <= 30; step++) {
        stages.detail("step " + step);
      }
    }

    assertThat(printed).hasSize(11).startsWith("first", "   step 21").endsWith("   step 30");
  }
}
