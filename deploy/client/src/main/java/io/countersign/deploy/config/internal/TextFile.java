package io.countersign.deploy.config.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * A text file or pipe as an editor or a Windows shell may have saved it: UTF-8 with or without a
 * byte-order mark, or UTF-16. It comes out as plain UTF-8. Binary data, such as DER, passes
 * unchanged.
 *
 * <p>A file that is too long yields more than {@code maxBytes} bytes, and the caller refuses it.
 */
public final class TextFile {
  private static final byte[] UTF8_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};
  private static final int HEAD = 6;

  private TextFile() {}

  /** Opens the content as a UTF-8 stream. Only UTF-16 input is buffered in memory. */
  public static InputStream open(Path file, int maxBytes) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a folder: name a file");
    }
    return converted(Files.newInputStream(file), maxBytes);
  }

  /** Converts content that has already been read. */
  public static byte[] toUtf8(byte[] content) throws IOException {
    return converted(new ByteArrayInputStream(content), content.length).readAllBytes();
  }

  private static InputStream converted(InputStream source, int maxBytes) throws IOException {
    PushbackInputStream in = new PushbackInputStream(source, HEAD);
    byte[] head = new byte[HEAD];
    in.unread(head, 0, in.readNBytes(head, 0, HEAD));
    if (Arrays.equals(head, 0, UTF8_MARK.length, UTF8_MARK, 0, UTF8_MARK.length)) {
      in.readNBytes(head, 0, UTF8_MARK.length);
      return in;
    }
    Optional<Charset> wide = utf16(head);
    if (wide.isEmpty()) {
      return in;
    }
    try (in) {
      String text = new String(in.readNBytes(2 * (maxBytes + 2)), wide.get());
      return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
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

  /**
   * Detects UTF-16 by its byte-order mark, or by three ASCII characters that alternate with zeros.
   */
  private static Optional<Charset> utf16(byte[] head) {
    int mark = (head[0] & 0xff) << 8 | head[1] & 0xff;
    if (mark == 0xfffe || mark == 0xfeff) {
      return Optional.of(StandardCharsets.UTF_16);
    }
    if (isAsciiAt(head, 0)) {
      return Optional.of(StandardCharsets.UTF_16LE);
    }
    return isAsciiAt(head, 1) ? Optional.of(StandardCharsets.UTF_16BE) : Optional.empty();
  }

  private static boolean isAsciiAt(byte[] head, int parity) {
    for (int i = 0; i < HEAD; i++) {
      if (i % 2 == parity ? head[i] <= 0 : head[i] != 0) {
        return false;
      }
    }
    return true;
  }
}
