package io.countersign.coordinator.http.internal;

import akka.util.ByteString;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Guards the coordinator's API against HTTP request smuggling. Follows the requests of one HTTP/1
 * connection, and cuts it at a line that makes the end of a request ambiguous. Akka HTTP accepts
 * several such lines, so it could find another request in bytes that a proxy took for a body. Not
 * thread-safe.
 *
 * <p>The end of a refused line is replaced by NUL bytes, and the rest is dropped. Akka HTTP then
 * answers the earlier requests, and rejects this one as it does any malformed request.
 */
final class RequestFraming {
  /** More than Akka HTTP allows for a request's target or a header. */
  private static final int MAX_LINE = 16 * 1024;

  private static final String LENGTH = "content-length:";
  private static final String CODING = "transfer-encoding:";
  private static final Pattern DECIMAL = Pattern.compile("0*[0-9]{1,18}");
  private static final Pattern CHUNK_START =
      Pattern.compile("0*(\\p{XDigit}{1,15})[ \t]*+(?:;[\t\\x20-\\x7e\\x80-\\xff]*+)?");

  private enum Expected {
    REQUEST_LINE,
    HEADER,
    CHUNK_SIZE,
    CHUNK_END,
    TRAILER,
    NOTHING
  }

  private final int refusalBytes;
  private final StringBuilder line = new StringBuilder();
  private Expected expected = Expected.REQUEST_LINE;
  private boolean mayBeChunked;
  private boolean chunked;

  /** The current request's Content-Length, or -1. */
  private long length;

  /** The bytes of a body or chunk that come before the next line. */
  private long dataLeft;

  /**
   * @param maxChunkExtension the parser's limit, up to which it takes any bytes in an extension
   */
  RequestFraming(int maxChunkExtension) {
    this.refusalBytes = maxChunkExtension + 8;
  }

  /** Returns the bytes that the parser gets for the connection's next bytes. */
  ByteString filter(ByteString bytes) {
    if (expected == Expected.NOTHING) {
      return ByteString.emptyByteString();
    }
    int at = 0;
    while (at < bytes.length()) {
      if (dataLeft > 0) {
        int skipped = (int) Math.min(dataLeft, bytes.length() - at);
        dataLeft -= skipped;
        at += skipped;
      } else if (accept((char) (bytes.apply(at) & 0xff))) {
        at++;
      } else {
        expected = Expected.NOTHING;
        return bytes.take(at).concat(ByteString.fromArray(new byte[refusalBytes]));
      }
    }
    return bytes;
  }

  private boolean accept(char next) {
    boolean afterReturn = !line.isEmpty() && line.charAt(line.length() - 1) == '\r';
    if (next != '\n') {
      line.append(next);
      return !afterReturn && line.length() <= MAX_LINE;
    }
    String text = line.substring(0, line.length() - (afterReturn ? 1 : 0));
    line.setLength(0);
    expected =
        switch (expected) {
          case REQUEST_LINE -> afterRequestLine(text);
          case HEADER -> text.isEmpty() ? afterHead() : afterHeader(text);
          case CHUNK_SIZE -> afterReturn ? afterChunkSize(text) : Expected.NOTHING;
          case CHUNK_END -> onlyIf(afterReturn && text.isEmpty(), Expected.CHUNK_SIZE);
          case TRAILER ->
              text.isEmpty() ? Expected.REQUEST_LINE : onlyIf(isWholeField(text), Expected.TRAILER);
          case NOTHING -> Expected.NOTHING;
        };
    return expected != Expected.NOTHING;
  }

  private static Expected onlyIf(boolean valid, Expected next) {
    return valid ? next : Expected.NOTHING;
  }

  private Expected afterRequestLine(String text) {
    mayBeChunked = text.endsWith("HTTP/1.1");
    chunked = false;
    length = -1;
    return text.isEmpty()
        ? Expected.REQUEST_LINE
        : onlyIf(mayBeChunked || text.endsWith("HTTP/1.0"), Expected.HEADER);
  }

  private Expected afterHeader(String text) {
    if (hasName(text, LENGTH)) {
      String value = text.substring(LENGTH.length()).strip();
      if (!DECIMAL.matcher(value).matches() || (length >= 0 && length != Long.parseLong(value))) {
        return Expected.NOTHING;
      }
      length = Long.parseLong(value);
    } else if (hasName(text, CODING)) {
      if (!mayBeChunked || !text.substring(CODING.length()).strip().equalsIgnoreCase("chunked")) {
        return Expected.NOTHING;
      }
      chunked = true;
    }
    return onlyIf(isWholeField(text) && !(chunked && length >= 0), Expected.HEADER);
  }

  private Expected afterHead() {
    dataLeft = Math.max(length, 0);
    return chunked ? Expected.CHUNK_SIZE : Expected.REQUEST_LINE;
  }

  private Expected afterChunkSize(String text) {
    Matcher size = CHUNK_START.matcher(text);
    if (!size.matches()) {
      return Expected.NOTHING;
    }
    dataLeft = Long.parseLong(size.group(1), 16);
    return dataLeft == 0 ? Expected.TRAILER : Expected.CHUNK_END;
  }

  private static boolean hasName(String field, String name) {
    return field.regionMatches(/* ignoreCase= */ true, 0, name, 0, name.length());
  }

  /**
   * Returns false for a line that continues the previous one, or ends within a UTF-8 sequence. Akka
   * HTTP would take the line's end for the rest of that sequence.
   */
  private static boolean isWholeField(String text) {
    int end = text.length();
    return text.charAt(0) > ' '
        && text.charAt(end - 1) < 0xc0
        && (end < 2 || text.charAt(end - 2) < 0xe0)
        && (end < 3 || text.charAt(end - 3) < 0xf0);
  }
}
