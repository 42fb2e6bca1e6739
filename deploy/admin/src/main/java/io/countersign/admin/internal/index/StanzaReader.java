package io.countersign.admin.internal.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Reads the stanzas of a Debian control file one by one. It refuses what apt, dpkg and other
 * clients would read in different ways: a repeated field, a line of blanks, a comment, a zero byte,
 * or a carriage return that ends no line.
 */
final class StanzaReader {
  /** A {@code Release} is one stanza. */
  private static final int MAX_BYTES = IndexCheck.MAX_BYTES;

  private static final int MAX_FIELDS = 500;
  private static final int MAX_NAME = 200;

  private final String path;
  private final InputStream in;
  private byte[] buffer = new byte[16 * 1024];
  private int limit;

  /** Where the stanza begins in the buffer. The other positions count from there. */
  private int start;

  private long line;

  StanzaReader(String path, InputStream in) {
    this.path = path;
    this.in = in;
  }

  /** Returns the next stanza, or null after the last. */
  @Nullable Stanza next() throws IOException {
    List<Stanza.Field> fields = new ArrayList<>(24);
    int from = 0;
    while (start + from < limit || fill()) {
      line++;
      int feed = lineFeed(from);
      int end = feed > from && buffer[start + feed - 1] == '\r' ? feed - 1 : feed;
      if (end > from) {
        add(fields, from, end);
      }
      boolean empty = end == from;
      from = Math.min(feed + 1, limit - start);
      if (empty && fields.isEmpty()) {
        start += from;
        from = 0;
      } else if (empty) {
        break;
      }
    }
    if (fields.isEmpty()) {
      return null;
    }
    byte[] text = Arrays.copyOfRange(buffer, start, start + fields.getLast().end());
    start += from;
    return new Stanza(text, fields);
  }

  /** Returns the position of the next line feed, or of the file's end. */
  private int lineFeed(int from) throws IOException {
    int at = control(from);
    while (start + at < limit && buffer[start + at] == '\t') {
      at = control(at + 1);
    }
    if (start + at < limit && buffer[start + at] == '\r') {
      at++;
    }
    if ((start + at < limit || fill()) && buffer[start + at] != '\n') {
      throw atLine("has a control character");
    }
    return at;
  }

  /** Returns the position of the next byte up to a carriage return's, or of the file's end. */
  private int control(int from) throws IOException {
    int at = from;
    do {
      byte[] bytes = buffer;
      for (int i = start + at, end = limit; i < end; i++) {
        if ((bytes[i] & 0xff) <= '\r') {
          return i - start;
        }
      }
      at = limit - start;
    } while (fill());
    return at;
  }

  private boolean fill() throws IOException {
    if (limit == buffer.length) {
      if (limit - start >= MAX_BYTES) {
        throw atLine("makes a stanza longer than " + (MAX_BYTES >> 20) + " MiB");
      }
      byte[] target = start < buffer.length / 2 ? new byte[buffer.length * 2] : buffer;
      System.arraycopy(buffer, start, target, 0, limit - start);
      buffer = target;
      limit -= start;
      start = 0;
    }
    int read = in.read(buffer, limit, buffer.length - limit);
    limit += Math.max(read, 0);
    return read >= 0;
  }

  private void add(List<Stanza.Field> fields, int from, int end) {
    if (Stanza.isBlank(buffer[start + from])) {
      int at = from;
      while (at < end && Stanza.isBlank(buffer[start + at])) {
        at++;
      }
      if (at == end || fields.isEmpty()) {
        throw atLine(at == end ? "has only blanks" : "continues no field");
      }
      Stanza.Field last = fields.removeLast();
      fields.add(new Stanza.Field(last.name(), last.start(), end));
      return;
    }
    String name = name(from, end);
    for (int i = 0; i < fields.size(); i++) {
      String earlier = fields.get(i).name();
      if (earlier.hashCode() == name.hashCode() && earlier.equals(name)) {
        throw atLine("repeats the field " + name);
      }
    }
    if (fields.size() == MAX_FIELDS) {
      throw atLine("gives a stanza more than " + MAX_FIELDS + " fields");
    }
    fields.add(new Stanza.Field(name, from, end));
  }

  private String name(int from, int end) {
    int at = from;
    while (at < end && buffer[start + at] > ' ' && buffer[start + at] != ':') {
      at++;
    }
    byte first = buffer[start + from];
    if (at == from
        || at == end
        || at - from > MAX_NAME
        || buffer[start + at] != ':'
        || first == '#'
        || first == '-') {
      throw atLine("does not begin with a field's name and a colon");
    }
    return new String(buffer, start + from, at - from, ISO_8859_1).toLowerCase(Locale.ROOT);
  }

  private IndexException atLine(String fault) {
    return malformed(path, "line " + line + " " + fault);
  }

  static IndexException malformed(String path, String fault) {
    return new IndexException(
        "%s is malformed (%s): make it again with a standard tool"
            .formatted(IndexPaths.shown(path), fault));
  }
}
