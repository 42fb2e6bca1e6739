package io.countersign.protocol.wire;

import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.software.RunningBuild;
import java.util.HexFormat;
import java.util.Locale;

/**
 * The name of one incarnation of a sender, which also announces the latest configuration format
 * that the sender reads.
 *
 * <p>Every build accepts up to 15 digits, '-' and 16 hex digits, and only compares names. The first
 * release writes its start time in milliseconds (13 digits); later builds put the format version in
 * the two spare leading digits. The announcement is thus signed, passes through message servers,
 * and needs no new message that an older node would reject. From version 3 on, the first 8 hex
 * digits are the start of the sender's software hash, or zeros if that is unknown.
 */
final class ChannelName {
  private static final int VERSION_DIGITS = 2;
  private static final int TIME_DIGITS = 13;
  private static final long TIME_RANGE = 10_000_000_000_000L;

  private static final String NO_BUILD = "00000000";

  private ChannelName() {}

  static String of(int formatVersion, long startMillis, long random) {
    String digits =
        formatVersion == 1
            ? Long.toString(startMillis)
            : String.format(
                Locale.ROOT, "%02d%013d", formatVersion, Math.floorMod(startMillis, TIME_RANGE));
    String hex = HexFormat.of().toHexDigits(random);
    String build = Feature.NODE_REPORTS.in(formatVersion) ? RunningBuild.hash() + NO_BUILD : hex;
    return digits + "-" + build.substring(0, NO_BUILD.length()) + hex.substring(NO_BUILD.length());
  }

  /** Returns the start of the software hash that a name announces; empty if it announces none. */
  static String build(String name) {
    int start = name.indexOf('-') + 1;
    if (!Feature.NODE_REPORTS.in(formatVersion(name))
        || name.length() < start + NO_BUILD.length()
        || name.startsWith(NO_BUILD, start)) {
      return "";
    }
    return name.substring(start, start + NO_BUILD.length());
  }

  /** Returns the format version that a name announces, or 1 if it announces none. */
  static int formatVersion(String name) {
    return name.matches("[0-9]{" + (VERSION_DIGITS + TIME_DIGITS) + "}-.*")
        ? Math.max(1, Integer.parseInt(name.substring(0, VERSION_DIGITS)))
        : 1;
  }
}
