package io.countersign.deploy.ceremony.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CeremonySoftwareTest {
  private static final Octets LIB = Octets.ofHex("01");

  @Test
  void coversTheClassPathAndTheToolsButNotTheirPlace(@TempDir Path here, @TempDir Path there)
      throws IOException {
    List<Path> ours = List.of(Files.writeString(here.resolve("cli.jar"), "one"));
    List<Path> theirs = List.of(Files.writeString(there.resolve("cli.jar"), "one"));
    Octets hash = CeremonySoftware.of(LIB, ours);
    assertThat(CeremonySoftware.of(LIB, theirs)).isEqualTo(hash);
    assertThat(CeremonySoftware.of(Octets.ofHex("02"), theirs)).isNotEqualTo(hash);

    Files.writeString(theirs.get(0), "other");
    assertThat(CeremonySoftware.of(LIB, theirs)).isNotEqualTo(hash);
  }
}
