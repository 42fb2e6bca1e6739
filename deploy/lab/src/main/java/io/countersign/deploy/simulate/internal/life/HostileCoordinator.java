package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.internal.fault.ByzantineCoordinator;
import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.deploy.simulate.internal.site.Calls;
import io.countersign.deploy.simulate.internal.site.Network;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.reshare.internal.SignedDealing;
import io.countersign.protocol.reshare.internal.SignedKey;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.CombineResult;
import io.countersign.protocol.thresholdrsa.Combiner;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.FrostCombiner;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.ModularPower;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.WireMessage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A second coordinator of a {@link Life} that talks to devices on its own account. It has the
 * network, but no card and no share. The checkers judge whatever it achieves.
 */
final class HostileCoordinator implements Network.Interceptor {
  private static final String NAME = ByzantineCoordinator.NAME;
  private static final Duration TIMEOUT = Duration.ofMillis(500);
  private static final Duration VALIDITY = Duration.ofSeconds(20);

  private final Site site;
  private final World world;
  private final Calls calls;
  private final Machines machines;
  private final Random random;
  private final Map<String, WireMessage> replies = new HashMap<>();
  private @Nullable EnvelopeSealer sealer;
  private long sealedUnder;
  private boolean stallsResharing;

  /** Keeps its attempts apart from the honest coordinator's. */
  private int attempts = 100;

  HostileCoordinator(Site site, Calls calls, Machines machines) {
    this.site = site;
    this.world = site.world;
    this.calls = calls;
    this.machines = machines;
    this.random = world.random(NAME);
  }

  @Override
  public boolean takes(String from, String to, WireMessage message) {
    machines.records().left(from, message);
    if (to.equals(NAME)) {
      replies.put(from, message);
    }
    return stallsResharing
        && from.equals(Site.COORDINATOR)
        && message instanceof DeviceProtocol.Reshare;
  }

  /** Keeps the honest coordinator from resharing, or lets it again. */
  void stallResharing(boolean stalls) {
    stallsResharing = stalls;
  }

  /** Returns a key's unrevoked devices that got its current shares, in a random order. */
  List<String> holders(String key) {
    Ring ring = machines.ring();
    List<String> names =
        new ArrayList<>(
            ring.key(key).orElseThrow().record().devices().stream()
                .map(KeyRecord.Device::name)
                .toList());
    names.removeIf(name -> ring.revokes(name) || KeyEpochs.absent(ring, key).contains(name));
    Collections.shuffle(names, random);
    return names;
  }

  void tellHolders(String key, PauseMessage message) {
    holders(key).forEach(device -> ask(device, DeviceProtocol.enclose(message)));
  }

  /**
   * Asks the first t of some devices to sign.
   *
   * @param approvals for any devices
   * @return the signature, if all of them do
   */
  Optional<Octets> sign(Errand errand, List<String> approvals, List<String> devices) {
    return sign(errand, Optional.empty(), approvals, devices);
  }

  /** Asks t devices for their values of a slice, with the approvals of its batch. */
  void askForSlice(Errand order, Use use, List<String> approvals) {
    sign(order, Optional.of(use), approvals, holders(order.key()));
  }

  private Optional<Octets> sign(
      Errand errand, Optional<Use> slice, List<String> approvals, List<String> devices) {
    Ring.KeySet key = machines.ring().key(errand.key()).orElseThrow();
    PublicRecord sharing = key.sharing(SigningMode.PARALLEL).orElseThrow();
    List<Integer> signers =
        devices.stream()
            .flatMap(name -> key.indexOf(name).stream())
            .limit(key.record().threshold())
            .sorted()
            .toList();
    if (signers.size() < key.record().threshold()) {
      return Optional.empty();
    }
    int attempt = attempts++;
    int row = sharing.phf().rowsSeparating(signers).get(0);
    SessionHeader header =
        new AttemptPlan(
                attempt, SigningMode.PARALLEL, sharing.keyId(), sharing.epoch(), row, signers)
            .header(key, errand.signed().request(), errand.id());
    Octets hash = header.hash().octets();
    var plan =
        new DeviceProtocol.Plan(
            attempt, "parallel", sharing.keyId().octets(), sharing.epoch(), row, signers);
    List<DeviceProtocol.Vote> votes = new ArrayList<>();
    for (int signer : signers) {
      String device = key.device(signer).name();
      List<String> own =
          approvals.stream()
              .filter(text -> SignedApproval.again(text).approval().device().equals(device))
              .toList();
      var prepare =
          new DeviceProtocol.Prepare(
              errand.id(), errand.signed().jws().text(), errand.content(), plan, hash, own);
      if (!(ask(
              device,
              slice.isPresent() ? new DeviceProtocol.PrepareUse(prepare, slice.get()) : prepare)
          instanceof DeviceProtocol.Voted voted)) {
        return Optional.empty();
      }
      votes.add(new DeviceProtocol.Vote(signer, voted.signature()));
    }
    Map<Integer, Octets> partials = new TreeMap<>();
    for (int signer : signers) {
      if (ask(
              key.device(signer).name(),
              new DeviceProtocol.SignPartially(errand.id(), attempt, hash, votes))
          instanceof DeviceProtocol.PartiallySigned partial) {
        partials.put(signer, partial.y());
      }
    }
    if (slice.isPresent()) {
      return Optional.empty();
    }
    if (sharing.family() == Family.FROST) {
      varyCommitments(key, errand, attempt, header.hash(), votes, partials);
    }
    if (partials.size() < signers.size()
        || !(combine(sharing, header, errand, votes, partials)
            instanceof CombineResult.Combined combined)) {
      return Optional.empty();
    }
    world.trace().say(NAME, "has a signature of " + errand.name());
    return Optional.of(combined.signature().octets());
  }

  private CombineResult combine(
      PublicRecord sharing,
      SessionHeader header,
      Errand errand,
      List<DeviceProtocol.Vote> votes,
      Map<Integer, Octets> partials) {
    return sharing.family() == Family.FROST
        ? FrostCombiner.combine(
            sharing,
            votes.stream()
                .collect(
                    Collectors.toMap(
                        DeviceProtocol.Vote::device,
                        vote -> Contributions.commitment(vote.signature()))),
            partials,
            Optional.of(errand.content()))
        : new Combiner(sharing, ModularPower.JAVA, KeyEpochs.usesOffsets(machines.ring(), sharing))
            .combine(
                header,
                sharing.encode(header),
                partials.entrySet().stream()
                    .map(one -> PartialSignature.decode(sharing, one.getKey(), one.getValue()))
                    .toList());
  }

  /** Asks the first signer again, with another commitment of a corrupt second signer. */
  private void varyCommitments(
      Ring.KeySet key,
      Errand errand,
      int attempt,
      HeaderHash header,
      List<DeviceProtocol.Vote> votes,
      Map<Integer, Octets> partials) {
    int victim = votes.get(0).device();
    int corrupt = votes.get(1).device();
    IdentitySigner identity = world.known().identity(key.device(corrupt).name());
    List<DeviceProtocol.Vote> varied = new ArrayList<>(votes);
    varied.set(
        1,
        new DeviceProtocol.Vote(
            corrupt,
            Contributions.vote(
                header,
                corrupt,
                Octets.of(new NonceCommitment(Point.BASE, Point.BASE).encode()),
                bytes -> Octets.of(identity.sign(bytes.toByteArray())))));
    String device = key.device(victim).name();
    if (ask(device, new DeviceProtocol.SignPartially(errand.id(), attempt, header.octets(), varied))
            instanceof DeviceProtocol.PartiallySigned again
        && !partials.getOrDefault(victim, again.y()).equals(again.y())) {
      world.trace().broken("I1", device, "answered twice with one pair of nonces");
    }
  }

  /**
   * Runs the pending resharing of a key twice, and asks different devices to sign the two commits.
   * Each commit that is signed goes to its own signers, or a single one perhaps to nobody.
   */
  void commitTwice(String key) {
    Ring ring = machines.ring();
    Optional<ReshareOrder> order = ReshareOrder.pending(ring, key, world.now());
    if (order.isEmpty()) {
      return;
    }
    List<Octets> commits = new ArrayList<>();
    for (int step = 1; step <= 2; step++) {
      reshare(ring, order.get(), order.get().source().epoch() + step)
          .flatMap(commit -> draft(ring, commit))
          .ifPresent(commits::add);
    }
    List<String> devices = holders(RingRecord.SWA);
    Map<String, List<String>> signed = new LinkedHashMap<>();
    for (Octets commit : commits) {
      SignedRequest request =
          AutomaticDrafts.request(
              ring,
              commit.toByteArray(),
              NAME,
              world.known().identity(NAME)::sign,
              world.now(),
              VALIDITY);
      sign(new Errand(request, commit), List.of(), devices)
          .ifPresent(signature ->
              signed.put(
                  compact(commit, signature),
                  List.copyOf(devices.subList(0, ring.swa().record().threshold()))));
      Collections.reverse(devices);
    }
    if (signed.size() > 1 || random.nextBoolean()) {
      signed.forEach((record, signers) ->
          signers.forEach(device -> ask(device, new DeviceProtocol.NextRecord(record))));
    }
  }

  static String compact(Octets unsigned, Octets signature) {
    return new String(unsigned.toByteArray(), StandardCharsets.US_ASCII)
        + "."
        + Base64.getUrlEncoder().withoutPadding().encodeToString(signature.toByteArray());
  }

  private Optional<Octets> draft(Ring ring, AutomaticDrafts.Commit commit) {
    try {
      return Optional.of(
          Octets.of(
              AutomaticDrafts.draft(
                      ring,
                      List.of(commit),
                      List.of(),
                      NAME,
                      world.known().identity(NAME)::sign,
                      world.now())
                  .unsigned()
                  .octets()));
    } catch (EvidenceException tooFewAcknowledged) {
      return Optional.empty();
    }
  }

  /** Leads one run with as few targets as the order allows. */
  private Optional<AutomaticDrafts.Commit> reshare(Ring ring, ReshareOrder order, int epoch) {
    List<String> devices =
        new ArrayList<>(order.devices().stream().map(KeyRecord.Device::name).toList());
    Collections.shuffle(devices, random);
    List<String> ready = new ArrayList<>();
    List<SignedKey> keys = new ArrayList<>();
    for (String device : devices) {
      if (ask(device, new ReshareMessage.Invite(order.id(), epoch))
          instanceof ReshareMessage.Joined joined) {
        if (joined.source() == ReshareMessage.Source.READY) {
          ready.add(device);
        }
        keys.addAll(joined.keys());
      }
    }
    if (ready.size() < order.source().threshold().t() || keys.size() < order.needed()) {
      return Optional.empty();
    }
    Run run;
    try {
      run = Run.of(ring, order, Run.header(order, epoch, ready, keys.subList(0, order.needed())));
    } catch (CheckFailed lateReplyOfAnotherRun) {
      return Optional.empty();
    }
    List<SignedDealing> dealings = new ArrayList<>();
    Map<String, Octets> acknowledgements = new HashMap<>();
    for (String source : run.header().sources()) {
      if (!(ask(source, new ReshareMessage.Deal(run.header()))
          instanceof ReshareMessage.Dealt dealt)) {
        return Optional.empty();
      }
      dealings.add(dealt.dealing());
      for (String target : run.header().targets()) {
        if (ask(target, run.deliver(dealt, target)) instanceof ReshareMessage.Acknowledged given) {
          acknowledgements.put(target, given.signature());
        }
      }
    }
    world
        .trace()
        .say(
            NAME,
            "has epoch " + epoch + " acknowledged by " + new TreeSet<>(acknowledgements.keySet()));
    return Optional.of(new AutomaticDrafts.Commit(order, run.sharing(dealings), acknowledgements));
  }

  private @Nullable ReshareMessage ask(String device, ReshareMessage message) {
    return ask(device, message.wire()) instanceof DeviceProtocol.Reshare reply
        ? ReshareMessage.of(reply)
        : null;
  }

  /** Sends a message, and returns the device's next one if that comes in time. */
  @Nullable WireMessage ask(String device, DeviceProtocol message) {
    if (sealer == null || machines.ring().sequence() != sealedUnder) {
      close();
      sealedUnder = machines.ring().sequence();
      sealer =
          new EnvelopeSealer(
              NAME,
              machines.ring(),
              world.known().identity(NAME)::sign,
              world.known().agreement(NAME),
              new SimulatedClock(world.timeline()),
              random);
    }
    replies.remove(device);
    machines.records().left(NAME, message);
    site.network.carry(NAME, device, message, sealer.seal(device, message));
    calls.await(() -> replies.containsKey(device), TIMEOUT);
    return replies.get(device);
  }

  void close() {
    if (sealer != null) {
      sealer.close();
    }
  }
}
