package io.countersign.protocol.engine.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeFolderTest {
  @Test
  void onlyOldLibrariesOfConscryptAreRemoved(@TempDir Path folder) throws IOException {
    String fresh = "conscrypt_openjdk_jni-windows-x86_642.dll";
    written(folder.resolve("conscrypt_openjdk_jni-windows-x86_641.dll"), 1000);
    written(folder.resolve(fresh), 3000);
    written(folder.resolve("other.dll"), 1000);

    NativeFolder.removeLeftovers(folder.toFile(), 2000);
    NativeFolder.removeLeftovers(folder.resolve("missing").toFile(), 2000);

    assertThat(folder.toFile().list()).containsExactlyInAnyOrder(fresh, "other.dll");
  }

  private static void written(Path file, long millis) throws IOException {
    Files.setLastModifiedTime(Files.createFile(file), FileTime.fromMillis(millis));
  }
}
