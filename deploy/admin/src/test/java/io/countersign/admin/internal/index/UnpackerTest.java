package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.AptRepository.bytes;
import static io.countersign.admin.internal.index.AptRepository.packed;
import static io.countersign.admin.internal.index.IndexCheckTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnpackerTest {
  private static final int LIMIT = 1000;

  private static byte[] unpack(String name, byte[]... parts) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    Arrays.stream(parts).forEach(file::writeBytes);
    try (InputStream in =
        Unpacker.open(name, new ByteArrayInputStream(file.toByteArray()), LIMIT)) {
      return in.readAllBytes();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a.gz", "a.xz", "a.bz2", "a.zst"})
  void stopsAtTheLimit(String name) throws IOException {
    assertThat(unpack(name, packed(name, new byte[LIMIT]))).hasSize(LIMIT);
    assertRefused(() -> unpack(name, packed(name, new byte[LIMIT + 1])), name + " has more than");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.gz", "a.xz", "a.bz2", "a.zst"})
  void refusesAFileThatIsCutOrHasMore(String name) throws IOException {
    byte[] whole = packed(name, bytes("text"));

    assertRefused(
        () -> unpack(name, Arrays.copyOf(whole, whole.length - 5)), name + " cannot be read");
    assertRefused(() -> unpack(name, whole, bytes("some more text")), name + " cannot be read");
    assertRefused(() -> unpack(name, bytes("not compressed")), name + " cannot be read");
  }

  /** apt 2.6 reads every gzip and zstd stream of a file, but only the first xz or bzip2 stream. */
  @Test
  void takesASecondStreamOnlyWhereAptDoes() throws IOException {
    for (String name : new String[] {"a.gz", "a.zst"}) {
      assertThat(unpack(name, packed(name, bytes("a")), packed(name, bytes("b"))))
          .isEqualTo(bytes("ab"));
    }
    for (String name : new String[] {"a.xz", "a.bz2"}) {
      assertRefused(
          () -> unpack(name, packed(name, bytes("a")), packed(name, bytes("b"))), "data follows");
    }
  }

  @Test
  void takesTheEmptyStreamThatAptFtparchiveAppends() throws IOException {
    assertThat(unpack("a.xz", packed(".xz", bytes("a")), packed(".xz", new byte[0])))
        .isEqualTo(bytes("a"));
  }
}
