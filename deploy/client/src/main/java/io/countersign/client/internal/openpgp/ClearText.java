package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Reads text by the line rules of cleartext signatures (RFC 9580, section 7): line ends and
 * trailing blanks are not signed. It rejects text that verifiers would hash in different ways. One
 * character stands for one byte, so any encoding that extends ASCII is kept.
 */
final class ClearText implements Closeable {
  /** GnuPG cuts lines at about 20,000 bytes. */
  static final int MAX_LINE = 19_000;

  /** Room for a dash escape and trailing blanks. */
  private static final int SLACK = 500;

  private final InputStream in;
  private final byte[] buffer = new byte[64 * 1024];
  private int position;
  private int limit;
  private long number;

  ClearText(InputStream in) {
    this.in = in;
  }

  /** Returns the next line without its end and its trailing blanks, or null after the last. */
  @Nullable String next() throws IOException {
    int one = read();
    if (one < 0) {
      return null;
    }
    number++;
    StringBuilder line = new StringBuilder();
    for (; one >= 0 && one != '\n'; one = read()) {
      if (one == 0) {
        throw unfit("has a zero byte, as binary files and UTF-16 do");
      }
      if (line.length() > MAX_LINE + SLACK) {
        throw tooLong();
      }
      line.append((char) one);
    }
    int end = line.length();
    while (end > 0 && " \t\r".indexOf(line.charAt(end - 1)) >= 0) {
      end--;
    }
    line.setLength(end);
    if (line.indexOf("\r") >= 0) {
      throw unfit("has a carriage return in its middle");
    }
    return line.toString();
  }

  private int read() throws IOException {
    if (position == limit) {
      position = 0;
      limit = in.readNBytes(buffer, 0, buffer.length);
    }
    return position < limit ? buffer[position++] & 0xff : -1;
  }

  private FormatException tooLong() {
    return unfit("is longer than " + MAX_LINE + " bytes");
  }

  private FormatException unfit(String cause) {
    return new FormatException(
        "line %d %s, which a cleartext signature cannot cover: use a detached one (--as openpgp)"
            .formatted(number, cause));
  }

  /** Returns the remaining lines as they are hashed: joined by CR LF, with none after the last. */
  InputStream canonical() {
    return new InputStream() {
      private ByteArrayInputStream line = new ByteArrayInputStream(new byte[0]);
      private String separator = "";

      @Override
      public int read() throws IOException {
        return hasMore() ? line.read() : -1;
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        return hasMore() ? line.read(into, offset, length) : -1;
      }

      private boolean hasMore() throws IOException {
        while (line.available() == 0) {
          String text = next();
          if (text == null) {
            return false;
          }
          if (text.length() > MAX_LINE) {
            throw tooLong();
          }
          line = new ByteArrayInputStream(bytes(separator + text));
          separator = "\r\n";
        }
        return true;
      }

      @Override
      public void close() throws IOException {
        in.close();
      }
    };
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
