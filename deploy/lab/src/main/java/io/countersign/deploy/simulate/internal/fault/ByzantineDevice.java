package io.countersign.deploy.simulate.internal.fault;

import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.fixture.SeededEngine;
import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.Network;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.reshare.internal.SignedDealing;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.Resharing;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.thresholdrsa.SubShares;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.EnvelopeSealer;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A corrupt device that replaces its partial signatures or sub-shares with wrong values, validly
 * signed with its identity key. The coordinator must blame this device and no other, and must never
 * release a wrong signature (I4).
 */
public final class ByzantineDevice implements AutoCloseable {
  private final FixtureRing known;
  private final String name;
  private final EnvelopeSealer sealer;
  private final Map<Octets, ReshareMessage.Dealt> dealings = new HashMap<>();
  private final SecretArithmetic engine;
  private boolean lied;

  public ByzantineDevice(World world, String name) {
    this.known = world.known();
    this.name = name;
    this.engine = new SeededEngine(world.random("engine of the traitor"));
    this.sealer =
        new EnvelopeSealer(
            name,
            known.ring(),
            known.identity(name)::sign,
            known.agreement(name),
            new SimulatedClock(world.timeline()),
            world.random("traitor"));
  }

  public String name() {
    return name;
  }

  public boolean hasLied() {
    return lied;
  }

  /** Sends a wrong partial signature: the square of the correct one. */
  public void lie(Network network, String to, PartiallySigned real) {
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
    send(network, to, message);
  }

  /**
   * Sends a dealing in which one target's sub-shares belong to another dealing. They are properly
   * encrypted and signed, so only that target can notice.
   */
  public void lie(Network network, String to, Run run, ReshareMessage.Dealt real) {
    send(network, to, dealings.computeIfAbsent(real.run(), _ -> spoil(run, real)).wire());
  }

  private ReshareMessage.Dealt spoil(Run run, ReshareMessage.Dealt real) {
    List<String> targets = run.header().targets();
    int last = targets.size() - 1;
    String victim = targets.get(last);
    List<Octets> ciphertexts = new ArrayList<>(real.ciphertexts());
    try (KeyShare share = known.share(name, run.order().source()).load(engine);
        SubShares other = new Resharing(run.plan(), engine).deal(share);
        SecretList wrong = other.of(run.order().indexOf(victim).orElseThrow())) {
      ciphertexts.set(last, run.channel(run.checked(real.dealing()), victim, engine).seal(wrong));
    }
    SignedDealing signed =
        SignedDealing.sign(
            real.run(),
            name,
            real.dealing().body(),
            ciphertexts,
            statement -> Octets.of(known.identity(name).sign(statement.toByteArray())));
    return new ReshareMessage.Dealt(real.order(), real.epoch(), real.run(), signed, ciphertexts);
  }

  private void send(Network network, String to, DeviceProtocol message) {
    lied = true;
    network.carry(name, to, message, sealer.seal(to, message));
  }

  @Override
  public void close() {
    sealer.close();
  }
}
