package io.countersign.protocol.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks what the scanner of the erasure tests counts as a copy of a secret. */
class SecretScannerTest {
  private static final byte[] SECRET = secret();

  private final SecretScanner scanner = new SecretScanner(SECRET);

  private static byte[] secret() {
    byte[] secret = new byte[64];
    new Random(1).nextBytes(secret);
    return secret;
  }

  static Stream<String> digits() {
    return Stream.of(
        new BigInteger(1, SECRET).toString(),
        HexFormat.of().formatHex(SECRET),
        HexFormat.of().withUpperCase().formatHex(SECRET));
  }

  @ParameterizedTest
  @MethodSource("digits")
  void findsAnyFifteenDigitsButNotEight(String digits) throws IOException {
    for (int at = 0; at + 15 <= digits.length(); at++) {
      assertThat(find("a number: " + digits.substring(at, at + 15))).hasSize(1);
      assertThat(find("a number: " + digits.substring(at, at + 8))).isEmpty();
    }
  }

  @Test
  void findsEightAlignedBytes() throws IOException {
    assertThat(find(Arrays.copyOfRange(SECRET, 5, 16))).containsExactly("a: big-endian at 8");
  }

  private Set<String> find(String text) throws IOException {
    return find(text.getBytes(US_ASCII));
  }

  private Set<String> find(byte[] memory) throws IOException {
    return scanner.find(new ByteArrayInputStream(memory));
  }
}
