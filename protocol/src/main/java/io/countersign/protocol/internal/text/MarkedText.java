package io.countersign.protocol.internal.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/**
 * Converts text to UTF-8 from the encoding that its byte-order mark states, and drops the mark.
 * Other content, such as DER, passes unchanged.
 *
 * <p>It needs only the JDK's decoder, because devices read their settings and secrets through it.
 */
public final class MarkedText {
  private static final String MARK = "\ufeff";
  private static final ByteBuffer UTF8_MARK = StandardCharsets.UTF_8.encode(MARK);
  private static final int HEAD = 6;

  /** The start of UTF-16 without a mark, which is refused here because no parser would say why. */
  private static final Pattern UNMARKED_UTF16 =
      Pattern.compile("([\\x01-\\x7f]\\x00){3}|(\\x00[\\x01-\\x7f]){3}");

  private MarkedText() {}

  /**
   * Converts content that has been read.
   *
   * @param source names the content in a refusal
   * @throws IOException if it is damaged UTF-16, or UTF-16 without a mark
   */
  public static byte[] toUtf8(String source, byte[] content) throws IOException {
    return toUtf8(source, content, /* whole= */ true);
  }

  /**
   * Like {@link #toUtf8(String, byte[])}, for a stream. Only UTF-16 is held in memory, and it is
   * cut off beyond {@code maxBytes} of the result.
   */
  public static InputStream toUtf8(String source, InputStream in, int maxBytes) throws IOException {
    byte[] head = in.readNBytes(HEAD);
    if (!isUtf16(ByteBuffer.wrap(head))) {
      return new SequenceInputStream(new ByteArrayInputStream(toUtf8(source, head)), in);
    }
    try (InputStream all = new SequenceInputStream(new ByteArrayInputStream(head), in)) {
      byte[] content = all.readNBytes(2 * maxBytes + HEAD);
      return new ByteArrayInputStream(toUtf8(source, content, /* whole= */ all.read() < 0));
    }
  }

  /**
   * Converts a secret without copying it to the heap, where it could not be erased. Without a mark,
   * any bytes are a secret.
   *
   * @param scratch has room for two and a half times the secret
   * @return a part of one of the two buffers
   */
  public static ByteBuffer secretToUtf8(String source, ByteBuffer secret, ByteBuffer scratch)
      throws IOException {
    return convert(source, secret, /* whole= */ true, size -> scratch);
  }

  /** Returns true if the content begins with a mark of UTF-16. */
  public static boolean isUtf16(ByteBuffer content) {
    return content.limit() >= 2 && (content.getChar(0) == 0xfeff || content.getChar(0) == 0xfffe);
  }

  /** Drops the mark from a file's text that another program has decoded, as into a JSON field. */
  public static String withoutMark(String text) {
    return text.startsWith(MARK) ? text.substring(1) : text;
  }

  /**
   * @param whole false if the content was cut off, and so may end within a character
   */
  private static byte[] toUtf8(String source, byte[] content, boolean whole) throws IOException {
    String head =
        new String(content, 0, Math.min(HEAD, content.length), StandardCharsets.ISO_8859_1);
    if (UNMARKED_UTF16.matcher(head).matches()) {
      throw new IOException(
          source + " has zero bytes, as UTF-16 without a byte-order mark does: save it as UTF-8");
    }
    ByteBuffer given = ByteBuffer.wrap(content);
    ByteBuffer utf8 = convert(source, given, whole, ByteBuffer::allocate);
    if (utf8.equals(given)) {
      return content;
    }
    byte[] converted = new byte[utf8.limit()];
    utf8.get(0, converted);
    return converted;
  }

  private static ByteBuffer convert(
      String source, ByteBuffer content, boolean whole, IntFunction<ByteBuffer> scratch)
      throws IOException {
    int size = content.limit();
    if (!isUtf16(content)) {
      int mark = UTF8_MARK.limit();
      boolean isMarked = size >= mark && content.slice(0, mark).equals(UTF8_MARK);
      return isMarked ? content.slice(mark, size - mark) : content;
    }
    int longest = size / 2 * 3;
    ByteBuffer room = scratch.apply(size + longest);
    CharBuffer chars = room.slice(0, size).asCharBuffer();
    if (StandardCharsets.UTF_16.newDecoder().decode(content.slice(), chars, whole).isError()) {
      throw new IOException(source + " begins as UTF-16 text but is not: save it as UTF-8");
    }
    ByteBuffer utf8 = room.slice(size, longest);
    StandardCharsets.UTF_8.newEncoder().encode(chars.flip(), utf8, true);
    return utf8.flip();
  }
}
