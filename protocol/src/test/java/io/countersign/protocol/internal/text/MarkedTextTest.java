package io.countersign.protocol.internal.text;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MarkedTextTest {
  private static final String TEXT = "pin = Grüße, 说明 \uD83D\uDD11\r\n";

  private static byte[] streamed(byte[] content, int maxBytes) throws IOException {
    return MarkedText.toUtf8("a.conf", new ByteArrayInputStream(content), maxBytes).readAllBytes();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void theMarkStatesTheEncoding(String charset) throws IOException {
    byte[] saved = ("\ufeff" + TEXT).getBytes(Charset.forName(charset));

    assertThat(MarkedText.toUtf8("a.conf", saved)).isEqualTo(TEXT.getBytes(UTF_8));
    assertThat(streamed(saved, 100)).isEqualTo(TEXT.getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ef", "efbb", "3082000a0201", "990033040000", "47fcdf65"})
  void otherContentPassesUnchanged(String hex) throws IOException {
    byte[] content = HexFormat.of().parseHex(hex);

    assertThat(MarkedText.toUtf8("a.conf", content)).isEqualTo(content);
    assertThat(streamed(content, 100)).isEqualTo(content);
  }

  @ParameterizedTest
  @ValueSource(strings = {"610062006300", "006100620063", "fffe61000a", "feffd83d0061"})
  void unmarkedOrDamagedUtf16IsRefused(String hex) {
    assertThatThrownBy(() -> streamed(HexFormat.of().parseHex(hex), 100))
        .hasMessageContainingAll("a.conf", "UTF-16", "save it as UTF-8");
  }

  @Test
  void aTextThatIsCutWithinACharacterIsStillTooLong() throws IOException {
    for (int maxBytes = 1; maxBytes < 8; maxBytes++) {
      byte[] saved = "abcd\uD83D\uDD11efgh".getBytes(UTF_16);

      assertThat(streamed(saved, maxBytes)).hasSizeGreaterThan(maxBytes);
    }
  }

  @Test
  void aSecretWithoutAMarkKeepsItsBytes() throws IOException {
    byte[] secret = HexFormat.of().parseHex("610062006300fc");

    assertThat(MarkedText.secretToUtf8("pin", ByteBuffer.wrap(secret), ByteBuffer.allocate(32)))
        .isEqualTo(ByteBuffer.wrap(secret));
  }
}
