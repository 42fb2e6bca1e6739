package io.countersign.client.internal.openpgp;

import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts between the bytes of a user ID and its text, with gpg's escapes. Old keys have user IDs
 * in Latin-1 and other code pages.
 */
final class UserIdText {
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|([nrfvb0\\\\]))");
  private static final String LETTERS = "nrfvb0\\";
  private static final String MEANINGS = "\n\r\f\013\b\0\\";

  private UserIdText() {}

  /** Decodes UTF-8, and writes any other byte as {@code \xNN}. The result is untrusted text. */
  static String of(Octets raw) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = raw.asBuffer();
    CharBuffer out = CharBuffer.allocate(4 * raw.length());
    while (decoder.decode(in, out, true).isError()) {
      out.put("\\x" + HexFormat.of().toHexDigits(in.get()));
    }
    return out.flip().toString();
  }

  /** Returns the text that stands for a photo or another user attribute. */
  static String ofPhoto(Octets raw) {
    return "[photo of %d bytes]".formatted(raw.length());
  }

  /** Returns the bytes that a typed user ID can mean: its UTF-8, or else that without escapes. */
  static List<Octets> readings(String typed) {
    byte[] literal = typed.getBytes(StandardCharsets.UTF_8);
    String unescaped =
        ESCAPE
            .matcher(new String(literal, StandardCharsets.ISO_8859_1))
            .replaceAll(escape -> {
              char meant =
                  escape.group(1) == null
                      ? MEANINGS.charAt(LETTERS.indexOf(escape.group(2)))
                      : (char) HexFormat.fromHexDigits(escape.group(1));
              return Matcher.quoteReplacement(String.valueOf(meant));
            });
    return List.of(Octets.of(literal), Octets.of(unescaped.getBytes(StandardCharsets.ISO_8859_1)));
  }
}
