package io.countersign.admin.internal.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * One stanza of a Debian control file; see deb822(5). One character stands for one byte, and fields
 * are named in lower case.
 */
final class Stanza {
  /**
   * @param start of its name in the text
   * @param end of its last line
   */
  record Field(String name, int start, int end) {}

  private final byte[] text;
  private final List<Field> fields;

  Stanza(byte[] text, List<Field> fields) {
    this.text = text;
    this.fields = fields;
  }

  /**
   * Reads a file that has exactly one stanza.
   *
   * @throws IndexException if it has not
   */
  static Stanza only(String path, byte[] content) {
    try {
      StanzaReader reader = new StanzaReader(path, new ByteArrayInputStream(content));
      Stanza first = reader.next();
      if (first == null || reader.next() != null) {
        throw StanzaReader.malformed(path, "it does not have exactly one stanza");
      }
      return first;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<String> names() {
    return fields.stream().map(Field::name).toList();
  }

  /** Returns a field's value with its line breaks, or "" if there is no such field. */
  String value(String name) {
    for (Field field : fields) {
      if (field.name().equals(name)) {
        int from = field.start() + name.length() + 1;
        int to = field.end();
        while (from < to && isBlank(text[from])) {
          from++;
        }
        while (from < to && isBlank(text[to - 1])) {
          to--;
        }
        return new String(text, from, to - from, ISO_8859_1);
      }
    }
    return "";
  }

  /** Returns a field's value with one space for each run of blanks and line breaks. */
  String folded(String name) {
    return String.join(" ", words(value(name)));
  }

  /** Splits a value, or a line of it, at its blanks. */
  static List<String> words(String value) {
    List<String> words = new ArrayList<>();
    int start = 0;
    for (int at = 0; at <= value.length(); at++) {
      if (at == value.length() || isBlank(value.charAt(at))) {
        if (at > start) {
          words.add(value.substring(start, at));
        }
        start = at + 1;
      }
    }
    return words;
  }

  static boolean isBlank(int character) {
    return character == ' ' || character == '\t' || character == '\r' || character == '\n';
  }

  /** Returns the text of some of its fields, which {@link #only} can read. */
  byte[] text(Predicate<String> names) {
    ByteArrayOutputStream kept = new ByteArrayOutputStream();
    for (Field field : fields) {
      if (names.test(field.name())) {
        kept.write(text, field.start(), field.end() - field.start());
        kept.write('\n');
      }
    }
    return kept.toByteArray();
  }

  /** Returns the hash of its whole text. */
  Octets hash(MessageDigest digest) {
    return Octets.of(digest.digest(text));
  }
}
