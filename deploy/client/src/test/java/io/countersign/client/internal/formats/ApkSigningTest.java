package io.countersign.client.internal.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The check how-to-sign gives it the bytes of the real apksigner. */
class ApkSigningTest {
  private static final String DIGESTS = "0d000000090000000301000001000000aa";
  private static final String START = DIGESTS + "050000000100000030";

  private static Optional<String> describe(String hex) {
    return ApkSigning.describe(Octets.of(HexFormat.of().parseHex(hex)));
  }

  @Test
  void tellsTheSchemesApart() {
    assertThat(describe(START + "0000000000000000").orElseThrow()).contains("v2", "more requests");
    assertThat(describe(START + "18000000ffffff7f00000000").orElseThrow()).contains("v3");
    assertThat(describe("110000000010000000000000010000000c").orElseThrow()).contains("the last");
  }

  @Test
  void knowsNeitherCutBytesNorAnOrdinaryJar() {
    for (int length = 0; length < START.length(); length += 2) {
      assertThat(describe(START.substring(0, length))).isEmpty();
    }
    assertThat(describe(DIGESTS + "ffffffff")).isEmpty();
    byte[] jar = "Signature-Version: 1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    assertThat(ApkSigning.describe(Octets.of(jar))).isEmpty();
  }
}
