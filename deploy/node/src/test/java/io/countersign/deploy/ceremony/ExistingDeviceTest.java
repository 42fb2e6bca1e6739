package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExistingDeviceTest {
  @TempDir private Path folder = Path.of("");

  /** File names hold only 32 bits of the key id, so a dealer could search for a colliding key. */
  @Test
  void noShareReplacesAnother() throws IOException {
    Path fresh = Files.write(folder.resolve("fresh"), new byte[] {1, 2});
    Path target = folder.resolve("swa-add-0-00112233.share");

    ExistingDevice.install(fresh, target);
    ExistingDevice.install(fresh, target);
    assertThat(target).hasBinaryContent(new byte[] {1, 2});

    Files.write(fresh, new byte[] {3, 4});
    assertThatThrownBy(() -> ExistingDevice.install(fresh, target))
        .isInstanceOf(FileAlreadyExistsException.class)
        .hasMessageContaining("another key has this name");
    assertThat(target).hasBinaryContent(new byte[] {1, 2});
  }
}
