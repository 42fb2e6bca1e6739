package io.countersign.protocol.ceremony;

/**
 * The reason why a ceremony stopped.
 *
 * @param check the code of the failed check, such as {@code ceremony:seed}
 * @param who the party at fault; empty if nobody is blamed
 * @param detail the actual value, the expected value and the next step; never a secret
 */
public record Fault(String check, String who, String detail) {
  @Override
  public String toString() {
    return check + (who.isEmpty() ? "" : ": " + who) + ": " + detail;
  }
}
