package io.countersign.protocol.internal.text;

import java.util.regex.Pattern;

/** Makes untrusted text safe to quote in a log line or on a terminal. */
public final class Printable {
  private static final int MAX_CHARS = 64;
  private static final Pattern UNPRINTABLE = Pattern.compile("[^\\p{Print}]");

  private Printable() {}

  /** Returns the text cut to 64 characters, with '?' for everything but printable ASCII. */
  public static String of(String text) {
    String cut = text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "..." : text;
    return UNPRINTABLE.matcher(cut).replaceAll("?");
  }
}
