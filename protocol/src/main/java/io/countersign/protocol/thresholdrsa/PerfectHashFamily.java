package io.countersign.protocol.thresholdrsa;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.IntStream;

/**
 * A perfect hash family, which assigns the parts of a key to devices. Each row maps devices 1..n to
 * colours 0..t-1, and every set of t devices gets t different colours in some row. That row is said
 * to separate them. An instance has been verified over all C(n,t) sets. Public data.
 */
public sealed class PerfectHashFamily permits TrivialHashFamily {
  /**
   * The most devices that a family with rows supports. Verification treats sets of devices as bits
   * of an int.
   */
  public static final int DEVICES_MAX = 16;

  private static final int RADIX = 16;
  private static final int ROWS_MAX = 4096;
  private static final ConcurrentMap<Threshold, PerfectHashFamily> VERIFIED =
      new ConcurrentHashMap<>();

  private final Threshold threshold;
  private final List<String> rows;

  PerfectHashFamily(Threshold threshold, List<String> rows) {
    this.threshold = threshold;
    this.rows = List.copyOf(rows);
  }

  /**
   * Returns the built-in family for a threshold.
   *
   * @throws CheckFailed {@code phf} if the built-in table is damaged
   */
  public static PerfectHashFamily of(Threshold threshold) {
    return VERIFIED.computeIfAbsent(threshold, t -> parse(t, PhfTable.rows(t)));
  }

  /**
   * Returns the rows for a new key: the trivial family for a polynomial, otherwise the built-in
   * one.
   *
   * @throws CheckFailed {@code phf} if none is built in for so many devices
   */
  public static PerfectHashFamily of(Family family, Threshold threshold) {
    return family.isPolynomial() ? new TrivialHashFamily(threshold) : of(threshold);
  }

  /**
   * Parses and verifies the rows listed in a key's public data.
   *
   * @param rows empty for a polynomial
   * @throws CheckFailed {@code phf} as {@link #parse(Threshold, List)}
   */
  public static PerfectHashFamily parse(Family family, Threshold threshold, List<String> rows) {
    if (!family.isPolynomial()) {
      return parse(threshold, rows);
    }
    if (!rows.isEmpty()) {
      throw new CheckFailed("phf", "a polynomial has no rows, got " + rows.size());
    }
    return new TrivialHashFamily(threshold);
  }

  /**
   * Parses and verifies rows that give each device's colour as one hexadecimal digit.
   *
   * @throws CheckFailed {@code phf} if a row has a wrong length or colour, or no row separates some
   *     set of t devices
   */
  public static PerfectHashFamily parse(Threshold threshold, List<String> rows) {
    if (rows.isEmpty() || rows.size() > ROWS_MAX) {
      throw new CheckFailed("phf", "need 1 to " + ROWS_MAX + " rows, got " + rows.size());
    }
    if (threshold.n() > DEVICES_MAX) {
      throw new CheckFailed(
          "phf", "rows serve at most " + DEVICES_MAX + " devices, got " + threshold.n());
    }
    int[][] colours = new int[rows.size()][];
    for (int row = 0; row < colours.length; row++) {
      colours[row] = colours(threshold, rows.get(row));
    }
    checkAllSubsets(threshold, colours);
    return new PerfectHashFamily(threshold, rows);
  }

  private static int[] colours(Threshold threshold, String row) {
    int[] colours = row.chars().map(PerfectHashFamily::digit).toArray();
    if (colours.length != threshold.n()) {
      throw new CheckFailed("phf", "need " + threshold.n() + " colours, got " + colours.length);
    }
    for (int colour : colours) {
      if (colour < 0 || colour >= threshold.t()) {
        throw new CheckFailed("phf", "need colours of 0 to " + (threshold.t() - 1) + " in " + row);
      }
    }
    return colours;
  }

  /**
   * Returns a digit's value, or -1. Only lower case is accepted, so that equal families have equal
   * rows.
   */
  private static int digit(int character) {
    return "0123456789abcdef".indexOf(character);
  }

  /** Checks that some row separates every set of t devices. Sets are bit masks. */
  private static void checkAllSubsets(Threshold threshold, int[][] colours) {
    int end = 1 << threshold.n();
    int set = (1 << threshold.t()) - 1;
    while (set < end) {
      if (!separated(set, colours)) {
        throw new CheckFailed("phf", "no row separates devices " + devices(set));
      }
      // The next larger int with as many bits.
      int lowest = set & -set;
      int carried = set + lowest;
      set = carried | (((set ^ carried) >>> 2) / lowest);
    }
  }

  private static boolean separated(int set, int[][] colours) {
    for (int[] row : colours) {
      int seen = 0;
      int rest = set;
      while (rest != 0) {
        int colour = 1 << row[Integer.numberOfTrailingZeros(rest)];
        if ((seen & colour) != 0) {
          break;
        }
        seen |= colour;
        rest &= rest - 1;
      }
      if (rest == 0) {
        return true;
      }
    }
    return false;
  }

  private static List<Integer> devices(int set) {
    return IntStream.range(0, Integer.SIZE)
        .filter(bit -> (set >>> bit & 1) == 1)
        .mapToObj(bit -> bit + 1)
        .toList();
  }

  /** Returns the threshold that the family is for. */
  public Threshold threshold() {
    return threshold;
  }

  /** Each row with one lower-case hexadecimal digit, the colour, per device. */
  public List<String> rows() {
    return rows;
  }

  /** Returns the number of parts, and so of verification values, in a row. */
  public int parts() {
    return threshold.t();
  }

  /** Returns the index, from 0, of the part that a device holds in a row. */
  int part(int row, int device) {
    return colour(row, device);
  }

  /** Returns true if a header may name this row. */
  boolean hasRow(int row) {
    return row >= 0 && row < rows.size();
  }

  /**
   * Returns the index, from 0, of a device's share for a row.
   *
   * @param row the row number used in headers
   */
  public int index(int row) {
    return row;
  }

  /** Returns the row number that headers use for a share; the inverse of {@link #index}. */
  public int number(int index) {
    return index;
  }

  /** Returns the number of rows, which is the number of shares that each device holds. */
  public int size() {
    return rows.size();
  }

  /**
   * The colour of a device in a row.
   *
   * @param row from 0
   * @param device from 1
   */
  public int colour(int row, int device) {
    return Character.digit(rows.get(row).charAt(device - 1), RADIX);
  }

  /** Returns a row as one byte per device, the form that is hashed into the key id. */
  byte[] colours(int row) {
    byte[] colours = new byte[threshold.n()];
    for (int device = 1; device <= threshold.n(); device++) {
      colours[device - 1] = (byte) colour(row, device);
    }
    return colours;
  }

  /** Returns true if the row gives these devices different colours. */
  public boolean separates(int row, List<Integer> signers) {
    Set<Integer> colours = new HashSet<>();
    for (int device : signers) {
      if (!colours.add(colour(row, device))) {
        return false;
      }
    }
    return true;
  }

  /** The rows that separate these devices, ascending; not empty for any t different devices. */
  public List<Integer> rowsSeparating(List<Integer> signers) {
    List<Integer> separating = new ArrayList<>();
    for (int row = 0; row < rows.size(); row++) {
      if (separates(row, signers)) {
        separating.add(row);
      }
    }
    return separating;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PerfectHashFamily that
        && threshold.equals(that.threshold)
        && rows.equals(that.rows);
  }

  @Override
  public int hashCode() {
    return rows.hashCode();
  }

  @Override
  public String toString() {
    return "PerfectHashFamily[" + threshold + ", " + rows.size() + " rows]";
  }
}
