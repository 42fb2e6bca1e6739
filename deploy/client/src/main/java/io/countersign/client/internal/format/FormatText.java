package io.countersign.client.internal.format;

import io.countersign.protocol.internal.text.MarkedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/** Reads bytes that may be text as an editor saved it. */
public final class FormatText {
  private FormatText() {}

  /** Decodes by the byte-order mark, or as UTF-8. Bytes that are not text give no match. */
  public static String of(byte[] bytes) {
    try {
      return new String(MarkedText.toUtf8("the file", bytes), StandardCharsets.UTF_8);
    } catch (IOException notText) {
      return "";
    }
  }

  /** Returns the bytes as text, if they are UTF-8 without a zero byte. */
  public static Optional<String> plain(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return text.indexOf('\0') < 0 && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)
        ? Optional.of(text)
        : Optional.empty();
  }
}
