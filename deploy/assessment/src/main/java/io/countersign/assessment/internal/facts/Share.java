package io.countersign.assessment.internal.facts;

/** The state of one device's share of one key. Only a usable share helps to sign. */
public enum Share {
  USABLE,
  /** The device is down, halted, or at another record. */
  AWAY,
  /** The device does not use it, and reports no lasting reason. */
  CLOSED,
  /** The device was restored, and signs only records until one lists that. */
  UNCONFIRMED,
  /** The device missed the key's last resharing. */
  BEHIND,
  /** It is damaged, or not on the device's disk. */
  MISSING,
  /** Too few of its lock's cards are in force. */
  LOCK_LOST;

  /** Returns true if the device takes no part in a resharing until it is restored or replaced. */
  public boolean isBroken() {
    return this == MISSING || this == LOCK_LOST;
  }
}
