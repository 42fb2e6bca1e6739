package io.countersign.protocol.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.internal.io.ChannelScope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderLockIT {
  private static final int REFUSED = 3;

  /** Tries the lock as another process. */
  public static void main(String[] arguments) throws IOException {
    try {
      FolderLock.acquire(Path.of(arguments[0])).close();
    } catch (LogInUse e) {
      System.exit(REFUSED);
    }
  }

  private static int otherProcess(Path file) throws IOException, InterruptedException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            FolderLockIT.class.getName(),
            file.toString())
        .start()
        .waitFor();
  }

  @Test
  void aRefusalInTheHoldingProcessKeepsTheLock(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("lock");
    FolderLock first = FolderLock.acquire(file);
    try (first) {
      Path linked = Files.createSymbolicLink(folder.resolve("linked"), folder).resolve("lock");
      Path renamed = Files.createLink(folder.resolve("renamed"), file);
      for (Path name : List.of(file, linked, renamed)) {
        assertThatThrownBy(() -> FolderLock.acquire(name))
            .isInstanceOf(LogInUse.class)
            .hasMessageContaining("process " + ProcessHandle.current().pid());
      }
      assertThat(otherProcess(file)).isEqualTo(REFUSED);
    }
    assertThat(otherProcess(file)).isZero();
  }

  @Test
  void aLockThatItsScopeReleasedCannotReleaseTheNext(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("lock");
    ChannelScope scope = ChannelScope.open();
    FolderLock first = FolderLock.acquire(file);
    scope.close();
    FolderLock second = FolderLock.acquire(file);
    try (second) {
      first.close();
      assertThatThrownBy(() -> FolderLock.acquire(file)).isInstanceOf(LogInUse.class);
      assertThat(otherProcess(file)).isEqualTo(REFUSED);
    }
  }
}
