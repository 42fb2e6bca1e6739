package io.countersign.deploy.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.local.internal.PipedProcess;
import io.countersign.deploy.local.internal.SystemPlace;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class SystemPlaceTest {
  @TempDir private Path home = Path.of("");

  @Test
  void theUnitFindsTheNodeAndNothingElseIsReplaced() throws IOException {
    SystemPlace place = new SystemPlace(home, "service");
    RingFolder.NodeFolder node = RingFolder.of(home, "harbour").node("amber");
    PrivateFiles.folder(node.path());
    PrivateFiles.create(node.config(), "its own");

    place.expose("harbour", "amber");
    place.expose("harbour", "amber");

    assertThat(home.resolve("amber/node.conf")).hasContent("its own");
    assertThatThrownBy(() -> place.expose("other", "amber"))
        .isInstanceOf(FileAlreadyExistsException.class);
  }

  @Test
  void theServiceUserGetsOnlyTheVariablesThatItNeeds() throws IOException {
    if (Files.getOwner(home).getName().equals("root")) {
      Files.setOwner(
          home,
          home.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    }
    SystemPlace place = new SystemPlace(home, Files.getOwner(home).getName());

    assertThat(
            place.asUser("root", Map.of("LANG", "C", "TOKEN", "x"), List.of("java")).orElseThrow())
        .startsWith("setsid")
        .contains("--no-new-privs", "--reset-env")
        .endsWith("env", "LANG=C", "java");
  }

  @Test
  @Timeout(30)
  void aPipedChildIsAnsweredAfterItAsks() throws IOException, InterruptedException {
    Pipe typed = Pipe.open();
    List<String> out = new CopyOnWriteArrayList<>();
    try (PrintStream keyboard =
            new PrintStream(Channels.newOutputStream(typed.sink()), true, StandardCharsets.UTF_8);
        InputStream input = Channels.newInputStream(typed.source())) {
      int exit =
          PipedProcess.run(
              List.of("sh", "-c", "echo roster >&2; read -r answer; echo $answer; exit 3"),
              input,
              out::add,
              question -> keyboard.println("yes " + question));

      assertThat(exit).isEqualTo(3);
      assertThat(out).containsExactly("yes roster");
    }
  }

  @Test
  void onlyRootAndTheOwnerUseIt() throws IOException {
    String owner = Files.getOwner(home).getName();

    assertThat(new SystemPlace(home, owner).isOpenTo("root")).isTrue();
    assertThat(new SystemPlace(home, owner).isOpenTo("visitor")).isFalse();
    assertThat(new SystemPlace(home, "service").isOpenTo("root")).isFalse();
    assertThat(new SystemPlace(home.resolve("absent"), owner).isOpenTo(owner)).isFalse();
  }
}
