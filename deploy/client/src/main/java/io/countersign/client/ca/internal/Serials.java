package io.countersign.client.ca.internal;

import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.Name;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serial numbers as OpenSSL, keytool, Windows and browsers print them. */
public final class Serials {
  private static final int MAX_BYTES = 16 << 20;

  /** At most 20 octets (RFC 5280, section 4.1.2.2), after a sign octet. */
  private static final Pattern SERIAL =
      Pattern.compile("(?i)(?:serial=|0x)?((?:00)?[0-9a-f]{1,40})");

  private static final int MAX_BITS = 160;
  private static final Pattern OCTETS = Pattern.compile("(?i)[0-9a-f]{2}(?:[: ][0-9a-f]{2}){1,20}");
  private static final Pattern DECIMAL = Pattern.compile("[1-9][0-9]{1,48}");

  /** OpenSSL prints a small number both ways. */
  private static final Pattern BOTH = Pattern.compile("(?i)([0-9]{1,49}) \\(0x([0-9a-f]{1,40})\\)");

  /** Windows copies a left-to-right mark with the number. */
  private static final Pattern MARGIN =
      Pattern.compile("^[\\s\\h\\ufeff\\u200e]++|(?<![\\s\\h])[\\s\\h]++$");

  /**
   * A serial number as it was typed.
   *
   * @param decimal its other reading, if it may as well be decimal; see {@link SerialLookup}
   */
  public record Typed(BigInteger value, Optional<BigInteger> decimal) {}

  private Serials() {}

  /** Reads a number as hexadecimal, unless it can only be decimal. */
  public static Typed typed(String text) {
    String bare = MARGIN.matcher(text).replaceAll("");
    Matcher both = BOTH.matcher(bare);
    if (both.matches() && new BigInteger(both.group(1)).equals(new BigInteger(both.group(2), 16))) {
      return new Typed(new BigInteger(both.group(1)), Optional.empty());
    }
    Optional<BigInteger> decimal =
        Optional.of(bare)
            .filter(DECIMAL.asMatchPredicate())
            .map(BigInteger::new)
            .filter(number -> number.bitLength() <= MAX_BITS);
    Matcher serial =
        SERIAL.matcher(OCTETS.matcher(bare).matches() ? bare.replaceAll("[: ]", "") : bare);
    if (serial.matches()) {
      return new Typed(new BigInteger(serial.group(1), 16), decimal);
    }
    if (decimal.isEmpty()) {
      throw new IllegalArgumentException(
          "'%s' is not a serial number: give up to 40 hexadecimal digits"
              .formatted(Name.printable(bare)));
    }
    return new Typed(decimal.get(), Optional.empty());
  }

  /** Reads one serial number from each line, except blank lines and comments after {@code #}. */
  public static List<Typed> read(Path file) throws IOException {
    List<Typed> serials = new ArrayList<>();
    forEachLine(file, text -> serials.add(typed(text)));
    return serials;
  }

  /** Passes on the lines that {@link #read} reads, and names the one that the reader refuses. */
  public static void forEachLine(Path file, Consumer<String> reader) throws IOException {
    byte[] bytes = TextFile.bytes(file, MAX_BYTES);
    if (bytes.length > MAX_BYTES) {
      throw new IllegalArgumentException(file + " has more than 16 MiB, which no CRL can hold");
    }
    boolean empty = true;
    var lines = new String(bytes, StandardCharsets.UTF_8).lines().iterator();
    for (int number = 1; lines.hasNext(); number++) {
      String line = lines.next();
      int comment = line.indexOf('#');
      String text = MARGIN.matcher(comment < 0 ? line : line.substring(0, comment)).replaceAll("");
      try {
        if (!text.isEmpty()) {
          reader.accept(text);
          empty = false;
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(file + ", line " + number + ": " + e.getMessage(), e);
      }
    }
    if (empty) {
      throw new IllegalArgumentException(file + " has no serial number: write one on each line");
    }
  }
}
