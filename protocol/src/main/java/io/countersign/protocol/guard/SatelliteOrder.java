package io.countersign.protocol.guard;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;

/**
 * A command to one satellite to switch one device on or off, or to report its state: the payload of
 * a {@link SignedSatelliteOrder}. It names the satellite, so it cannot be replayed to another.
 *
 * @param v version, 1
 * @param ring name of the ring
 * @param satellite name of the satellite
 * @param device name of the device
 * @param wish {@code on} or {@code off}, signed with an agent's card; or the read-only {@code ask},
 *     signed by a requester
 * @param by name of the agent or requester
 * @param number higher than in any earlier order for this device; normally epoch milliseconds
 * @param issued epoch seconds
 * @param expires epoch seconds, at most a day after {@code issued}
 */
public record SatelliteOrder(
    int v,
    String ring,
    String satellite,
    String device,
    String wish,
    String by,
    long number,
    long issued,
    long expires) {
  public static final String TYPE = "countersign-satellite-order+jws";
  public static final int VERSION = 1;
  public static final String ON = "on";
  public static final String OFF = "off";
  public static final String ASK = "ask";

  private static final long LONGEST_SECONDS = 86_400;

  /**
   * Validates the fields.
   *
   * @throws EvidenceException check {@code order}
   */
  public SatelliteOrder {
    check(v == VERSION, "version " + v + ", this program knows " + VERSION);
    Name.require("ring", ring);
    Name.require("satellite", satellite);
    Name.require("device", device);
    Name.require("by", by);
    check(
        wish.equals(ON) || wish.equals(OFF) || wish.equals(ASK),
        "wish must be on, off or ask, got '" + Name.printable(wish) + "'");
    check(number > 0, "number must be positive, got " + number);
    check(
        issued > 0 && expires > issued && expires - issued <= LONGEST_SECONDS,
        "validity must be positive and at most " + LONGEST_SECONDS + " s");
  }

  /** Returns true if this is a read-only query. */
  public boolean asks() {
    return wish.equals(ASK);
  }

  /** Returns true if this orders the device on. Meaningless for a query. */
  public boolean on() {
    return wish.equals(ON);
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("order", detail);
    }
  }
}
