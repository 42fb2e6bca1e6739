package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.internal.fault.ByzantineCoordinator;
import io.countersign.deploy.simulate.internal.fixture.DerivedKeys;
import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.fixture.LocalFrostKey;
import io.countersign.deploy.simulate.internal.fixture.PairedPrimes;
import io.countersign.deploy.simulate.internal.fixture.SeededRandom;
import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.ShareFolder;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * The ring with which a {@link Life} begins. Three people serve every device, and two of them are
 * its quorum. The node {@link #DESK} holds the card of one. No device has a guard.
 *
 * @param files the share files of each device
 */
record Founding(
    String record, Ring ring, Map<KeyId, Dealing> dealt, Map<String, Map<String, Octets>> files) {
  static final String DESK = "desk";
  static final List<String> KEYS = List.of(RingRecord.SWA, Client.KEY);
  static final List<String> FOUNDERS = List.of("ada", "ben", "cy");

  /** The founder whose card is held. */
  static final String HELD = "ben";

  static final int QUORUM = 2;

  private static final List<String> DEVICES = List.of("amber", "basalt", "cobalt", "dolomite");
  private static final Map<List<Object>, Founding> MADE = new ConcurrentHashMap<>();

  /** The types of the two keys. */
  record Types(KeyType admin, KeyType document) {
    static final Types RSA = new Types(KeyType.RSA, KeyType.RSA);

    KeyType of(String key) {
      return key.equals(RingRecord.SWA) ? admin : document;
    }
  }

  /**
   * Returns the ring whose two keys have this threshold, of at most four devices.
   *
   * @param version that of its later records, and of record 0 if that can have it
   * @param limited true if the document key has {@link Artifacts#LIMITS}, and so signs no CRLs
   */
  static Founding of(Threshold threshold, Types types, int version, boolean limited) {
    int first = Feature.DIRECT_UPGRADE.in(version) ? version : Feature.POLICY.version();
    return MADE.computeIfAbsent(
        List.of(threshold, types, first, limited), all -> found(threshold, types, first, limited));
  }

  /** Returns the ring for one run. */
  FixtureRing fixture() {
    return new FixtureRing(record, ring, dealt);
  }

  private static Founding found(Threshold threshold, Types types, int version, boolean limited) {
    Map<String, LocalFrostKey> frost = new HashMap<>();
    KEYS.stream()
        .filter(name -> !types.of(name).hasDealer())
        .forEach(
            name -> frost.put(name, LocalFrostKey.of(threshold, name.equals(Client.KEY) ? 0 : 1)));
    List<String> devices = DEVICES.subList(0, threshold.n());
    Instant now = SimulatedClock.rightAt(Duration.ZERO);
    PairedPrimes primes = new PairedPrimes(FixtureRing.get());
    RSAPrivateCrtKeySpec admin = primes.ringKey();
    BiFunction<String, byte[], String> signer =
        switch (types.admin()) {
          case RSA -> (type, payload) -> PairedPrimes.signed(admin, type, payload);
          case ED25519 -> Objects.requireNonNull(frost.get(RingRecord.SWA))::signed;
        };
    Map<KeyId, Dealing> dealt = new HashMap<>();
    List<RingRecord.KeyEntry> keys = new ArrayList<>();
    for (String name : KEYS) {
      PublicRecord sharing;
      if (frost.containsKey(name)) {
        sharing = frost.get(name).record();
      } else {
        ImportedKey secret = ImportedKey.of(name.equals(RingRecord.SWA) ? admin : primes.ringKey());
        Dealing dealing =
            new Dealer(Engines.best(), new SeededRandom(keys.size()))
                .deal(secret, threshold, Set.of(Family.ADD));
        sharing = dealing.record(Family.ADD);
        dealt.put(sharing.keyId(), dealing);
      }
      keys.add(
          new RingRecord.KeyEntry(
              signer.apply(KeyRecord.TYPE, Json.write(metadata(name, sharing, devices, limited))),
              List.of(PublicRecordEntry.of(sharing))));
    }
    AccessPolicy policy = AccessPolicy.NONE.with(new AccessPolicy.Requester(Client.NAME, "", KEYS));
    if (limited) {
      policy = policy.with(Artifacts.LIMITS);
    }
    List<RingRecord.AgentEntry> agents = new ArrayList<>();
    long end = now.plus(SimulatedCard.VALIDITY).getEpochSecond();
    for (String name : FOUNDERS) {
      SimulatedCard card = new SimulatedCard(name, FOUNDERS.indexOf(name));
      Enrolment enrolment = card.enrolment(name.equals(HELD), now);
      policy = card.enrolledIn(policy, enrolment);
      devices.forEach(device ->
          agents.add(
              new RingRecord.AgentEntry(name, device, "", enrolment.userKey(), end, false, KEYS)));
    }
    RingRecord first =
        new RingRecord(
            RingRecord.VERSION,
            "life",
            0,
            RingRecord.NO_PREVIOUS,
            now.getEpochSecond(),
            parties(devices),
            agents,
            keys,
            List.of());
    String record =
        signer.apply(RingRecord.TYPE, new Configuration(first, policy).firstPayload(version));
    FixtureRing known =
        new FixtureRing(record, FixtureRing.pinned(record), dealt).with(frost.values());
    return new Founding(
        record,
        known.ring(),
        dealt,
        devices.stream()
            .collect(Collectors.toMap(name -> name, name -> ShareFolder.dealt(known, name))));
  }

  private static List<RingRecord.PartyEntry> parties(List<String> devices) {
    List<RingRecord.PartyEntry> parties = new ArrayList<>();
    devices.forEach(name -> parties.add(DerivedKeys.of(name, 0).entry(Role.DEVICE)));
    parties.add(DerivedKeys.of(DESK, 0).entry(Role.AGENTS));
    parties.add(DerivedKeys.of(Site.COORDINATOR, 0).entry(Role.COORDINATOR));
    parties.add(DerivedKeys.of(ByzantineCoordinator.NAME, 0).entry(Role.COORDINATOR));
    parties.add(DerivedKeys.of(Client.NAME, 0).entry(Role.REQUESTER));
    return parties;
  }

  private static KeyRecord metadata(
      String name, PublicRecord sharing, List<String> devices, boolean limited) {
    String signs = limited ? Purposes.DOCUMENT : "document,crl";
    Purposes purposes = Purposes.ofField(name.equals(RingRecord.SWA) ? Purposes.ADMIN : signs);
    List<KeyRecord.Device> holders = new ArrayList<>();
    for (String device : devices) {
      IdentityPublicKey identity = DerivedKeys.of(device, 0).identity().publicKey();
      holders.add(
          new KeyRecord.Device(
              holders.size() + 1, device, identity.serial(), Octets.of(identity.spki()).hex()));
    }
    KeyType type = KeyType.of(sharing.family());
    return new KeyRecord(
        type.recordVersion(purposes),
        name,
        1,
        purposes.field(),
        sharing.threshold().t(),
        Map.of(sharing.family().label(), sharing.keyId().toString()),
        Map.of("parallel", List.of(type.inPlaceOf(Errand.ALGORITHM).label())),
        holders,
        devices.stream().collect(Collectors.toMap(device -> device, device -> QUORUM)),
        false,
        type.hasDealer());
  }
}
