package io.countersign.protocol.internal.policy;

/** Thrown if content is outside a key's limits. The message is a clause that says how. */
final class Breach extends RuntimeException {
  static final String CHECK = "content:limit";
  static final String TIME_CHECK = "content:time";

  private final String check;

  Breach(String clause) {
    this(CHECK, clause);
  }

  private Breach(String check, String clause) {
    super(clause);
    this.check = check;
  }

  String check() {
    return check;
  }

  static void unless(boolean holds, String clause) {
    if (!holds) {
      throw new Breach(clause);
    }
  }

  /** As {@link #unless}, for a condition that depends on the clock. */
  static void unlessTimely(boolean holds, String clause) {
    if (!holds) {
      throw new Breach(TIME_CHECK, clause);
    }
  }
}
