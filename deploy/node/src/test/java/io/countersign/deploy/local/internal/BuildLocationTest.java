package io.countersign.deploy.local.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildLocationTest {
  @Test
  void aLinkInANodesFolderDoesNotMoveTheBuildsThere(@TempDir Path machine) throws IOException {
    Path ring = machine.toRealPath().resolve("ring");
    Path node = ring.resolve("nodes/amber");
    Path inner = Files.createDirectories(node.resolve("ring/nodes/amber"));
    Files.createSymbolicLink(node.resolve("node.conf"), Files.createFile(inner.resolve("conf")));
    Path ofUnit = Files.createSymbolicLink(machine.resolve("amber"), node);

    assertThat(new BuildChoice(ofUnit.resolve("node.conf")).directory("hash"))
        .isEqualTo(ring.resolve("software/hash"));
  }
}
