package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.ceremony.PlanKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The failure of a ceremony's child states its cause. This module lacks the main class. */
class ChildFailureIT {
  private static final String CAUSE = "io.countersign.deploy.Main";

  @TempDir private Path home = Path.of("");

  @Test
  void ofParticipantsWhoseProgressNobodyShows() {
    try (var group =
        new ChildProcessGroup(home, home.resolve("plan"), List.of("amber"), 1, line -> {})) {
      assertThatThrownBy(group.over()::get).hasMessageContainingAll("amber", CAUSE);
    }
  }

  @Test
  void ofTheReaderOfAnImportedKey() throws IOException {
    Path key = Files.writeString(home.resolve("key.pem"), "");

    assertThatThrownBy(() -> ExistingKey.main(new PlanKey.Existing(key.toString(), "")))
        .hasMessageContainingAll("key.pem", CAUSE);
  }
}
