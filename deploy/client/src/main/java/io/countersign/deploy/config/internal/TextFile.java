package io.countersign.deploy.config.internal;

import io.countersign.protocol.internal.text.MarkedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a file or pipe through {@link MarkedText}: text comes out as UTF-8, and binary data, such
 * as DER, passes unchanged.
 *
 * <p>A file that is too long yields more than {@code maxBytes} bytes, and the caller refuses it.
 */
public final class TextFile {
  private TextFile() {}

  /** Opens the content as a UTF-8 stream. */
  public static InputStream open(Path file, int maxBytes) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a folder: name a file");
    }
    InputStream in = Files.newInputStream(file);
    try {
      return MarkedText.toUtf8(file.toString(), in, maxBytes);
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  /** Returns the content as UTF-8. */
  public static byte[] bytes(Path file, int maxBytes) throws IOException {
    try (InputStream in = open(file, maxBytes)) {
      return in.readNBytes(maxBytes + 1);
    }
  }

  /** Returns the content of a one-line file, without surrounding white space. */
  public static String line(Path file, int maxBytes) throws IOException {
    return new String(bytes(file, maxBytes + 2), StandardCharsets.UTF_8).strip();
  }
}
