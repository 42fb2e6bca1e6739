package io.countersign.deploy.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Inputs that push a parser's cost to the limit in depth, length and count, each alone and after
 * the start of a valid sample.
 *
 * @param most the maximum size in bytes
 */
@SuppressWarnings({"ArrayRecordComponent", "UnicodeEscape"}) // Test data, given as bytes.
record Extremes(int most, byte[] sample) implements Iterable<byte[]> {
  private static final List<String> UNITS =
      List.of(
          ".",
          "\n",
          " ",
          "[",
          "{\"a\":",
          "{\"a\":[",
          "a{",
          "a.",
          "a=${a}\n",
          "a=[${?a},${?a}]\n",
          "\"",
          "\\",
          "#\n",
          "-",
          "=",
          "\0",
          "\u00ff",
          "0\u0080",
          "\u0030\u0082\u00ff\u00ff",
          "\u0081",
          "\u009f",
          "\u00bf",
          "\u00c1",
          "$\u0080",
          "1",
          "\u0005\0",
          "eyJh",
          "-----BEGIN ");

  @Override
  public Iterator<byte[]> iterator() {
    return UNITS.stream()
        .map(unit -> unit.getBytes(StandardCharsets.ISO_8859_1))
        .flatMap(unit -> Stream.of(repeated(unit, 0), repeated(unit, sample.length / 2)))
        .iterator();
  }

  private byte[] repeated(byte[] unit, int after) {
    byte[] all = Arrays.copyOf(Arrays.copyOf(sample, after), most);
    for (int at = after, next = 0; at < most; at++) {
      all[at] = unit[next++];
      next = next == unit.length ? 0 : next;
    }
    return all;
  }
}
