package io.countersign.service.internal.ops;

import io.countersign.protocol.internal.text.MarkedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;

/** JOSE's compact serialization, on bytes. Each value has exactly one encoding. */
final class Compact {
  static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

  private Compact() {}

  /** Joins encoded parts with dots. */
  static byte[] join(byte[]... parts) {
    int length = parts.length - 1;
    for (byte[] part : parts) {
      length += part.length;
    }
    ByteBuffer joined = ByteBuffer.allocate(length).put(parts[0]);
    for (int i = 1; i < parts.length; i++) {
      joined.put((byte) '.').put(parts[i]);
    }
    return joined.array();
  }

  /** Returns the encoded parts. A byte order mark and white space around the text are ignored. */
  static byte[][] split(byte[] given, int count) {
    byte[] text;
    try {
      text = MarkedText.toUtf8("the data", given);
    } catch (IOException notText) {
      throw Rejected.malformed();
    }
    int start = 0;
    int end = text.length;
    while (start < end && Character.isWhitespace(text[start])) {
      start++;
    }
    while (start < end && Character.isWhitespace(text[end - 1])) {
      end--;
    }
    byte[][] parts = new byte[count][];
    for (int i = 0; i < count; i++) {
      int dot = indexOf(text, '.', start, end);
      if ((dot < 0) != (i == count - 1)) {
        throw Rejected.malformed();
      }
      parts[i] = Arrays.copyOfRange(text, start, dot < 0 ? end : dot);
      start = dot + 1;
    }
    return parts;
  }

  static int indexOf(byte[] text, char wanted, int start, int end) {
    for (int i = start; i < end; i++) {
      if (text[i] == wanted) {
        return i;
      }
    }
    return -1;
  }

  static byte[] encode(byte[] value) {
    return ENCODER.encode(value);
  }

  static byte[] decode(byte[] part) {
    byte[] value;
    try {
      value = Base64.getUrlDecoder().decode(part);
    } catch (IllegalArgumentException e) {
      throw Rejected.malformed();
    }
    // The JDK tolerates padding and unused bits in the last group.
    int groups = value.length / 3;
    byte[] last = encode(Arrays.copyOfRange(value, 3 * groups, value.length));
    if (!Arrays.equals(part, 4 * groups, part.length, last, 0, last.length)) {
      throw Rejected.malformed();
    }
    return value;
  }
}
