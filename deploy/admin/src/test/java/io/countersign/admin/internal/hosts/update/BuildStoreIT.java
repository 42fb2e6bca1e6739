package io.countersign.admin.internal.hosts.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.local.internal.BuildChoice;
import io.countersign.deploy.local.internal.BuildTrial;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildStoreIT {
  @TempDir Path work;
  private BuildStore store;
  private byte[] tarball;
  private Software.Build build;

  @BeforeEach
  void pack() throws Exception {
    Path home = work.resolve("countersign-2");
    Files.writeString(Files.createDirectories(home.resolve("lib")).resolve("deploy-2.jar"), "two");
    Files.setPosixFilePermissions(
        Files.createFile(Files.createDirectory(home.resolve("bin")).resolve("countersign")),
        PosixFilePermissions.fromString("rwxr-xr-x"));
    Process tar =
        new ProcessBuilder("tar", "-C", work.toString(), "-czf", "-", "countersign-2").start();
    tarball = tar.getInputStream().readAllBytes();
    build =
        new Software.Build(
            BuildChoice.hash(home), "2", Octets.of(tarball).sha256().hex(), tarball.length);
    store = new BuildStore(Files.createDirectory(work.resolve("software")));
  }

  private void add(Software.Build named, byte[] bytes) throws Exception {
    store.add(named, _ -> new ByteArrayInputStream(bytes));
  }

  @Test
  void aChangedBuildIsUnpackedAgainAndAnUnnamedOneIsDeleted() throws Exception {
    add(build, tarball);
    assertThat(store.has(build.hash())).isTrue();
    Files.writeString(store.directory(build.hash()).resolve("lib/more.jar"), "more");
    assertThat(store.has(build.hash())).isFalse();
    add(build, tarball);
    store.retain(Set.of(build.hash()));
    assertThat(store.has(build.hash())).isTrue();
    store.retain(Set.of());
    assertThat(store.path()).isEmptyDirectory();
  }

  @Test
  void anotherTarballLeavesNothing() {
    byte[] changed = tarball.clone();
    changed[4] ^= 1;
    assertThatThrownBy(() -> add(build, changed)).hasMessageContaining("its SHA-256 is");
    assertThatThrownBy(() -> add(build, Arrays.copyOf(tarball, tarball.length + 1)))
        .hasMessageContaining("more than");
    Software.Build other = new Software.Build("0".repeat(64), "2", build.tarball(), build.size());
    assertThatThrownBy(() -> add(other, tarball)).hasMessageContaining("its software hash is");
    assertThat(store.path()).isEmptyDirectory();
  }

  @Test
  void aTarballWithALinkIsRefused() throws Exception {
    Files.createSymbolicLink(work.resolve("countersign-2/up"), Path.of(".."));
    Process tar =
        new ProcessBuilder("tar", "-C", work.toString(), "-czf", "-", "countersign-2").start();
    byte[] linked = tar.getInputStream().readAllBytes();
    Software.Build named =
        new Software.Build(build.hash(), "2", Octets.of(linked).sha256().hex(), linked.length);

    assertThatThrownBy(() -> add(named, linked)).hasMessageContaining("it has links");
  }

  @Test
  void anInterruptedTrialKeepsItsWayBack() throws IOException {
    BuildChoice choice = new BuildChoice(work.resolve("node.conf"));
    new BuildTrial(choice).begin("a");
    new BuildTrial(choice).undo();
    assertThat(choice.chosen()).isEqualTo(BuildChoice.INSTALLED);
    new BuildTrial(choice).begin("a");
    new BuildTrial(choice).keep();
    new BuildTrial(choice).begin("b");
    new BuildTrial(choice).begin("c");
    new BuildTrial(choice).undo();
    assertThat(choice.chosen()).isEqualTo("a");
    assertThat(choice.isOnTrial()).isFalse();
  }
}
