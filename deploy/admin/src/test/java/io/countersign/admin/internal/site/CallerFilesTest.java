package io.countersign.admin.internal.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CallerFilesTest {
  @TempDir private Path caller;
  @TempDir private Path temporary;

  @Test
  void deliversOnlyPlainNewFilesAndNamedOutputs() throws IOException {
    for (String name : List.of("input", "output", "other")) {
      Files.writeString(caller.resolve(name), "old");
    }
    try (CallerFiles files = new CallerFiles(temporary)) {
      Path copy = files.folder(caller);
      assertThat(files.input(caller.resolve("input"))).hasContent("old");
      files.output(caller.resolve("output"));
      Files.createDirectory(files.output(caller.resolve("backups")));
      Files.createDirectory(copy.resolve("bin"));
      for (String name :
          List.of("input", "output", "other", "fresh", ".hidden", "bin/a", "backups/a")) {
        Files.writeString(copy.resolve(name), "new");
      }
      Files.createSymbolicLink(copy.resolve("link"), caller.resolve("other"));
      assertThat(files.collect(Files.getOwner(caller), /* force= */ false))
          .map(file -> caller.relativize(file).toString())
          .containsExactlyInAnyOrder("other", ".hidden", "bin/a", "link");
    }
    assertThat(List.of("input", "other"))
        .allSatisfy(name -> assertThat(caller.resolve(name)).hasContent("old"));
    assertThat(List.of("output", "fresh", "backups/a"))
        .allSatisfy(name -> assertThat(caller.resolve(name)).hasContent("new"));
    assertThat(temporary).isEmptyDirectory();
  }
}
