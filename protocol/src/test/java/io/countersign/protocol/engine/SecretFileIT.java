package io.countersign.protocol.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretFileIT {
  private static final String SECRET = "Gr\u00fc\u00dfe \u20ac \ud83d\udd11";

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aMarkAnEncodingOrALineEndChangesNothing(String encoding) throws IOException {
    for (String end : new String[] {"", "\n", "\r\n", "\r", "\nsecond line"}) {
      Path file = folder.resolve("secret");
      Files.writeString(file, "\ufeff" + SECRET + end, Charset.forName(encoding));

      assertThat(SecretFile.firstLine(file)).isEqualTo(SECRET.getBytes(UTF_8));
      try (Passphrase passphrase = Passphrase.read(file)) {
        assertThat(passphrase.copy()).isEqualTo(SECRET.getBytes(UTF_8));
      }
    }
  }

  @Test
  void theLongestUtf16FileIsConvertedWhole() throws IOException {
    String longest = "\u20ac".repeat(SecretFile.MAX_LINE_BYTES / 2 - 1);
    Path file = Files.writeString(folder.resolve("secret"), longest, Charset.forName("UTF-16"));

    assertThat(SecretFile.firstLine(file)).isEqualTo(longest.getBytes(UTF_8));
  }

  @Test
  void aPipeIsRead() throws IOException, InterruptedException {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Process writer =
        new ProcessBuilder("sh", "-c", "echo from a pipe >\"$0\"", pipe.toString()).start();
    try {
      assertThat(SecretFile.firstLine(pipe)).asString(UTF_8).isEqualTo("from a pipe");
    } finally {
      writer.destroy();
    }
  }

  @Test
  void anEndlessFileIsRefused() {
    assertThatThrownBy(() -> SecretFile.read(Path.of("/dev/zero")))
        .hasMessageContaining("at most 65536 bytes");
  }
}
