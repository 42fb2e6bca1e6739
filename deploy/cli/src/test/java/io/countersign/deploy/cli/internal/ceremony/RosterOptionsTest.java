package io.countersign.deploy.cli.internal.ceremony;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.ceremony.RosterView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class RosterOptionsTest {
  private static final RosterView ROSTER =
      new RosterView("ab12", List.of("zufor"), "00", List.of());

  @TempDir private Path folder = Path.of("");

  @Test
  void whoCannotBeAskedAgreesToNothing() throws IOException {
    assertThat(refusal("--non-interactive").orElseThrow()).contains("nobody can be asked");
  }

  @Test
  void aHashAgreesToThatRosterAlone() throws IOException {
    Path file = Files.writeString(folder.resolve("hash"), "ab12\n");

    assertThat(refusal("--roster", "ab12")).isEmpty();
    assertThat(refusal("--roster-file", file.toString())).isEmpty();
    assertThat(refusal("--roster", "ff00").orElseThrow()).contains("its hash is ab12");
    assertThat(refusal("--accept-roster")).isEmpty();
  }

  private static Optional<String> refusal(String... arguments) throws IOException {
    return CommandLine.populateCommand(new RosterOptions(), arguments)
        .person()
        .agrees(ROSTER)
        .toCompletableFuture()
        .join();
  }
}
