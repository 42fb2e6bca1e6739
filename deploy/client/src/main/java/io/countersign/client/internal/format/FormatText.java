package io.countersign.client.internal.format;

import io.countersign.deploy.config.internal.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Reads bytes that may be text as an editor saved it. */
public final class FormatText {
  private FormatText() {}

  /** Decodes by the byte-order mark, or as UTF-8. Bytes that are not text give no match. */
  public static String of(byte[] bytes) {
    try {
      return new String(TextFile.toUtf8(bytes), StandardCharsets.UTF_8);
    } catch (IOException notText) {
      return "";
    }
  }
}
