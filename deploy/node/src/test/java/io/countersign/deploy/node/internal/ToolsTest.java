package io.countersign.deploy.node.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ToolsTest {
  @Test
  void theLabAndOtherFilesAreNotLoaded(@TempDir Path tools) throws IOException {
    for (String name : List.of("b.jar", "a.jar", "deploy-lab-1.jar", ".hidden.jar", "README")) {
      Files.createFile(tools.resolve(name));
    }
    assertThat(new Tools(tools, ClassLoader.getPlatformClassLoader()).jars())
        .containsExactly(tools.resolve("a.jar"), tools.resolve("b.jar"));
  }

  @Test
  void aMissingDirectoryIsNamed(@TempDir Path home) throws IOException {
    Tools tools = new Tools(home.resolve("tools"), ClassLoader.getPlatformClassLoader());
    assertThatThrownBy(tools::commands)
        .hasMessageContaining("missing from " + home.resolve("tools"));
  }
}
