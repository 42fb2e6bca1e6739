package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.device.internal.check.PauseFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PauseFileWatchTest {
  @TempDir private Path directory;
  private final List<String> kinds = new ArrayList<>();
  private CompletableFuture<Boolean> synced = CompletableFuture.completedFuture(true);

  private PauseFile file() {
    return PauseFile.beside(directory.resolve("shares"));
  }

  private PauseFileWatch started() {
    return new PauseFileWatch(
        file(),
        entries -> {
          kinds.add(entries.get(0).kind());
          return synced;
        });
  }

  @Test
  void logsEachChangeOnceAcrossRestarts() throws IOException {
    started().tick();
    file().write(Optional.of("theft"));
    started().tick();
    started().tick();
    file().write(Optional.empty());
    started().tick();
    started().tick();

    assertThat(kinds).containsExactly("node-paused-locally", "node-resumed-locally");
  }

  @Test
  void confirmsOnlyWhatTheLogHolds() throws IOException {
    PauseFileWatch watch = started();
    file().write(Optional.of("theft"));
    synced = CompletableFuture.failedFuture(new IOException("full"));
    watch.tick();
    assertThat(file().logged().read()).isEmpty();

    synced = CompletableFuture.completedFuture(true);
    watch.tick();
    assertThat(file().logged().read()).contains("theft");
  }

  @Test
  void anyFileIsAPause() throws IOException {
    Files.writeString(file().path(), "\ufefftwo\r\nlines\r\n");
    assertThat(file().read()).contains("two lines");
    Files.writeString(file().path(), "");
    assertThat(file().read()).isPresent();
    Files.delete(file().path());
    Files.createDirectory(file().path());
    assertThat(file().read().orElseThrow()).contains("cannot be read");
  }

  @Test
  void confirmsInRunIfItCannotCreateAFileBesideThePause() throws IOException {
    file().logged().write(Optional.of("an earlier pause"));
    Files.createDirectory(directory.resolve("run"));
    Files.createDirectories(directory.resolve("paused.logged.new/obstacle"));

    file().write(Optional.of("theft"));
    started().tick();
    assertThat(file().logged().read()).contains("theft");

    file().write(Optional.empty());
    started().tick();
    assertThat(file().logged().read()).isEmpty();
    assertThat(kinds).containsExactly("node-paused-locally", "node-resumed-locally");
  }
}
