package io.countersign.protocol.guard;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;

/**
 * A satellite's signed reply to an order.
 *
 * @param v version, 1
 * @param satellite name of the satellite
 * @param device the device named in the order
 * @param order SHA-256 of the order's text, hex
 * @param result {@code done} (applied and durable), {@code pending} (more operators are needed),
 *     {@code told} (reply to a query), or the failed check, {@code order:...}
 * @param on true if the device is on
 * @param number of the order currently applied; 0 if there is none
 * @param votes number of operators with a pending order to flip the switch
 * @param needed the operator quorum
 */
public record SatelliteReceipt(
    int v,
    String satellite,
    String device,
    String order,
    String result,
    boolean on,
    long number,
    int votes,
    int needed) {
  public static final String TYPE = "countersign-satellite-receipt+jws";
  public static final int VERSION = 1;
  public static final String DONE = "done";
  public static final String PENDING = "pending";
  public static final String TOLD = "told";

  /** The check code for an order that is not newer than one already accepted. */
  public static final String OLD = "order:old";

  /** Signs the receipt with the satellite's identity key. */
  public Jws sign(String serial, Jws.Signer identity) {
    return Jws.sign("ES256", TYPE, serial, Json.write(this), identity);
  }

  /**
   * Parses and verifies the receipt for one order.
   *
   * @param order id of the order
   * @throws EvidenceException {@code jws} or {@code receipt} if it is malformed or for another
   *     order; {@code receipt:signature}
   */
  public static SatelliteReceipt verified(String text, Ring.Party satellite, Octets order) {
    Jws jws = Jws.parse(text, TYPE, SignedSatelliteOrder.OCTETS);
    jws.verify("ES256", satellite.serial(), satellite::verify, "receipt:signature");
    SatelliteReceipt receipt =
        Json.read("receipt", jws.payload().toByteArray(), SatelliteReceipt.class);
    if (receipt.v() != VERSION
        || !receipt.satellite().equals(satellite.name())
        || !receipt.order().equals(order.hex())) {
      throw new EvidenceException("receipt", "is for another order or of another version");
    }
    return receipt;
  }
}
