package io.countersign.client.internal.openpgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import io.countersign.client.internal.LocalSigner;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeptCopiesTest {
  private static final int DISK_BYTES = 8192;

  @Test
  void aFullDiskLeavesNoTemporaryFile() throws IOException {
    try (FileSystem disk =
        Jimfs.newFileSystem(Configuration.unix().toBuilder().setMaxSize(DISK_BYTES).build())) {
      Path directory = Files.createDirectory(disk.getPath("/requester"));
      KeptCopies copies =
          new KeptCopies(Optional.of(directory), LocalSigner.MAIN.key().publicKey());

      assertThatThrownBy(
              () -> copies.write(KeptCopies.Kind.WHOLE, Octets.of(new byte[2 * DISK_BYTES])))
          .isInstanceOf(IOException.class);
      assertThat(directory).isEmptyDirectory();
    }
  }
}
