package io.countersign.protocol.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches memory for pieces of a secret, in the forms in which programs keep numbers. It finds any
 * aligned 8 bytes of big-endian, little-endian, BigInteger's words and base64 at each alignment,
 * and any 15 consecutive digits of decimal and of hexadecimal in both cases.
 */
final class SecretScanner {
  private static final int WINDOW = 8;

  /** Eight digits are too few: a heap holds so many numbers that some would match by chance. */
  private static final int DIGITS = 15;

  private static final long EARLIER_DIGITS = (1L << 8 * (DIGITS - WINDOW)) - 1;

  /** The last 8 bytes of a piece, and the digits before them or 0. */
  private record Piece(long earlier, long last) {}

  private final Map<Piece, String> forms = new HashMap<>();
  private final boolean[] maybe = new boolean[1 << 16];

  SecretScanner(byte[] secret) {
    byte[] reversed = new byte[secret.length];
    byte[] words = new byte[secret.length];
    for (int i = 0; i < secret.length; i++) {
      reversed[i] = secret[secret.length - 1 - i];
      words[i] = secret[(i & ~3) + 3 - (i & 3)];
    }
    add("big-endian", secret);
    add("little-endian", reversed);
    add("words of a BigInteger", words);
    String hex = HexFormat.of().formatHex(secret);
    addDigits("hex", hex);
    addDigits("HEX", hex.toUpperCase(Locale.ROOT));
    addDigits("decimal", new BigInteger(1, secret).toString());
    for (int phase = 0; phase < 3; phase++) {
      byte[] rest = Arrays.copyOfRange(secret, phase, secret.length);
      add("base64", Base64.getEncoder().withoutPadding().encode(rest));
      add("base64url", Base64.getUrlEncoder().withoutPadding().encode(rest));
    }
  }

  private void add(String form, byte[] text) {
    for (int at = 0; at + WINDOW <= text.length; at += WINDOW) {
      add(new Piece(0, packed(text, at, WINDOW)), form + " at " + at);
    }
  }

  private void add(Piece piece, String name) {
    forms.put(piece, name);
    maybe[(int) piece.last() & 0xffff] = true;
  }

  private void addDigits(String form, String digits) {
    byte[] text = digits.getBytes(US_ASCII);
    for (int at = 0; at + DIGITS <= text.length; at++) {
      long earlier = packed(text, at, DIGITS - WINDOW);
      add(new Piece(earlier, packed(text, at + DIGITS - WINDOW, WINDOW)), form + " at " + at);
    }
  }

  private static long packed(byte[] text, int at, int length) {
    long packed = 0;
    for (int i = 0; i < length; i++) {
      packed = packed << 8 | (text[at + i] & 0xff);
    }
    return packed;
  }

  /** Returns up to ten matches, each as {@code offset of its last byte: form at piece}. */
  Set<String> find(InputStream from) throws IOException {
    Set<String> found = new HashSet<>();
    byte[] block = new byte[1 << 16];
    long earlier = 0;
    long last = 0;
    long offset = 0;
    for (int read = from.read(block); read > 0; read = from.read(block)) {
      for (int i = 0; i < read; i++) {
        earlier = earlier << 8 | last >>> 56;
        last = last << 8 | (block[i] & 0xff);
        if (maybe[(int) last & 0xffff] && found.size() < 10) {
          String form = formOf(earlier, last);
          if (form != null) {
            found.add(Long.toHexString(offset + i) + ": " + form);
          }
        }
      }
      offset += read;
    }
    return found;
  }

  private @Nullable String formOf(long earlier, long last) {
    String form = forms.get(new Piece(0, last));
    return form != null ? form : forms.get(new Piece(earlier & EARLIER_DIGITS, last));
  }
}
