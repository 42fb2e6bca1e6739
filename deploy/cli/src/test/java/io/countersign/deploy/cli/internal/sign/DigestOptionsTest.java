package io.countersign.deploy.cli.internal.sign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class DigestOptionsTest {
  private static final SignatureAlgorithm SHA256 = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final String HEX = "ab".repeat(32);

  @Test
  void readsADigestAsToolsPrintIt() {
    for (String typed : List.of(HEX, "AB".repeat(32), "sha256:" + HEX, HEX + "\r")) {
      assertThat(parse("--digest", typed).document(SHA256).orElseThrow().digest(SHA256).hex())
          .isEqualTo(HEX);
    }
  }

  @Test
  void theLengthChoosesTheHashFunction() {
    DigestOptions longer = parse("--digest", HEX + HEX);

    assertThat(longer.defaultHash()).isEqualTo("sha512");
    assertThatThrownBy(() -> longer.document(SHA256)).hasMessageContaining("--hash is sha256");
  }

  @Test
  void refusesWhatIsNoDigest() {
    for (String typed : List.of("", "ab".repeat(20), HEX + "  file", "sha512:" + HEX)) {
      assertThatThrownBy(() -> parse("--digest", typed).document(SHA256))
          .hasMessageContaining("--digest takes");
    }
  }

  @Test
  void takesEitherAFileOrADigest() throws IOException {
    assertThatThrownBy(() -> parse("--digest", HEX).source("file")).hasMessageContaining("either");
    assertThatThrownBy(() -> parse().source("")).hasMessageContaining("either");
    assertThat(parse("--digest", HEX).source("").defaultOutput()).isEqualTo("-");
    assertThat(parse("--digest", HEX, "--name", "a.iso").source("").defaultOutput())
        .isEqualTo("a.iso.sig");
  }

  @Test
  void namesPipedInputAndNoFile() throws IOException {
    assertThat(parse("--name", "out/a.rpm").source("-").name()).isEqualTo("a.rpm");
    assertThat(parse("--name", "a.rpm").source("-").defaultOutput()).isEqualTo("-");
    assertThatThrownBy(() -> parse("--name", "a").source("b")).hasMessageContaining("its own name");
    for (String bad : List.of("..", ".", "/", "a/", "x".repeat(256))) {
      assertThatThrownBy(() -> parse("--name", bad).source("-"))
          .hasMessageContaining("--name takes");
    }
  }

  private static DigestOptions parse(String... words) {
    return CommandLine.populateCommand(new DigestOptions(), words);
  }
}
