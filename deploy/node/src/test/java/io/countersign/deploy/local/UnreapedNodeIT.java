package io.countersign.deploy.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.local.internal.ProcessExit;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** Stops a process that nothing reaps, as in a container whose first process is {@code sleep}. */
@Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
class UnreapedNodeIT {
  @TempDir private Path home;
  private Process parent;
  private ProcessHandle child;

  @BeforeEach
  void start() throws Exception {
    parent = new ProcessBuilder("sh", "-c", "sleep 120 & echo $!; exec cat").start();
    child = ProcessHandle.of(Long.parseLong(parent.inputReader().readLine())).orElseThrow();
    // The echo shows that cat has replaced the shell, which could still reap the child.
    parent.getOutputStream().write('\n');
    parent.getOutputStream().flush();
    assertThat(parent.inputReader().readLine()).isEmpty();
  }

  @AfterEach
  void end() throws InterruptedException {
    child.destroyForcibly();
    parent.destroyForcibly().waitFor();
  }

  @Test
  void killingANodeReturns() throws Exception {
    RingFolder.NodeFolder folder = RingFolder.of(home, "test").node("amber");
    NodeProcess node = new NodeProcess(folder);
    Files.createDirectories(folder.run());
    ProcessId.of(child).write(folder.run().resolve("pid"));
    assertThat(ProcessExit.isRunning(child)).isTrue();

    assertThat(node.kill()).isTrue();

    assertThat(ProcessExit.isRunning(child)).isFalse();
    assertThat(child.isAlive()).as("it is still not reaped").isTrue();
  }
}
