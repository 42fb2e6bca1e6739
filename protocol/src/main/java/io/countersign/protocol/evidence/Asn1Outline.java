package io.countersign.protocol.evidence;

import java.util.Optional;

/**
 * The tags of the outer levels of a BER value, as text for a regular expression.
 *
 * <p>It reads tags and lengths only. So it also describes a value whose fields Bouncy Castle
 * rejects and a more tolerant verifier accepts. Letters: {@code S(..)} sequence, {@code T(..)} set,
 * {@code I} integer, {@code B} bit string, {@code C} octet string, {@code O} object identifier,
 * {@code D} time, a digit for a context tag, {@code x} for any other. At the third level sequences
 * and sets have no parentheses.
 */
final class Asn1Outline {
  private static final int LEVELS = 2;

  /** Maximum elements described per sequence or set. No type depends on later ones. */
  private static final int ELEMENTS = 16;

  private static final int INDEFINITE = -1;

  private final byte[] bytes;
  private final StringBuilder text = new StringBuilder();

  /**
   * Identifier and length of one value.
   *
   * @param start offset of its contents
   */
  private record Header(char letter, int start, int length) {}

  private Asn1Outline(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns the outline, or empty unless the bytes are exactly one value. */
  static Optional<String> of(byte[] bytes) {
    Asn1Outline outline = new Asn1Outline(bytes);
    try {
      return outline.value(0, 0) == bytes.length
          ? Optional.of(outline.text.toString())
          : Optional.empty();
    } catch (IllegalArgumentException truncated) {
      return Optional.empty();
    }
  }

  /** Describes the value at an offset and returns the offset after it. */
  private int value(int at, int level) {
    Header header = header(at);
    int end = end(header);
    text.append(header.letter());
    if (level < LEVELS && (header.letter() == 'S' || header.letter() == 'T')) {
      int last = header.length() == INDEFINITE ? end - 2 : end;
      text.append('(');
      int next = header.start();
      for (int count = 0; count < ELEMENTS && next < last; count++) {
        next = value(next, level + 1);
      }
      require(next <= last);
      text.append(')');
    }
    return end;
  }

  private int end(Header header) {
    if (header.length() != INDEFINITE) {
      return header.start() + header.length();
    }
    int at = header.start();
    int open = 1;
    while (open > 0) {
      Header inner = header(at);
      if (inner.length() == INDEFINITE) {
        open++;
      } else if (bytes[at] == 0 && inner.length() == 0) {
        open--;
      }
      at = inner.start() + Math.max(0, inner.length());
    }
    return at;
  }

  private Header header(int from) {
    int at = from;
    int identifier = unsigned(at++);
    int number = identifier & 0x1f;
    if (number == 0x1f) {
      number = 0;
      do {
        number = Math.min(number << 7 | (unsigned(at) & 0x7f), 0xffff);
      } while (unsigned(at++) >= 0x80);
    }
    char letter = letter(identifier >> 6, number);
    long length = unsigned(at++);
    if (length == 0x80) {
      return new Header(letter, at, INDEFINITE);
    }
    if (length > 0x80) {
      int digits = (int) length & 0x7f;
      length = 0;
      for (int i = 0; i < digits && length <= bytes.length; i++) {
        length = length << 8 | unsigned(at++);
      }
    }
    require(length <= bytes.length - at);
    return new Header(letter, at, (int) length);
  }

  private static char letter(int tagClass, int number) {
    if (tagClass == 2 && number < 10) {
      return Character.forDigit(number, 10);
    }
    return switch (tagClass == 0 ? number : 0) {
      case 2 -> 'I';
      case 3 -> 'B';
      case 4 -> 'C';
      case 6 -> 'O';
      case 16 -> 'S';
      case 17 -> 'T';
      case 23, 24 -> 'D';
      default -> 'x';
    };
  }

  private int unsigned(int at) {
    require(at < bytes.length);
    return Byte.toUnsignedInt(bytes[at]);
  }

  private static void require(boolean withinBounds) {
    if (!withinBounds) {
      throw new IllegalArgumentException("truncated");
    }
  }
}
