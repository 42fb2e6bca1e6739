package io.countersign.admin.internal.licences.install;

import static io.countersign.admin.internal.licences.install.Archives.file;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.licences.install.VersionedDirectory.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.commons.codec.digest.DigestUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Staging and switching, and what a crash after each step leaves. */
class VersionedDirectoryTest {
  @TempDir private Path directory = Path.of("");

  @Test
  void aCrashAfterAnyStepLeavesTheOldOrTheNewVersionAndTheNextRunCleansUp() throws IOException {
    Path live = directory.resolve("live");
    List<String> shown = List.of("- -", "1 -", "2 1", "3 2");
    for (int number = 1; number <= 3; number++) {
      List<Path> crashes = new ArrayList<>();
      install(live, number, step -> crashes.add(snapshot(live, step)));

      List<String> seen = new ArrayList<>();
      for (Path crashed : crashes) {
        seen.add(shown(crashed));
        install(crashed, number, step -> {});
        assertThat(shown(crashed)).isEqualTo(shown.get(number));
        assertThat(Archives.names(crashed)).as("%s", crashed).isEqualTo(Archives.names(live));
      }
      assertThat(seen).containsOnly(shown.get(number - 1), shown.get(number)).isSorted();
    }
    assertThat(live.resolve(".countersign-install/versions").toFile().list()).hasSize(2);
  }

  @Test
  void goingBackIsAtomicTooAndKeepsTheNotes() throws IOException {
    Path live = directory.resolve("live");
    install(live, 1, step -> {});
    install(live, 2, step -> {});
    List<Path> crashes = new ArrayList<>();
    try (VersionedDirectory open =
        VersionedDirectory.open(live, () -> {}, step -> crashes.add(snapshot(live, step)))) {
      assertThat(open.goBack().notes()).isEqualTo(Map.of("note", "2"));
    }

    assertThat(crashes).map(VersionedDirectoryTest::shown).containsOnly("2 1", "1 2");
  }

  @Test
  void aPackageThatItsSourceRejectsLeavesNothing() throws IOException {
    install(directory, 1, step -> {});
    List<String> before = Archives.names(directory);
    try (VersionedDirectory open = VersionedDirectory.open(directory, () -> {})) {
      assertThatThrownBy(() ->
              stage(
                  open,
                  2,
                  out -> {
                    out.write(archive(3));
                    throw new IOException("another package");
                  }))
          .hasMessage("another package");
      assertThatThrownBy(open::goBack).hasMessageContaining("no previous version");
    }

    assertThat(Archives.names(directory)).isEqualTo(before);
  }

  @Test
  void leavesOtherFilesAloneAndDeletesNothingIfTheStateIsDamaged() throws IOException {
    Path own = Files.writeString(directory.resolve("previous"), "mine");
    assertThatThrownBy(() -> install(directory, 1, step -> {}))
        .hasMessageContaining("not made by an installation");
    Path moved = Files.move(own, directory.resolve("versions"));
    install(directory, 1, step -> {});
    Files.writeString(directory.resolve(".countersign-install/state/state.json"), "{");

    assertThatThrownBy(() -> install(directory, 2, step -> {})).hasMessageContaining("damaged");
    assertThat(moved).hasContent("mine");
    assertThat(shown(directory)).isEqualTo("1 -");
  }

  private static byte[] archive(int number) throws IOException {
    return Archives.tar(file("a", "" + number), file("sub/b", "" + number));
  }

  private static Version stage(
      VersionedDirectory open, int number, VersionedDirectory.CheckedSource source)
      throws IOException {
    byte[] good = archive(number);
    Version version = new Version("" + number, DigestUtils.sha256Hex(good));
    open.stage(version, source, "x", Unpacker.Limits.forPackage(1), Listener.SILENT);
    return version;
  }

  private static void install(Path into, int number, Consumer<String> steps) throws IOException {
    try (VersionedDirectory open = VersionedDirectory.open(into, () -> {}, steps)) {
      open.switchTo(
          stage(open, number, out -> out.write(archive(number))), Map.of("note", "" + number));
    }
  }

  /** Returns the current and the previous version, as a program that reads them sees them. */
  private static String shown(Path into) throws IOException {
    List<String> versions = new ArrayList<>();
    for (Path link : List.of(into.resolve("current"), into.resolve("previous"))) {
      versions.add(Files.exists(link) ? Files.readString(link.resolve("sub/b")) : "-");
    }
    return String.join(" ", versions);
  }

  /** Copies the directory as a process that was killed now would leave it. */
  private Path snapshot(Path live, String step) {
    try {
      Path copy = Files.createTempDirectory(directory, step);
      for (String name : Archives.names(live)) {
        Files.copy(live.resolve(name), copy.resolve(name), NOFOLLOW_LINKS);
      }
      return copy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
