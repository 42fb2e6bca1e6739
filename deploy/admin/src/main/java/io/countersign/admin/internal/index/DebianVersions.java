package io.countersign.admin.internal.index;

/** Orders versions as dpkg does; see deb-version(7). */
final class DebianVersions {
  private final String text;
  private int at;

  private DebianVersions(String text) {
    this.text = text;
  }

  static int compare(String one, String other) {
    String[] left = parts(one);
    String[] right = parts(other);
    int order = 0;
    for (int i = 0; order == 0 && i < left.length; i++) {
      order = new DebianVersions(left[i]).compareWith(new DebianVersions(right[i]));
    }
    return order;
  }

  /** Returns the epoch, the upstream version and the revision. */
  private static String[] parts(String version) {
    int colon = version.indexOf(':');
    String rest = version.substring(colon + 1);
    int hyphen = rest.lastIndexOf('-');
    return new String[] {
      version.substring(0, Math.max(colon, 0)),
      hyphen < 0 ? rest : rest.substring(0, hyphen),
      hyphen < 0 ? "" : rest.substring(hyphen + 1)
    };
  }

  private int compareWith(DebianVersions other) {
    while (at < text.length() || other.at < other.text.length()) {
      for (; weight() != 0 || other.weight() != 0; at++, other.at++) {
        if (weight() != other.weight()) {
          return Integer.compare(weight(), other.weight());
        }
      }
      String mine = number();
      String theirs = other.number();
      if (!mine.equals(theirs)) {
        return mine.length() == theirs.length()
            ? mine.compareTo(theirs)
            : Integer.compare(mine.length(), theirs.length());
      }
    }
    return 0;
  }

  /**
   * Returns the rank of the next character. A tilde sorts before the end or a digit, then come
   * letters, and then everything else.
   */
  private int weight() {
    if (at == text.length() || atDigit()) {
      return 0;
    }
    char next = text.charAt(at);
    if (next == '~') {
      return -1;
    }
    return next < 128 && Character.isLetter(next) ? next : next + 256;
  }

  private boolean atDigit() {
    return at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9';
  }

  /** Reads the next digits, without leading zeros. They may be too many for a long. */
  private String number() {
    while (atDigit() && text.charAt(at) == '0') {
      at++;
    }
    int start = at;
    while (atDigit()) {
      at++;
    }
    return text.substring(start, at);
  }
}
