package io.countersign.device.internal.refusal;

/** Sanitizes text with untrusted parts for use in refusals and logs (I8). */
public final class Printable {
  private static final int CHARS_MAX = 600;

  private Printable() {}

  /** Truncates to 600 characters and replaces all but printable ASCII. */
  public static String of(String text) {
    String cut = text.length() > CHARS_MAX ? text.substring(0, CHARS_MAX) + "..." : text;
    return cut.replaceAll("[^\\x20-\\x7e]", "?");
  }
}
