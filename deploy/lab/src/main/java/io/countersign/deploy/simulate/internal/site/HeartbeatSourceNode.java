package io.countersign.deploy.simulate.internal.site;

import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.Beat;
import io.countersign.protocol.guard.BeatSealer;
import io.countersign.protocol.guard.PairSecret;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A simulated heartbeat source that sends each device a sealed heartbeat once per period. */
public final class HeartbeatSourceNode {
  /** The software hash that the sources expect of every device. */
  static final Octets SOFTWARE = Octets.of(new byte[32]);

  private static final Duration PERIOD = Duration.ofSeconds(2);
  private static final int INCARNATION_BYTES = 16;

  private final World world;
  private final Network network;
  private final String name;
  private final List<String> devices;
  private final SimulatedClock clock;
  private final Beat.Kind kind;
  private int incarnation;
  private @Nullable BeatSealer sealer;

  HeartbeatSourceNode(World world, Network network, String name, List<String> devices) {
    this.world = world;
    this.network = network;
    this.name = name;
    this.devices = devices;
    // One source signs. The others use the sequence, which costs a fraction of that.
    List<String> sources = world.known().names(Role.HEARTBEAT);
    boolean signs = sources.indexOf(name) == Math.floorMod(world.seed(), sources.size());
    this.kind = signs ? Beat.Kind.SIGNED : Beat.Kind.SEQUENCE;
    this.clock = new SimulatedClock(world.timeline());
  }

  public String name() {
    return name;
  }

  public void start() {
    if (sealer != null) {
      return;
    }
    FixtureRing known = world.known();
    Ring ring = known.ring();
    byte[] id = new byte[INCARNATION_BYTES];
    world.random(name + ++incarnation).nextBytes(id);
    BeatSealer begun =
        new BeatSealer(
            name,
            ring.party(name).orElseThrow().serial(),
            Octets.of(id),
            Beat.EPOCH,
            SOFTWARE,
            known.identity(name)::sign);
    for (String device : devices) {
      Octets peer = ring.party(device).orElseThrow().agreement();
      begun.add(device, PairSecret.of(ring.name(), known.agreement(name), peer));
    }
    sealer = begun;
    send(begun);
  }

  private void send(BeatSealer own) {
    if (sealer == own) {
      for (String device : devices) {
        network.beat(name, device, own.beat(device, kind, clock.millis()));
      }
      world.timeline().after(PERIOD, () -> send(own));
    }
  }

  public void stop() {
    if (sealer != null) {
      sealer.close();
      sealer = null;
      world.trace().say(name, "is killed");
    }
  }
}
