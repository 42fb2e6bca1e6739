package io.countersign.client.internal.formats;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the memory that the digests of a full batch keep. */
@Isolated
class FileDigestTest {
  private static long usedHeap() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  @Test
  void aFinishedDigestKeepsNoBuffer(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "text");
    List<FileDigest> kept = new ArrayList<>();
    long before = usedHeap();
    for (int i = 0; i < 1000; i++) {
      kept.add(FileDigest.start(file));
      assertThat(kept.get(i).await().size()).isEqualTo(4);
    }

    assertThat(usedHeap() - before).isLessThan(64 << 20);
    assertThat(kept).hasSize(1000);
  }
}
