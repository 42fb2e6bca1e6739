package io.countersign.protocol.internal.node;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of a person's key that an approvers' node holds or serves. It is reported in place of a
 * machine's policy, so that coordinators of every release can read the report.
 */
public enum KeptCard {
  /** Destroyed, erased, or not among the node's files. */
  GONE("gone"),
  /** Locked by wrong PINs or a rollback, or an account that awaits its release. */
  LOCKED("locked"),
  USABLE("usable");

  private final String label;

  KeptCard(String label) {
    this.label = label;
  }

  /**
   * Returns this state as a node reports it. The card's serial is included, so that a report about
   * a replaced card does not count for its successor.
   */
  public String report(String serial) {
    return label + " " + serial;
  }

  /** Returns what a report says of the card with this serial. */
  public static Optional<KeptCard> read(String report, String serial) {
    return Stream.of(values()).filter(one -> one.report(serial).equals(report)).findFirst();
  }
}
