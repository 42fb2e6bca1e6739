package io.countersign.device.internal.ledger;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import java.util.List;

/**
 * The place that a request takes in a batch or grant.
 *
 * @param mandate the request of the batch or grant
 * @param number counts from 0
 * @param count the number of slots that the mandate has
 * @param notAfter the mandate's end, in epoch seconds
 * @param entries the lines of a slice, or none
 */
public record Slot(
    SignedRequest mandate, int number, int count, long notAfter, List<String> entries) {
  /**
   * @throws IllegalArgumentException if the mandate has no such slot
   */
  public Slot {
    if (number < 0 || number >= count) {
      throw new IllegalArgumentException("no slot " + number + " among " + count);
    }
  }

  public static Slot of(Mandate mandate, int number, List<String> entries) {
    return new Slot(mandate.parent(), number, mandate.terms().slots(), mandate.notAfter(), entries);
  }

  /** Only a grant's slots are remembered. A batch's list binds each of its own. */
  boolean isOfGrant() {
    return RequestKind.of(mandate.request()) == RequestKind.GRANT;
  }
}
