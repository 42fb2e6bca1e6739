package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinesFileTest {
  @TempDir private Path folder = Path.of("");

  /** An incomplete line was never synced, so it was never broadcast. */
  @Test
  void aLineThatACrashCutShortNeverCounted() throws IOException {
    Path file = folder.resolve("said");
    try (LinesFile lines = LinesFile.open(file)) {
      assertThat(lines.before()).isEmpty();
      lines.append("one");
    }
    Files.writeString(file, "one\ntw");

    try (LinesFile lines = LinesFile.open(file)) {
      assertThat(lines.before()).containsExactly("one");
      lines.append("three");
    }
    assertThat(file).hasContent("one\nthree\n");
  }
}
