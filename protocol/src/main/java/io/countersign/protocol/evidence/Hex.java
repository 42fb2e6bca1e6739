package io.countersign.protocol.evidence;

/** Validates lower-case hex, the only hex encoding allowed in signed objects. */
public final class Hex {
  private Hex() {}

  /** Returns true if the text encodes exactly this many bytes. */
  public static boolean spells(String text, int octets) {
    return spells(text, octets, octets);
  }

  /** Returns true if the text encodes from {@code least} to {@code most} bytes, inclusive. */
  public static boolean spells(String text, int least, int most) {
    if (text.length() % 2 != 0 || text.length() < 2 * least || text.length() > 2 * most) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) {
        return false;
      }
    }
    return true;
  }
}
