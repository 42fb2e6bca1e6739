package io.countersign.deploy.testkit;

import io.countersign.agent.Card;
import io.countersign.deploy.simulate.internal.fixture.DerivedKeys;
import io.countersign.deploy.simulate.internal.fixture.FixtureEngine;
import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.fixture.LocalFrostKey;
import io.countersign.deploy.simulate.internal.fixture.PairedPrimes;
import io.countersign.deploy.simulate.internal.fixture.SeededRandom;
import io.countersign.device.ShareVault;
import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the first record, shares and cards of a test ring of a chosen size, from the simulator's
 * published primes.
 */
final class RingKeys {
  static final String COORDINATOR = "coordinator";
  static final String REQUESTER = "requester";
  static final String KEY = "main";

  private static final int MAX_DEVICES = 7;
  private static final int CARDS = 3;
  private static final int QUORUM = 2;
  private static final Map<List<Object>, RingKeys> MADE = new ConcurrentHashMap<>();

  private final Map<String, KeyPair> cards = new HashMap<>();
  private final Map<String, LocalFrostKey> frost = new HashMap<>();
  private final KeyType type;
  private final String purposes;
  private final FixtureRing fixture;

  static RingKeys of(int threshold, int devices, KeyType type) {
    if (threshold < 2 || threshold > devices || devices > MAX_DEVICES) {
      throw new IllegalArgumentException(
          "need 2 <= threshold <= devices <= %d, got %d of %d"
              .formatted(MAX_DEVICES, threshold, devices));
    }
    return MADE.computeIfAbsent(
        List.of(threshold, devices, type),
        all -> new RingKeys(new Threshold(threshold, devices), type, Purposes.DOCUMENT));
  }

  /**
   * @param purposes those of the key {@value #KEY}, as its record has them
   */
  RingKeys(Threshold threshold, KeyType type, String purposes) {
    this.purposes = purposes;
    this.type = type;
    List<String> keyNames = List.of(RingRecord.SWA, KEY);
    PairedPrimes primes = new PairedPrimes(FixtureRing.get());
    Instant now = Instant.now();
    long end = now.plus(Duration.ofDays(365)).getEpochSecond();
    List<RingRecord.PartyEntry> parties = new ArrayList<>();
    List<RingRecord.AgentEntry> agents = new ArrayList<>();
    List<KeyRecord.Device> holders = new ArrayList<>();
    for (int i = 1; i <= threshold.n(); i++) {
      DerivedKeys device = DerivedKeys.of("device-" + i, 0);
      DerivedKeys node = DerivedKeys.of("agents-" + i, 0);
      parties.add(device.entry(Role.DEVICE));
      parties.add(node.entry(Role.AGENTS));
      IdentityPublicKey identity = device.identity().publicKey();
      holders.add(
          new KeyRecord.Device(
              i, device.name(), identity.serial(), Octets.of(identity.spki()).hex()));
      for (int seat = 1; seat <= CARDS; seat++) {
        String name = "approver-" + i + "-" + seat;
        KeyPair card = pair(primes.cardKey());
        cards.put(name, card);
        String userKey = Octets.of(card.getPublic().getEncoded()).hex();
        agents.add(
            new RingRecord.AgentEntry(
                name, device.name(), node.name(), userKey, end, false, keyNames));
      }
    }
    parties.add(DerivedKeys.of(COORDINATOR, 0).entry(Role.COORDINATOR));
    parties.add(DerivedKeys.of(REQUESTER, 0).entry(Role.REQUESTER));

    Map<KeyId, Dealing> dealt = new HashMap<>();
    var keys =
        keyNames.stream()
            .map(name ->
                switch (type) {
                  case RSA -> deal(name, threshold, holders, dealt);
                  case ED25519 -> generate(name, threshold, holders);
                })
            .toList();
    var first =
        new RingRecord(
            RingRecord.VERSION,
            "testkit",
            0,
            RingRecord.NO_PREVIOUS,
            now.getEpochSecond(),
            parties,
            agents,
            keys,
            List.of());
    AccessPolicy policy = TrialRules.policy(approvers(), List.of(REQUESTER), keyNames);
    byte[] payload = new Configuration(first, policy).firstPayload(Versions.RECORDS);
    String record = signed(RingRecord.TYPE, payload);
    fixture = new FixtureRing(record, FixtureRing.pinned(record), dealt).with(frost.values());
  }

  /** Shares the simulator's key of this name among other devices, and adds it to {@code dealt}. */
  private RingRecord.KeyEntry deal(
      String name, Threshold threshold, List<KeyRecord.Device> holders, Map<KeyId, Dealing> dealt) {
    Set<Family> families =
        name.equals(KEY) ? EnumSet.of(Family.MULT, Family.ADD) : EnumSet.of(Family.ADD);
    Dealing dealing =
        new Dealer(FixtureEngine.INSTANCE, new SeededRandom(0))
            .deal(ImportedKey.of(FixtureEngine.INSTANCE.privateKey(name)), threshold, families);
    List<PublicRecord> sharings = families.stream().map(dealing::record).toList();
    sharings.forEach(sharing -> dealt.put(sharing.keyId(), dealing));
    return entry(name, sharings, holders);
  }

  private RingRecord.KeyEntry generate(
      String name, Threshold threshold, List<KeyRecord.Device> holders) {
    LocalFrostKey key = LocalFrostKey.of(threshold, frost.size());
    frost.put(name, key);
    return entry(name, List.of(key.record()), holders);
  }

  private RingRecord.KeyEntry entry(
      String name, List<PublicRecord> sharings, List<KeyRecord.Device> holders) {
    KeyRecord model = FixtureRing.get().ring().key(name).orElseThrow().record();
    String purpose = name.equals(KEY) ? purposes : model.purpose();
    var record =
        new KeyRecord(
            type.recordVersion(Purposes.ofField(purpose)),
            name,
            1,
            purpose,
            sharings.get(0).threshold().t(),
            sharings.stream()
                .collect(
                    Collectors.toMap(one -> one.family().label(), one -> one.keyId().toString())),
            switch (type) {
              case RSA -> model.algorithms();
              case ED25519 -> Map.of("parallel", type.algorithmLabels());
            },
            holders,
            holders.stream().collect(Collectors.toMap(KeyRecord.Device::name, device -> QUORUM)),
            model.digestOnly(),
            type.hasDealer() && model.imported());
    return new RingRecord.KeyEntry(
        signed(KeyRecord.TYPE, Json.write(record)),
        sharings.stream().map(PublicRecordEntry::of).toList());
  }

  private String signed(String kind, byte[] payload) {
    return switch (type) {
      case RSA ->
          PairedPrimes.signed(FixtureEngine.INSTANCE.privateKey(RingRecord.SWA), kind, payload);
      case ED25519 -> Objects.requireNonNull(frost.get(RingRecord.SWA)).signed(kind, payload);
    };
  }

  /** Returns an open vault with a device's shares. */
  ShareVault vault(String device) {
    return switch (type) {
      case RSA -> FixtureEngine.INSTANCE.vault(fixture, device);
      case ED25519 ->
          ShareVault.dealt(
              fixture.ring(), device, sharing -> fixture.share(device, sharing), Engines.best());
    };
  }

  private static KeyPair pair(RSAPrivateCrtKeySpec key) {
    try {
      return new KeyPair(
          RecordKeys.rsa(key.getModulus(), key.getPublicExponent()),
          KeyFactory.getInstance("RSA").generatePrivate(key));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has RSA", e);
    }
  }

  FixtureRing fixture() {
    return fixture;
  }

  List<String> nodes() {
    return Stream.of(Role.DEVICE, Role.AGENTS, Role.COORDINATOR)
        .flatMap(role -> fixture.names(role).stream())
        .toList();
  }

  List<String> approvers() {
    return cards.keySet().stream().sorted().toList();
  }

  Card card(String approver) {
    return Card.of(approver, Objects.requireNonNull(cards.get(approver)));
  }

  PublicKey publicKey() {
    return fixture.ring().key(KEY).orElseThrow().verificationKey();
  }

  KeyType type() {
    return type;
  }
}
