package io.countersign.deploy.simulate.internal.people;

import io.countersign.agent.Card;
import io.countersign.deploy.simulate.internal.fixture.FixtureEngine;
import io.countersign.deploy.simulate.internal.fixture.KnownCard;
import io.countersign.deploy.simulate.internal.fixture.SeededRandom;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.CombineResult;
import io.countersign.protocol.thresholdrsa.Combiner;
import io.countersign.protocol.thresholdrsa.EncodedMessage;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PartialSigner;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Turns the known ring into a ring of people, and changes its members and quorums. It signs each
 * record directly with the admin key's shares, and keeps a {@link Roster} for each.
 */
public final class Membership {
  private static final List<String> NAMES =
      List.of("nora", "omar", "pia", "quinn", "rosa", "sam", "tess", "uwe", "vera", "wim");
  private static final List<String> KEYS = List.of(RingRecord.SWA, Client.KEY);
  private static final int FOUNDERS = 4;
  private static final int FIRST_QUORUM = 2;
  private static final Duration CARD_LIFE = Duration.ofDays(800);

  private final World world;
  private final Random random;
  private final Ring ring;
  private final List<String> devices;

  /** The records from number 1 on, and their rosters. */
  private final List<String> records = new ArrayList<>();

  private final List<Roster> rosters = new ArrayList<>();
  private int cardsUsed;

  /** Creates record 1, which replaces the machines with people who serve every device. */
  public Membership(World world) {
    this.world = world;
    this.random = world.random("membership");
    this.ring = world.known().ring().snapshot();
    this.devices = world.known().names(Role.DEVICE);
    RingChange change = RingChange.of(ring);
    ring.record().agents().forEach(machine -> change.revoke(machine.name()));
    world.known().names(Role.AGENTS).forEach(change::revoke);
    Roster first = new Roster(Map.of(), Map.of(), random.nextBoolean(), "");
    for (String device : devices) {
      first = first.needing(device, FIRST_QUORUM);
    }
    for (String name : NAMES.subList(0, FOUNDERS)) {
      first = first.with(name, enrol(change, name, devices));
    }
    issue(settings(change, first), first);
  }

  /** Returns the number of the newest record. */
  public int newest() {
    return records.size();
  }

  public String record(long sequence) {
    return records.get((int) sequence - 1);
  }

  public Roster roster(long sequence) {
    return rosters.get((int) sequence - 1);
  }

  public Roster roster() {
    return roster(newest());
  }

  public void add() {
    if (cardsUsed < KnownCard.ALL.size()) {
      String name = NAMES.get(cardsUsed);
      List<String> served = new ArrayList<>(devices);
      served.remove(random.nextInt(served.size()));
      RingChange change = RingChange.of(ring);
      propose("adds " + name, change, roster().with(name, enrol(change, name, served)));
    }
  }

  public void remove() {
    String name = anyone();
    propose("removes " + name, RingChange.of(ring).revoke(name), roster().without(name));
  }

  public void replaceCard() {
    if (cardsUsed < KnownCard.ALL.size()) {
      String name = anyone();
      RingChange change = RingChange.of(ring);
      Roster.Member member = enrol(change, name, roster().member(name).devices());
      propose("replaces the card of " + name, change, roster().with(name, member));
    }
  }

  public void changeQuorum() {
    String device = devices.get(random.nextInt(devices.size()));
    int quorum = roster().quorum(device) == FIRST_QUORUM ? FIRST_QUORUM + 1 : FIRST_QUORUM;
    Roster next = roster().needing(device, quorum);
    propose(
        "sets the quorum of " + device + " to " + quorum,
        settings(RingChange.of(ring), next),
        next);
  }

  public void switchChaining() {
    Roster last = roster();
    Roster next = new Roster(last.people(), last.quorums(), !last.chained(), last.requester());
    propose("sets chained to " + next.chained(), settings(RingChange.of(ring), next), next);
  }

  public void linkRequester() {
    Roster last = roster();
    String name = last.requester().isEmpty() ? anyone() : "";
    var rights = new AccessPolicy.Requester(Client.NAME, name, KEYS);
    propose(
        "links the requester to '" + name + "'",
        RingChange.of(ring).policy(policy -> policy.with(rights)),
        new Roster(last.people(), last.quorums(), last.chained(), name));
  }

  private String anyone() {
    List<String> names = roster().names();
    return names.get(random.nextInt(names.size()));
  }

  private static RingChange settings(RingChange change, Roster roster) {
    var key =
        new AccessPolicy.Key(Client.KEY, roster.quorums(), false, true, roster.chained(), false);
    return change.policy(policy -> policy.with(key));
  }

  /** Gives a person the next unused card. */
  private Roster.Member enrol(RingChange change, String name, List<String> served) {
    int number = cardsUsed++;
    KnownCard card = KnownCard.ALL.get(number);
    long now = world.now().getEpochSecond();
    String key = card.publicKeyHex();
    try (Card signer = Card.of(name, card.userKey())) {
      String enrolment =
          new Enrolment(Enrolment.VERSION, name, key, card.agreementKey(), List.of(), now)
              .sign(signer::sign);
      change.policy(policy -> policy.with(new AccessPolicy.Person(name, "", "", enrolment)));
    }
    long end = now + CARD_LIFE.toSeconds();
    served.forEach(
        device -> change.put(new RingRecord.AgentEntry(name, device, "", key, end, false, KEYS)));
    return new Roster.Member(number, served);
  }

  /** Issues a record, unless the ring's rules refuse the change. */
  private void propose(String what, RingChange change, Roster next) {
    try {
      issue(change, next);
      world.trace().say("administrator", what + " in record " + newest());
    } catch (EvidenceException e) {
      world.trace().say("administrator", "has a change refused: " + e.getMessage());
    }
  }

  private void issue(RingChange change, Roster next) {
    Jws.Unsigned unsigned =
        RecordDraft.of(ring, change.configuration(world.now()), 1, Wire.MAX_CONTENT).unsigned();
    String text = unsigned.with(adminSignature(world, random, ring, unsigned.octets())).text();
    ring.take(ring.next(text));
    records.add(text);
    rosters.add(next);
  }

  public static byte[] adminSignature(World world, Random random, Ring ring, byte[] document) {
    Ring.KeySet key = ring.swa();
    PublicRecord sharing = key.sharing(SigningMode.PARALLEL).orElseThrow();
    var order =
        new Client.Order(
            key.name(),
            "admin",
            "record",
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            "parallel",
            Octets.of(document));
    SignedRequest request = Client.request(world, random, order, 1);
    List<Integer> signers = IntStream.rangeClosed(1, key.record().threshold()).boxed().toList();
    int row = sharing.phf().rowsSeparating(signers).get(0);
    SessionHeader header =
        new AttemptPlan(1, SigningMode.PARALLEL, sharing.keyId(), sharing.epoch(), row, signers)
            .header(key, request.request(), request.id());
    EncodedMessage message = sharing.encode(header);
    List<PartialSignature> partials = new ArrayList<>();
    for (int signer : signers) {
      try (KeyShare share =
          world.known().share(key.device(signer).name(), sharing).load(FixtureEngine.INSTANCE)) {
        partials.add(
            new PartialSigner(
                    sharing, share, FixtureEngine.INSTANCE, new SeededRandom(world.seed()))
                .partial(header, message));
      }
    }
    CombineResult result = new Combiner(sharing).combine(header, message, partials);
    return ((CombineResult.Combined) result).signature().octets().toByteArray();
  }
}
