package io.countersign.admin.internal.hosts.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestartCheckIT {
  @TempDir private Path nodes;

  private Path conf(String node) throws IOException {
    return Files.createFile(Files.createDirectory(nodes.resolve(node)).resolve("node.conf"));
  }

  /** Starts a process that has a node's command line, and waits for input. */
  private static Process running(Path conf, String version) throws IOException {
    Process process =
        new ProcessBuilder(
                "sh",
                "-c",
                "echo; read -r line",
                "java",
                "-cp",
                "/lib/deploy-" + version + ".jar",
                "io.countersign.deploy.Main",
                "node",
                "run",
                "--conf",
                conf.toString())
            .start();
    assertThat(process.getInputStream().read()).isEqualTo('\n');
    return process;
  }

  @Test
  void namesTheRunningNodesOfAReleaseBefore080() throws IOException {
    List<Path> confs = List.of(conf("amber"), conf("basalt"), conf("stopped"));
    Process amber = running(confs.get(0), "0.7.0-SNAPSHOT");
    Process basalt = running(confs.get(1), "0.8.0-SNAPSHOT");
    try {
      assertThat(RestartCheck.tooOld(confs)).containsExactly("amber");
    } finally {
      amber.destroy();
      basalt.destroy();
    }
  }
}
