package io.countersign.device;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.RecordTaker;
import java.security.SecureRandom;
import java.time.Clock;

/**
 * The dependencies and settings of a signing device.
 *
 * <p>Secrets: identity, agreement and vault hold them, and none prints them. The device closes
 * vault and log when it stops; the caller closes identity and agreement afterwards.
 *
 * @param name name of a party with role {@code device}
 * @param ring the ring's verified configuration
 * @param identity the device's signature key, as listed in the configuration record
 * @param agreement the device's key-agreement key, as listed in the configuration record
 * @param vault its opened shares
 * @param shares reloads the shares when a key is added or deleted
 * @param log its opened audit log, from which its state is rebuilt
 * @param outbox sends the encrypted replies
 * @param clock wall clock, for validity checks
 * @param random randomness for blinding and for the channel id of this incarnation
 * @param limits resource limits
 * @param gate decides if the device may act
 * @param records stores the configuration records after number 0
 */
public record DeviceSetup(
    String name,
    Ring ring,
    IdentitySigner identity,
    AgreementKey agreement,
    ShareVault vault,
    ShareSource shares,
    DeviceLog log,
    Outbox outbox,
    Clock clock,
    SecureRandom random,
    DeviceLimits limits,
    Gate gate,
    RecordTaker.Keeper records) {
  /**
   * Checks that the identity and agreement keys match the configuration record.
   *
   * @throws IllegalArgumentException if the ring has no such device, or another key for it
   */
  public DeviceSetup {
    Ring.Party self =
        ring.party(name)
            .filter(party -> party.role() == Role.DEVICE)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "ring " + ring.name() + " has no device named " + name));
    String serial = identity.publicKey().serial();
    if (!self.serial().equals(serial)) {
      throw new IllegalArgumentException(
          "the identity key of "
              + name
              + " has serial "
              + serial
              + ", the ring's record names "
              + self.serial());
    }
    if (!self.agreement().equals(Octets.of(agreement.spki()))) {
      throw new IllegalArgumentException(
          "the agreement key of " + name + " is not the one that the ring's record names");
    }
  }

  /** Returns a copy that uses the guard's gate. */
  DeviceSetup guardedBy(Gate guard) {
    return new DeviceSetup(
        name, ring, identity, agreement, vault, shares, log, outbox, clock, random, limits, guard,
        records);
  }

  Ring.Party self() {
    return ring.party(name).orElseThrow();
  }

  @Override
  public String toString() {
    return "DeviceSetup[" + name + ", redacted]";
  }
}
