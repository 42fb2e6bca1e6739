package io.countersign.deploy.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.local.internal.SystemPlace;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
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
  void onlyRootAndTheOwnerUseIt() throws IOException {
    String owner = Files.getOwner(home).getName();

    assertThat(new SystemPlace(home, owner).isOpenTo("root")).isTrue();
    assertThat(new SystemPlace(home, owner).isOpenTo("visitor")).isFalse();
    assertThat(new SystemPlace(home, "service").isOpenTo("root")).isFalse();
    assertThat(new SystemPlace(home.resolve("absent"), owner).isOpenTo(owner)).isFalse();
  }
}
