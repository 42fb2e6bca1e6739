package io.countersign.protocol.internal.policy;

/** Thrown if content is outside a key's limits. The message is a clause that says how. */
final class Breach extends RuntimeException {
  Breach(String clause) {
    super(clause);
  }

  static void unless(boolean holds, String clause) {
    if (!holds) {
      throw new Breach(clause);
    }
  }
}
