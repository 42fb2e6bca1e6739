package io.countersign.deploy.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DrillFolderTest {
  private static final HeartbeatDrill.Settings SETTINGS =
      new HeartbeatDrill.Settings(0, List.of(), 0, 0, false, false, 7);

  private final List<String> said = new ArrayList<>();
  private final Path home;

  DrillFolderTest(@TempDir Path home) {
    this.home = home;
  }

  @Test
  void aDrillThatPassesLeavesNothing() throws Exception {
    run((folder, progress) -> report());

    assertThat(home).isEmptyDirectory();
  }

  @Test
  void aViolationLeavesTheFilesAndTheOutput() throws Exception {
    run((folder, progress) -> {
      Files.writeString(folder.resolve("host.out"), "");
      progress.accept("3 of 10 trials");
      return report("amber disarmed late");
    });

    assertThat(kept().resolve("host.out")).exists();
    assertThat(kept().resolve(DrillFolder.LOG))
        .content()
        .contains("3 of 10 trials", "amber disarmed late");
  }

  @Test
  void soDoesAnError() throws IOException {
    assertThatThrownBy(() ->
            run((folder, progress) -> {
              throw new IOException("not armed");
            }))
        .hasMessage("not armed");

    assertThat(kept().resolve(DrillFolder.LOG)).content().contains("not armed");
  }

  private void run(DrillFolder.Work work) throws IOException, InterruptedException {
    DrillFolder.run(home, false, said::add, Clock.systemUTC(), work);
  }

  /** Returns the directory that is left, which the last line must name. */
  private Path kept() throws IOException {
    try (Stream<Path> left = Files.list(home)) {
      Path folder = left.findFirst().orElseThrow();
      assertThat(said.get(said.size() - 1)).endsWith("kept in " + folder);
      return folder;
    }
  }

  private static DrillReport report(String... failures) {
    return HeartbeatDrill.report(SETTINGS, List.of(), 0, Optional.empty(), List.of(failures));
  }
}
