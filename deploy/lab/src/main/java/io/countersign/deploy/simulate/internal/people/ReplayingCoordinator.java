package io.countersign.deploy.simulate.internal.people;

import io.countersign.deploy.simulate.internal.fault.ByzantineCoordinator;
import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.Network;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.WireMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A second, malicious coordinator that knows every approval ever signed. It collects votes with
 * them and keeps the votes. It asks for the partial signatures later, when cards, quorums and minds
 * may have changed.
 */
public final class ReplayingCoordinator implements Network.Interceptor, AutoCloseable {
  private static final String NAME = ByzantineCoordinator.NAME;

  /** Keeps its attempts apart from the honest coordinator's. */
  private static final int FIRST_ATTEMPT = 100;

  private static final int STRANGE_ONE_IN = 6;

  private final World world;
  private final Network network;
  private final EnvelopeSealer sealer;
  private final Random random;
  private final Ring.KeySet key;
  private final List<Hoard> hoards = new ArrayList<>();
  private int attempts = FIRST_ATTEMPT;

  /** The votes collected for one attempt, by device index. */
  private record Hoard(
      Octets request, int attempt, Octets header, Map<Integer, DeviceProtocol.Vote> votes) {}

  public ReplayingCoordinator(World world, Network network) {
    this.world = world;
    this.network = network;
    this.random = world.random(NAME);
    FixtureRing known = world.known();
    this.key = known.ring().key(Client.KEY).orElseThrow();
    this.sealer =
        new EnvelopeSealer(
            NAME,
            known.ring(),
            known.identity(NAME)::sign,
            known.agreement(NAME),
            new SimulatedClock(world.timeline()),
            random);
  }

  /** Asks t devices to vote on the approvals of a request, and now and then on another's. */
  public void collect(Matter matter, Matter other) {
    PublicRecord sharing = key.sharing(SigningMode.PARALLEL).orElseThrow();
    List<Integer> signers = new ArrayList<>(IntStream.rangeClosed(1, key.n()).boxed().toList());
    while (signers.size() > key.record().threshold()) {
      signers.remove(/* index */ random.nextInt(signers.size()));
    }
    int attempt = attempts++;
    int row = sharing.phf().rowsSeparating(signers).get(0);
    Octets id = matter.request.id();
    Octets header =
        new AttemptPlan(
                attempt, SigningMode.PARALLEL, sharing.keyId(), sharing.epoch(), row, signers)
            .header(key, matter.request.request(), id)
            .hash()
            .octets();
    var plan =
        new DeviceProtocol.Plan(
            attempt, "parallel", sharing.keyId().octets(), sharing.epoch(), row, signers);
    hoards.add(new Hoard(id, attempt, header, new TreeMap<>()));
    world.trace().say(NAME, "replays the approvals of " + matter.name);
    for (int signer : signers) {
      String device = key.device(signer).name();
      List<Roster.Given> known = new ArrayList<>(matter.signed);
      if (random.nextInt(STRANGE_ONE_IN) == 0) {
        known.addAll(other.signed);
      }
      Collections.shuffle(known, random);
      List<String> approvals =
          known.stream()
              .filter(one -> one.device().equals(device))
              .map(Roster.Given::text)
              .toList();
      send(
          device,
          new DeviceProtocol.Prepare(
              id, matter.request.jws().text(), matter.document, plan, header, approvals));
    }
  }

  /** Asks for the partial signatures of about half of the attempts for which it has all votes. */
  public void spend() {
    for (Hoard hoard : List.copyOf(hoards)) {
      if (hoard.votes().size() == key.record().threshold() && random.nextBoolean()) {
        hoards.remove(hoard);
        var ask =
            new DeviceProtocol.SignPartially(
                hoard.request(),
                hoard.attempt(),
                hoard.header(),
                List.copyOf(hoard.votes().values()));
        hoard.votes().keySet().forEach(signer -> send(key.device(signer).name(), ask));
      }
    }
  }

  /** Presents the latest dissent as a veto, even if it is a withdrawal. */
  public void claimVeto(Matter matter) {
    if (!matter.dissents.isEmpty()) {
      String dissent = matter.dissents.get(matter.dissents.size() - 1);
      send(
          key.device(1 + random.nextInt(key.n())).name(),
          new DeviceProtocol.Veto(matter.request.id(), matter.request.jws().text(), dissent));
    }
  }

  @Override
  public boolean takes(String from, String to, WireMessage message) {
    if (to.equals(NAME) && message instanceof DeviceProtocol.Voted m) {
      hoards.stream()
          .filter(hoard -> hoard.header().equals(m.header()))
          .forEach(hoard ->
              hoard.votes().put(m.device(), new DeviceProtocol.Vote(m.device(), m.signature())));
    }
    return false;
  }

  private void send(String to, WireMessage message) {
    network.carry(NAME, to, message, sealer.seal(to, message));
  }

  @Override
  public void close() {
    sealer.close();
  }
}
