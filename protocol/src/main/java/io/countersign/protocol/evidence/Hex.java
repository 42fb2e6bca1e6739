package io.countersign.protocol.evidence;

/** Lower-case hexadecimal, the one spelling of octets in evidence. */
public final class Hex {
  private Hex() {}

  /** Whether a text spells exactly so many octets. */
  public static boolean spells(String text, int octets) {
    return spells(text, octets, octets);
  }

  /** Whether a text spells between so many octets, both included. */
  static boolean spells(String text, int least, int most) {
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
