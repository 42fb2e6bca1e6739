package io.countersign.deploy.simulate;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.EnvelopeSealer;
import java.math.BigInteger;

/**
 * A corrupt device that replaces its partial signatures with wrong values, validly signed with its
 * identity key. The coordinator must blame this device and no other, and must never release a wrong
 * signature (I4).
 */
final class ByzantineDevice implements AutoCloseable {
  private final FixtureRing known;
  private final String name;
  private final EnvelopeSealer sealer;
  private boolean lied;

  ByzantineDevice(World world, String name) {
    this.known = world.known();
    this.name = name;
    this.sealer =
        new EnvelopeSealer(
            name,
            known.ring(),
            known.identity(name)::sign,
            known.agreement(name),
            new SimulatedClock(world.timeline()),
            world.random("traitor"));
  }

  String name() {
    return name;
  }

  boolean hasLied() {
    return lied;
  }

  /** Sends a wrong partial signature: the square of the correct one. */
  void lie(Network network, String to, PartiallySigned real) {
    Ring.KeySet key = known.ring().key(Client.KEY).orElseThrow();
    PublicRecord record = key.sharing(SigningMode.PARALLEL).orElseThrow();
    BigInteger right = new BigInteger(1, real.y().toByteArray());
    BigInteger square = right.modPow(BigInteger.TWO, key.modulus());
    BigInteger wrong = square.min(key.modulus().subtract(square));
    PartialSignature partial = new PartialSignature(real.device(), wrong);
    byte[] signed =
        SignedOctets.partial(record, new HeaderHash(real.header()), partial).toByteArray();
    PartiallySigned message =
        new PartiallySigned(
            real.request(),
            real.attempt(),
            real.header(),
            real.device(),
            partial.encode(record),
            Octets.of(known.identity(name).sign(signed)));
    lied = true;
    network.carry(name, to, message, sealer.seal(to, message));
  }

  @Override
  public void close() {
    sealer.close();
  }
}
