package io.countersign.protocol.reshare.internal;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A target's encryption key for one run, signed with its identity key and any of its {@link
 * ContinuityKeys}. The private key exists only in the device's memory, and only until the run ends.
 */
public record SignedKey(String device, Octets key, Octets signature) {
  /** Returns the continuity key that the signature announces, in a ring that uses them. */
  public Optional<Octets> nextContinuityKey() {
    return ContinuityKeys.namedIn(signature);
  }

  /** Signs a public key for one run. */
  public static SignedKey sign(
      ReshareOrder order, int epoch, String device, Octets key, UnaryOperator<Octets> identity) {
    return new SignedKey(device, key, identity.apply(signed(order, epoch, device, key)));
  }

  /** Returns the bytes that a voucher signs. See {@link ContinuityKeys#vouching}. */
  public Octets vouched(ReshareOrder order, int epoch) {
    return new Enc()
        .text("countersign/reshare-voucher")
        .octets(signed(order, epoch, device, key))
        .octets(nextContinuityKey().orElse(Octets.EMPTY))
        .toOctets();
  }

  /** Adds a signature of {@link #vouched}. */
  public SignedKey with(Octets voucher) {
    return new SignedKey(device, key, ContinuityKeys.withVoucher(signature, voucher));
  }

  /** Returns this key as targets get it. */
  public SignedKey withoutVouchers(Ring ring, ReshareOrder order) {
    return new SignedKey(
        device, key, ContinuityKeys.withoutVouchers(ring, order.name(), device, signature));
  }

  /** Returns true if it has the vouchers that this very record demands. */
  public boolean isVouchedFor(Ring ring, ReshareOrder order, int epoch) {
    return ContinuityKeys.isVouchedFor(
        ring, order.name(), device, vouched(order, epoch), signature);
  }

  /**
   * Returns true if the device is a target of the order, and signed this key for this run. It
   * ignores vouchers.
   */
  public boolean isValid(Ring ring, ReshareOrder order, int epoch) {
    return order.indexOf(device).isPresent()
        && isPoint()
        && ContinuityKeys.isAnnounced(
            ring,
            order.name(),
            device,
            signed(order, epoch, device, key),
            withoutVouchers(ring, order).signature);
  }

  private boolean isPoint() {
    try {
      IdentityPublicKey.fromSpki(key.toByteArray());
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static Octets signed(ReshareOrder order, int epoch, String device, Octets key) {
    return new Enc()
        .text("countersign/reshare-key")
        .octets(order.id())
        .number(epoch)
        .text(device)
        .octets(key)
        .toOctets();
  }
}
