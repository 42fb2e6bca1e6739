package io.countersign.protocol.reshare.internal;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.function.UnaryOperator;

/**
 * A device's signed statement that it has destroyed its shares of a key from before an epoch, on
 * disk and in memory. It says nothing about copies that were made earlier.
 */
public record DestructionReceipt(String device, String key, int epoch, Octets signature) {
  /** Signs a receipt. */
  public static DestructionReceipt sign(
      Ring ring, String device, Ring.KeySet key, int epoch, UnaryOperator<Octets> identity) {
    Octets signature = identity.apply(statement(ring, device, key, epoch));
    return new DestructionReceipt(device, key.name(), epoch, signature);
  }

  /** Returns true if the device signed this receipt for the ring's key of this name. */
  public boolean isValid(Ring ring) {
    return ring.party(device).isPresent()
        && ring.key(key)
            .map(found -> statement(ring, device, found, epoch))
            .filter(signed -> Statements.isSigned(ring, device, signed, signature))
            .isPresent();
  }

  private static Octets statement(Ring ring, String device, Ring.KeySet key, int epoch) {
    return new Enc()
        .text("countersign/shares-destroyed")
        .octets(ring.genesis())
        .text(device)
        .text(key.name())
        .text(key.serial())
        .number(epoch)
        .toOctets();
  }
}
