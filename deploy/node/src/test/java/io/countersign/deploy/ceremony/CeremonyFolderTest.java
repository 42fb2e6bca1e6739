package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.RingFileReader;
import io.countersign.protocol.ceremony.Plan;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CeremonyFolderTest {
  @TempDir private Path home = Path.of("");
  private final Plan plan = plan("ab");
  private CeremonyFolder folder = CeremonyFolder.of(home, "harbour");

  @BeforeEach
  void inThisHome() {
    folder = CeremonyFolder.of(home, "harbour");
  }

  @Test
  void aRingThatExistsIsNeverTouched() throws IOException {
    Path file = Files.createDirectories(folder.ring().path()).resolve("ring.jws");
    Files.writeString(file, "of before");

    assertThatThrownBy(() -> folder.begin(plan))
        .isInstanceOf(FileAlreadyExistsException.class)
        .hasMessageContaining("choose another name");
    assertThat(file).hasContent("of before");
    assertThat(folder.path()).doesNotExist();
  }

  @Test
  void theSameCeremonyGoesOnAndAnotherHasToWait() throws IOException {
    folder.begin(plan);
    Files.createDirectory(folder.seat("amber"));

    folder.begin(plan);
    assertThat(folder.seat("amber")).exists();
    assertThatThrownBy(() -> folder.begin(plan("cd")))
        .isInstanceOf(FileAlreadyExistsException.class)
        .hasMessageContaining("ceremony abort");
  }

  @Test
  void aCeremonyThatStoppedLeavesNothingOfItsRing() throws IOException {
    folder.begin(plan);
    Files.createDirectories(folder.ring().node("amber").keys());
    Files.writeString(folder.ring().node("amber").keys().resolve("identity.pem"), "a key");
    Files.createDirectory(folder.seat("basalt"));
    Files.writeString(folder.secrets("basalt"), "a seed");

    folder.destroy(plan);

    try (Stream<Path> left = Files.walk(home)) {
      assertThat(left.filter(Files::isRegularFile).map(file -> file.getFileName().toString()))
          .containsExactly(".harbour.lock");
    }
  }

  @Test
  void theLastWhoLeavesClearsUp() throws IOException {
    folder.begin(plan);
    Files.createDirectory(folder.seat("amber"));
    Files.createDirectory(folder.seat("basalt"));

    folder.leave(List.of(plan.seat("amber").orElseThrow()));
    assertThat(folder.path()).exists();
    folder.leave(List.of(plan.seat("basalt").orElseThrow()));
    assertThat(folder.path()).doesNotExist();
  }

  /** Aborting a crashed ceremony must not destroy an installed node. */
  @Test
  void abortingWhereTheTableIsElsewhereKeepsWhoIsInstalled() throws Exception {
    folder.begin(plan);
    Path key = Files.createDirectories(folder.ring().node("amber").keys()).resolve("identity.pem");
    Files.writeString(key, "a key");
    Files.createDirectory(folder.seat("amber"));
    Files.createDirectory(folder.seat("basalt"));
    Files.writeString(folder.secrets("basalt"), "a seed");

    assertThat(abort()).isFalse();
    assertThat(folder.secrets("basalt")).hasContent("a seed");
    assertThat(folder.seat("amber")).doesNotExist();

    Files.createDirectories(folder.ring().node("basalt").keys());
    assertThat(abort()).isTrue();
    assertThat(folder.path()).doesNotExist();
    assertThat(key).hasContent("a key");
  }

  private boolean abort() throws Exception {
    return TableRun.abort(home, folder, "rain", line -> {}, Clock.systemUTC());
  }

  private static Plan plan(String nonce) {
    return RingFileReader.read(
        ExampleRing.file(), nonce.repeat(16), Instant.ofEpochSecond(1_800_000_000));
  }
}
