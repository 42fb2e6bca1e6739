package io.countersign.deploy.simulate;

import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.fixture.PairedPrimes;
import io.countersign.deploy.simulate.internal.fixture.SeededRandom;
import io.countersign.deploy.simulate.internal.people.Membership;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.Threshold;
import io.countersign.protocol.wire.Wire;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The simulator's ring after a long history of valid records. It grows by teams: each has up to 50
 * people, who approve for its six keys. One record adds one key or one person, with the owner
 * consents that this needs. The other records each extend a card.
 */
final class GrownRing {
  private static final int TEAM_PEOPLE = 50;
  private static final int TEAM_KEYS = 6;
  private static final int QUORUM = KeyRecord.MIN_QUORUM;
  private static final Duration CARD_LIFE = Duration.ofDays(800);

  private final World world;
  private final Random random;
  private final Ring ring;
  private final PairedPrimes primes;
  private final List<String> devices;
  private final List<String> records = new ArrayList<>();
  private final Map<String, RSAPrivateCrtKeySpec> secrets = new HashMap<>();
  private final Map<KeyId, Dealing> dealt = new HashMap<>();

  GrownRing(World world, Growth.Size size) {
    this.world = world;
    this.random = world.random("growth");
    this.ring = world.known().ring().snapshot();
    this.primes = new PairedPrimes(world.known());
    this.devices = world.known().names(Role.DEVICE);
    records.add(world.known().firstRecord());
    for (int person = 0; person < size.people(); person++) {
      int team = person / TEAM_PEOPLE;
      issue(withPerson(team));
      if (person % TEAM_PEOPLE == QUORUM * devices.size() - 1) {
        while (ring.keys().size() < Math.min(size.keys(), (team + 1) * TEAM_KEYS)) {
          addKey(team);
        }
      }
      while (records.size() < size.records() * (person + 1) / size.people()) {
        extendLastCard();
      }
    }
  }

  /** Returns the texts of all records, from record 0. */
  List<String> records() {
    return List.copyOf(records);
  }

  /** Returns the ring at its last record, with the secrets that its nodes need. */
  FixtureRing fixture() {
    return new FixtureRing(world.known(), ring, dealt);
  }

  static String person(int number) {
    return "person-" + number;
  }

  /** Returns the configuration with one more person, who approves for the keys of a team. */
  Configuration withPerson(int team) {
    int number = ring.policy().people().size();
    String name = person(number);
    RSAPrivateCrtKeySpec card = primes.cardKey();
    String key =
        Octets.of(RecordKeys.rsa(card.getModulus(), card.getPublicExponent()).getEncoded()).hex();
    long now = world.now().getEpochSecond();
    String enrolment;
    try (P256KeyPair agreement = P256Keys.generate()) {
      enrolment =
          new Enrolment(
                  Enrolment.VERSION, name, key, Octets.of(agreement.spki()).hex(), List.of(), now)
              .sign(document -> PairedPrimes.sign(card, document));
    }
    List<String> keys =
        ring.keys().stream()
            .skip((long) team * TEAM_KEYS)
            .limit(TEAM_KEYS)
            .map(Ring.KeySet::name)
            .toList();
    List<RingRecord.AgentEntry> agents = new ArrayList<>(ring.record().agents());
    String device = devices.get(number % devices.size());
    agents.add(
        new RingRecord.AgentEntry(name, device, "", key, now + CARD_LIFE.toSeconds(), false, keys));
    return next(agents, ring.policy().with(new AccessPolicy.Person(name, "", "", enrolment)));
  }

  private void extendLastCard() {
    List<RingRecord.AgentEntry> agents = new ArrayList<>(ring.record().agents());
    RingRecord.AgentEntry last = agents.remove(agents.size() - 1);
    agents.add(last.until(last.notAfter() + 1));
    issue(next(agents, ring.policy()));
  }

  private Configuration next(List<RingRecord.AgentEntry> agents, AccessPolicy policy) {
    RingRecord last = ring.record();
    return new Configuration(
        new RingRecord(
            last.v(),
            last.ring(),
            last.sequence() + 1,
            ring.hash().hex(),
            last.issued(),
            last.parties(),
            agents,
            last.keys(),
            last.guards()),
        policy);
  }

  private void addKey(int team) {
    KeyRecord like = ring.swa().record();
    RSAPrivateCrtKeySpec secret = primes.ringKey();
    Dealing dealing =
        new Dealer(Engines.best(), new SeededRandom(random.nextLong()))
            .deal(
                ImportedKey.of(secret),
                new Threshold(like.threshold(), devices.size()),
                Set.of(Family.ADD));
    PublicRecord sharing = dealing.record(Family.ADD);
    KeyRecord key =
        new KeyRecord(
            KeyRecord.VERSION,
            "key-" + ring.keys().size(),
            1,
            Purposes.DOCUMENT,
            like.threshold(),
            Map.of(Family.ADD.label(), sharing.keyId().toString()),
            like.algorithms(),
            like.devices(),
            devices.stream().collect(Collectors.toMap(device -> device, device -> QUORUM)),
            false,
            true);
    List<String> receipts = new ArrayList<>();
    for (KeyRecord.Device device : like.devices()) {
      byte[] receipt = key.receipt(ring.name(), device.name()).toByteArray();
      receipts.add(Octets.of(world.known().identity(device.name()).sign(receipt)).hex());
    }
    List<String> members =
        IntStream.range(team * TEAM_PEOPLE, ring.policy().people().size())
            .mapToObj(GrownRing::person)
            .toList();
    secrets.put(key.name(), secret);
    dealt.put(sharing.keyId(), dealing);
    issue(
        RingChange.of(ring)
            .addKey(
                key,
                List.of(PublicRecordEntry.of(sharing)),
                receipts,
                members,
                world.known().identity(Client.NAME))
            .configuration(world.now()));
  }

  private void issue(Configuration next) {
    Map<String, Octets> consents = new HashMap<>();
    for (OwnerConsent consent : OwnerConsent.needed(ring, next)) {
      RSAPrivateCrtKeySpec key = Objects.requireNonNull(secrets.get(consent.key()));
      consents.put(consent.key(), Octets.of(PairedPrimes.sign(key, consent.unsigned().octets())));
    }
    Jws.Unsigned unsigned = RecordDraft.of(ring, next, consents, 1, Wire.MAX_CONTENT).unsigned();
    String text =
        unsigned.with(Membership.adminSignature(world, random, ring, unsigned.octets())).text();
    ring.take(ring.next(text));
    records.add(text);
  }
}
