package io.countersign.protocol.evidence;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Ring.Agent;
import io.countersign.protocol.evidence.Ring.KeySet;
import io.countersign.protocol.evidence.Ring.Party;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.evidence.internal.key.AdminKey;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.CardRequests;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Parses and validates the keys of a configuration record. It checks each key's metadata against
 * its signature, the public records of its sharings, and the parties and agents that it names.
 */
final class KeySets {
  /**
   * Maximum number of active keys per device. It bounds the time that a device needs to open its
   * shares.
   */
  static final int MOST = 64;

  /** Metadata up to this length is cached, because the rules read it for every record. */
  private static final int USUAL_METADATA = 8 * 1024;

  private static final Memo<String, KeyRecord> METADATA = new Memo<>(256, KeySets::parseMetadata);

  private final Map<String, Party> parties;
  private final Collection<Agent> agents;
  private final Map<String, KeySet> keys = new LinkedHashMap<>();

  private final Map<BigInteger, KeySet> byModulus = new HashMap<>();

  private KeySets(Map<String, Party> parties, Collection<Agent> agents) {
    this.parties = parties;
    this.agents = agents;
  }

  /**
   * Validates the keys of record 0. The admin key signs all their metadata, including its own.
   *
   * @throws EvidenceException {@code ring-record}, {@code key-record}, {@code key-record:signature}
   * @throws io.countersign.protocol.thresholdrsa.CheckFailed if a public record is invalid
   */
  static Map<String, KeySet> first(
      List<RingRecord.KeyEntry> entries, Map<String, Party> parties, Collection<Agent> agents) {
    KeySets sets = new KeySets(parties, agents);
    List<Jws> records = new ArrayList<>();
    for (RingRecord.KeyEntry entry : entries) {
      check(!entry.deleted(), "a new ring has no deleted key");
      check(entry.holders().isEmpty(), "the keys of a new ring must have no device receipts");
      records.add(sets.add(entry));
    }
    AdminKey admin = AdminKey.of(sets.swa());
    records.forEach(jws -> admin.verify(jws, "key-record:signature"));
    return sets.checked(agent -> true);
  }

  /**
   * Validates the keys of a later record, skipping unchanged ones. An added key needs the signature
   * of the party or card that requested it and a receipt from each of its devices. A {@link
   * KeyRevision} needs the key's own signature, and a later epoch a pending order and its
   * acknowledgements.
   *
   * @param before the preceding record; {@link RingSuccession} defines what may change
   * @param changed the names of agents with a new or changed registration
   * @throws EvidenceException as {@link #first}, and {@code key-record:held}
   * @throws io.countersign.protocol.thresholdrsa.CheckFailed as {@link #first}
   */
  static Map<String, KeySet> next(
      RingView before,
      RingRecord next,
      Map<String, Party> parties,
      Collection<Agent> agents,
      Set<String> changed) {
    KeySets sets = new KeySets(parties, agents);
    List<RingRecord.KeyEntry> entries = next.keys();
    if (entries.equals(before.record.keys())) {
      sets.keys.putAll(before.keys);
      agents.stream().filter(agent -> changed.contains(agent.name())).forEach(sets::checkRights);
      return before.keys;
    }
    List<KeySet> known = List.copyOf(before.keys.values());
    boolean allStay = entries.size() >= known.size();
    for (int i = 0; i < entries.size(); i++) {
      RingRecord.KeyEntry entry = entries.get(i);
      boolean stays = i < known.size() && entry.isSame(before.record.keys().get(i));
      allStay &= stays || i >= known.size();
      if (stays) {
        sets.put(known.get(i).as(entry.deleted()));
      } else if (i < known.size() && KeyEpochs.isLater(before.record.keys().get(i), entry)) {
        sets.addReshared(new Ring(before), known.get(i).name(), next, entry);
      } else if (i < known.size() && !known.get(i).name().equals(RingRecord.SWA)) {
        sets.put(KeyRevision.apply(known.get(i), entry.record()));
      } else {
        Jws jws = parse(entry);
        sets.requireSignedByRequester(jws, new Ring(before));
        // Check the receipts first, because validating the public records is slow.
        sets.requireHeld(before.record.ring(), read(jws), entry);
        sets.add(entry);
        sets.requireNew(before);
      }
    }
    return sets.checked(allStay ? changed::contains : agent -> true);
  }

  /** Rejects an imported key that the readers of this record version would refuse. */
  static void checkImports(Collection<KeySet> keys, int version) {
    for (KeySet key : keys) {
      check(
          !key.record().imported() || KeyType.of(key).isImportableIn(version),
          KeyType.IMPORT_NEEDS_UPGRADE);
    }
  }

  private void addReshared(Ring before, String name, RingRecord next, RingRecord.KeyEntry entry) {
    ReshareOrder order =
        AutomaticRecord.requireOrder(
            before, name, Instant.ofEpochSecond(AutomaticRecord.issued(next)));
    Jws jws = parse(entry);
    requireSignedByParty(jws);
    PublicRecord shared = entry.families().get(0).toRecord();
    KeyRecord key = order.keyRecord(shared);
    check(
        !entry.deleted()
            && jws.payload().equals(Octets.of(Json.write(key)))
            && entry.families().equals(List.of(PublicRecordEntry.of(shared))),
        "the new entry of key " + name + " is not the one that was ordered");
    // Check the acknowledgements first, because validating the public record is slow.
    requireAcknowledged(before, order, key, entry);
    put(new KeySet(key, jws.payloadSha256(), families(key, entry.families()), false));
  }

  private static void requireAcknowledged(
      Ring before, ReshareOrder order, KeyRecord key, RingRecord.KeyEntry entry) {
    check(
        entry.holders().size() == key.devices().size(),
        "key " + key.name() + " needs one acknowledgement for each device, or an empty one");
    List<String> holding = new ArrayList<>();
    Set<Octets> lists = new HashSet<>();
    for (KeyRecord.Device device : key.devices()) {
      Octets signature = Octets.of(octets(entry, device.index() - 1));
      if (signature.length() > 0) {
        held(
            order.isAcknowledged(before, key, device.name(), signature),
            device.name() + " has not acknowledged these shares of key " + key.name());
        holding.add(device.name());
        lists.add(ContinuityKeys.listIn(before, order, signature));
      }
    }
    held(lists.size() <= 1, "the devices of key " + key.name() + " differ on its continuity keys");
    held(
        holding.size() >= order.needed(),
        "%d devices acknowledged the new shares of key %s, and %d must"
            .formatted(holding.size(), key.name(), order.needed()));
    held(
        order.reason() != ReshareOrder.Reason.CATCH_UP
            || KeyEpochs.absent(before, key.name()).stream().anyMatch(holding::contains),
        "no device that missed the last epoch of key " + key.name() + " acknowledged this one");
  }

  private static void held(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("key-record:held", detail);
    }
  }

  /**
   * @param unchecked selects the agents whose rights were not checked against these keys before
   */
  private Map<String, KeySet> checked(Predicate<String> unchecked) {
    check(swa().record().purpose().equals("admin"), "the swa key's purpose must be admin");
    agents.stream().filter(agent -> unchecked.test(agent.name())).forEach(this::checkRights);
    Map<String, Integer> shares = new LinkedHashMap<>();
    for (KeySet key : keys.values()) {
      if (!key.deleted()) {
        key.record().devices().forEach(device -> shares.merge(device.name(), 1, Integer::sum));
      }
    }
    shares.forEach((device, held) ->
        check(
            held <= MOST,
            () -> "%s would have shares of %d keys, at most %d".formatted(device, held, MOST)));
    return keys;
  }

  private KeySet swa() {
    KeySet swa = keys.get(RingRecord.SWA);
    if (swa == null) {
      throw new EvidenceException("ring-record", "no key set named " + RingRecord.SWA);
    }
    return swa;
  }

  private void requireSignedByRequester(Jws jws, Ring before) {
    agents.stream()
        .filter(one -> one.serial().equals(jws.keyId()))
        .findFirst()
        .flatMap(one -> CardRequests.proposer(before, one.name()))
        .ifPresentOrElse(
            card -> jws.verify("RS256", card.serial(), card::verify, "key-record:signature"),
            () -> requireSignedByParty(jws));
  }

  private void requireSignedByParty(Jws jws) {
    Party party =
        parties.values().stream()
            .filter(one -> one.serial().equals(jws.keyId()))
            .findFirst()
            .orElseThrow(() ->
                new EvidenceException(
                    "key-record:signature",
                    "the added key's metadata is not signed by a party of the ring"));
    jws.verify("ES256", party.serial(), party::verify, "key-record:signature");
  }

  /**
   * Rejects a modulus that the ring had before. A replaced key's shares are gone, despite its old
   * receipts.
   */
  private void requireNew(RingView before) {
    KeySet key = keys.values().stream().reduce((first, last) -> last).orElseThrow();
    check(
        Stream.concat(before.replaced.stream(), before.keys.values().stream())
            .noneMatch(other -> other.modulus().equals(key.modulus())),
        "the ring had a key with the modulus of " + key.name() + " before");
  }

  /** Requires a valid share receipt from every device of an added key. */
  private void requireHeld(String ring, KeyRecord key, RingRecord.KeyEntry entry) {
    List<KeyRecord.Device> devices = key.devices();
    check(
        entry.holders().size() == devices.size(),
        "key %s has share receipts from %d devices, but names %d"
            .formatted(key.name(), entry.holders().size(), devices.size()));
    for (int i = 0; i < devices.size(); i++) {
      String name = devices.get(i).name();
      Party party = parties.get(name);
      held(
          party != null && party.verify(key.receipt(ring, name).toByteArray(), octets(entry, i)),
          name + " has not said that it holds shares of key " + key.name());
    }
  }

  private static byte[] octets(RingRecord.KeyEntry entry, int holder) {
    try {
      return Octets.ofHex(entry.holders().get(holder)).toByteArray();
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("ring-record", "a device's share receipt is not hexadecimal");
    }
  }

  private static Jws parse(RingRecord.KeyEntry entry) {
    return Jws.parse(entry.record(), KeyRecord.TYPE, KeyRecord.MAX_CHARS);
  }

  static KeyRecord metadata(String text) {
    return text.length() <= USUAL_METADATA ? METADATA.of(text) : parseMetadata(text);
  }

  private static KeyRecord parseMetadata(String text) {
    return read(Jws.parse(text, KeyRecord.TYPE, KeyRecord.MAX_CHARS));
  }

  static KeyRecord read(Jws jws) {
    return Json.read("key-record", jws.payload().toByteArray(), KeyRecord.class);
  }

  private Jws add(RingRecord.KeyEntry entry) {
    Jws jws = parse(entry);
    KeyRecord key = read(jws);
    Map<Family, PublicRecord> families = families(key, entry.families());
    key.devices().forEach(device -> checkDevice(key, device));
    put(new KeySet(key, jws.payloadSha256(), families, entry.deleted()));
    return jws;
  }

  private void put(KeySet set) {
    KeySet other = byModulus.put(set.modulus(), set);
    if (other != null) {
      // With two sharings of one RSA key, the lower threshold would govern both.
      throw new EvidenceException(
          "ring-record", "keys " + other.name() + " and " + set.name() + " have the same modulus");
    }
    check(keys.put(set.name(), set) == null, "key " + set.name() + " is listed twice");
  }

  private static Map<Family, PublicRecord> families(
      KeyRecord key, List<PublicRecordEntry> entries) {
    Map<Family, PublicRecord> families = new EnumMap<>(Family.class);
    for (PublicRecordEntry entry : entries) {
      PublicRecord made = entry.toRecord();
      made.checkSizes();
      made.check(Engines.best().publicPower());
      String keyId = made.keyId().toString();
      String label = made.family().label();
      String named = key.families().get(label);
      check(
          keyId.equals(named),
          "key %s names keyId %s for %s, the public record has %s"
              .formatted(key.name(), named, label, keyId));
      check(
          made.threshold().t() == key.threshold() && made.threshold().n() == key.devices().size(),
          "key " + key.name() + ": t or n of family " + label + " differ from its record");
      check(families.put(made.family(), made) == null, "family " + label + " is listed twice");
    }
    check(
        families.size() == key.families().size(),
        "key " + key.name() + " lacks the public record of a family");
    List<BigInteger> moduli =
        families.values().stream().map(PublicRecord::modulus).distinct().toList();
    check(moduli.size() == 1, "key " + key.name() + " has families over different moduli");
    return families;
  }

  private void checkDevice(KeyRecord key, KeyRecord.Device device) {
    Party party = parties.get(device.name());
    if (party == null || party.role() != Role.DEVICE) {
      throw new EvidenceException(
          "ring-record",
          "key " + key.name() + " names device " + device.name() + ", which the ring lacks");
    }
    check(
        party.serial().equals(device.serial())
            && Octets.of(party.identity().spki()).hex().equals(device.identity()),
        "key " + key.name() + " names another identity key for " + device.name());
    long entitled =
        agents.stream()
            .filter(a -> a.device().equals(device.name()) && a.keys().contains(key.name()))
            .count();
    int need = key.quorums().getOrDefault(device.name(), Integer.MAX_VALUE);
    check(
        need <= entitled,
        "key %s: %s needs %d agents and has %d"
            .formatted(key.name(), device.name(), need, entitled));
  }

  /** Requires that an agent may approve only for keys of which their device has a share. */
  private void checkRights(Agent agent) {
    for (String name : agent.keys()) {
      KeySet key = keys.get(name);
      check(
          key != null && key.indexOf(agent.device()).isPresent(),
          () ->
              "agent %s may approve for '%s', of which %s has no share"
                  .formatted(agent.name(), Name.printable(name), agent.device()));
    }
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("ring-record", detail);
    }
  }

  private static void check(boolean holds, Supplier<String> detail) {
    if (!holds) {
      check(false, detail.get());
    }
  }
}
