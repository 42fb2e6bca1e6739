package io.countersign.deploy.simulate.internal.fault;

import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.deploy.simulate.internal.site.Network;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.SignHop;
import io.countersign.protocol.wire.DeviceProtocol.SignPartially;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.WireMessage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A second, malicious coordinator that intercepts the network. It occasionally replaces the honest
 * coordinator's messages with forgeries built from overheard traffic and sent under its own name.
 * Devices must reject them (I2).
 */
public final class ByzantineCoordinator implements Network.Interceptor, AutoCloseable {
  public static final String NAME = "impostor";
  private static final int REMEMBERED = 12;
  private static final double BOLDNESS = 0.25;
  private static final int WRONG_EPOCH_ONE_IN = 7;

  private final World world;
  private final Network network;
  private final EnvelopeSealer sealer;
  private final Random random;
  private final double boldness;
  private final List<Prepare> prepares = new ArrayList<>();

  /** The latest {@code Prepare} sent to each device. */
  private final Map<String, Prepare> asked = new HashMap<>();

  private final List<Hop> hops = new ArrayList<>();
  private final Optional<ByzantineDevice> traitor;

  /** The error added to the epoch of its own plans. */
  private final int epochOff;

  private boolean rests;

  public ByzantineCoordinator(World world, Network network) {
    this.world = world;
    this.network = network;
    this.random = world.random(NAME);
    this.boldness = random.nextBoolean() ? BOLDNESS : 0;
    this.epochOff = world.random("epoch").nextInt(WRONG_EPOCH_ONE_IN) == 0 ? 1 : 0;
    FixtureRing known = world.known();
    List<String> devices = known.names(Role.DEVICE);
    this.traitor =
        random.nextInt(4) == 0
            ? Optional.of(new ByzantineDevice(world, devices.get(random.nextInt(devices.size()))))
            : Optional.empty();
    this.sealer =
        new EnvelopeSealer(
            NAME,
            known.ring(),
            known.identity(NAME)::sign,
            known.agreement(NAME),
            new SimulatedClock(world.timeline()),
            random);
  }

  /** Stops all interference. */
  public void rest() {
    rests = true;
  }

  /**
   * Returns true if the device has sent a wrong partial signature, so the coordinator may have
   * excluded it.
   */
  public boolean isSuspect(String device) {
    return traitor.filter(t -> t.name().equals(device) && t.hasLied()).isPresent();
  }

  @Override
  public boolean takes(String from, String to, WireMessage message) {
    if (message instanceof Prepare m) {
      remember(prepares, m);
      asked.put(to, m);
    } else if (message instanceof DeviceProtocol.HopSigned m) {
      remember(hops, m.hop());
    }
    if (!rests
        && message instanceof DeviceProtocol.PartiallySigned m
        && traitor.filter(t -> t.name().equals(from)).isPresent()) {
      traitor.get().lie(network, to, m);
      return true;
    }
    if (rests || random.nextDouble() >= boldness) {
      return false;
    }
    if (message instanceof Prepare m) {
      return forge(to, m);
    }
    if (message instanceof AgentProtocol.AskApproval m) {
      Octets other = Octets.of(("Not " + m.request()).getBytes(StandardCharsets.US_ASCII));
      send(
          to,
          new AgentProtocol.AskApproval(
              m.request(), m.agent(), m.device(), m.signedRequest(), other));
      return true;
    }
    if (message instanceof SignPartially m) {
      send(to, new SignPartially(m.request(), m.attempt(), m.header(), forge(m.votes())));
      return true;
    }
    if (message instanceof SignHop m) {
      boolean votes = m.earlier().isEmpty() || random.nextInt(3) == 0;
      List<Vote> shown = votes ? forge(m.votes()) : m.votes();
      List<Hop> earlier = votes ? m.earlier() : forgeHops(m.earlier());
      send(to, new SignHop(m.request(), m.attempt(), m.header(), shown, earlier));
      if (random.nextBoolean()) {
        send(to, new DeviceProtocol.ProveHop(m.request(), m.attempt(), m.header(), earlier));
      }
      return true;
    }
    return false;
  }

  private static <T> void remember(List<T> all, T one) {
    all.add(one);
    if (all.size() > REMEMBERED) {
      all.remove(0);
    }
  }

  private void send(String to, WireMessage message) {
    network.carry(NAME, to, message, sealer.seal(to, message));
  }

  private boolean forge(String to, Prepare real) {
    Prepare other = prepares.get(random.nextInt(prepares.size()));
    switch (random.nextInt(5)) {
      case 0 -> send(to, with(real, real.approvals().subList(0, 1)));
      case 1 -> {
        String one = real.approvals().get(0);
        send(to, with(real, Collections.nCopies(real.approvals().size(), one)));
      }
      case 2 -> {
        List<String> mixed = new ArrayList<>(other.approvals());
        mixed.set(0, real.approvals().get(0));
        send(to, with(real, mixed));
      }
      case 3 ->
          send(
              to,
              new Prepare(
                  real.request(),
                  real.signedRequest(),
                  other.content(),
                  real.plan(),
                  real.header(),
                  real.approvals()));
      default -> {
        replan(to, real);
        return false; // The device receives both the genuine plan and the forged one.
      }
    }
    return true;
  }

  /** Sends a conflicting plan to a restarted device, which might have forgotten its vote. */
  @Override
  public void starts(String node) {
    Prepare before = asked.get(node);
    if (before != null && !rests && boldness > 0) {
      replan(node, before);
    }
  }

  private void replan(String to, Prepare real) {
    Duration soon = Duration.ofNanos((long) (Math.pow(random.nextDouble(), 4) * 8e9));
    world.timeline().after(soon, () -> send(to, replanned(to, real)));
  }

  private static Prepare with(Prepare real, List<String> approvals) {
    return new Prepare(
        real.request(),
        real.signedRequest(),
        real.content(),
        real.plan(),
        real.header(),
        approvals);
  }

  /**
   * Returns the same attempt with one of the other signers replaced. The plan is valid in itself,
   * except for {@link #epochOff}.
   */
  private Prepare replanned(String device, Prepare real) {
    Ring ring = world.known().ring();
    SignedRequest request = SignedRequest.verified(real.signedRequest(), ring);
    Ring.KeySet key = ring.key(request.request().key()).orElseThrow();
    Plan plan = real.plan();
    PublicRecord record =
        key.families().values().stream()
            .filter(r -> r.keyId().octets().equals(plan.keyId()))
            .findFirst()
            .orElseThrow();
    List<Integer> signers = new ArrayList<>(plan.signers());
    List<Integer> idle =
        IntStream.rangeClosed(1, record.threshold().n())
            .filter(i -> !signers.contains(i))
            .boxed()
            .toList();
    int own = signers.indexOf(key.indexOf(device).orElseThrow());
    int gone = (own + 1 + random.nextInt(signers.size() - 1)) % signers.size();
    signers.set(gone, idle.get(random.nextInt(idle.size())));
    Collections.sort(signers);
    int row = record.phf().rowsSeparating(signers).get(0);
    int epoch = plan.epoch() + epochOff;
    AttemptPlan other =
        new AttemptPlan(
            plan.attempt(),
            SigningMode.fromLabel(plan.mode()),
            record.keyId(),
            epoch,
            row,
            signers);
    Octets header = other.header(key, request.request(), request.id()).hash().octets();
    return new Prepare(
        real.request(),
        real.signedRequest(),
        real.content(),
        new Plan(plan.attempt(), plan.mode(), plan.keyId(), epoch, row, signers),
        header,
        real.approvals());
  }

  private List<Vote> forge(List<Vote> real) {
    List<Vote> votes = new ArrayList<>(real);
    int one = random.nextInt(votes.size());
    int other = (one + 1) % votes.size();
    switch (random.nextInt(4)) {
      case 0 -> votes.remove(one);
      case 1 -> votes.set(one, votes.get(other));
      case 2 -> votes.set(one, new Vote(real.get(one).device(), real.get(other).signature()));
      default -> votes.clear();
    }
    return votes;
  }

  private List<Hop> forgeHops(List<Hop> real) {
    List<Hop> earlier = new ArrayList<>(real);
    int last = earlier.size() - 1;
    Hop hop = earlier.get(last);
    Hop other = hops.get(random.nextInt(hops.size()));
    switch (random.nextInt(3)) {
      case 0 -> earlier.set(last, new Hop(hop.device(), other.y(), hop.proof(), hop.signature()));
      case 1 -> earlier.set(last, other);
      default -> {
        byte[] y = hop.y().toByteArray();
        y[y.length - 1] ^= 4;
        earlier.set(last, new Hop(hop.device(), Octets.of(y), hop.proof(), hop.signature()));
      }
    }
    return earlier;
  }

  @Override
  public void close() {
    sealer.close();
    traitor.ifPresent(ByzantineDevice::close);
  }
}
