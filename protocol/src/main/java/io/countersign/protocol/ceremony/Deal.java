package io.countersign.protocol.ceremony;

import io.countersign.protocol.ceremony.internal.ContributionContext;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.FrostContribution;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.math.BigInteger;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The public data of the dealt keys and their encrypted shares, checked against the plan. It is
 * complete once every lead device and contributor has sent its message. Immutable.
 */
public final class Deal {
  private static final String CONTRIBUTED = "contributed/";

  private final Plan plan;
  private final Members members;

  /** SHA-256 of the payload of each lead's and contributor's message, hex. */
  private final Map<String, String> hashes;

  private final Map<String, CeremonyMessage.DealtKey> dealt;
  private final Map<String, Map<Family, PublicRecord>> records;

  /** The contributions to keys without a dealer, by key and device. */
  private final Map<List<String>, FrostContribution> contributions;

  private Deal(Plan plan, Members members, Optional<Deal> before) {
    this.contributions = new HashMap<>(before.map(deal -> deal.contributions).orElse(Map.of()));
    this.plan = plan;
    this.members = members;
    this.hashes = new HashMap<>(before.map(deal -> deal.hashes).orElse(Map.of()));
    this.dealt = new HashMap<>(before.map(deal -> deal.dealt).orElse(Map.of()));
    this.records = new HashMap<>(before.map(deal -> deal.records).orElse(Map.of()));
  }

  /**
   * Verifies the public data of one lead device's keys and adds them.
   *
   * @param before the keys of other lead devices
   * @param said this lead device's message, with its signature verified
   * @throws CeremonyException {@code ceremony:dealt}, naming the lead device
   */
  static Deal check(Plan plan, Members members, Optional<Deal> before, Said said) {
    Deal deal = new Deal(plan, members, before);
    try {
      if (said.message() instanceof CeremonyMessage.Contributed contributed) {
        deal.add(contributed);
        deal.hashes.put(CONTRIBUTED + said.from(), said.hash());
      } else {
        deal.read(plan.dealtBy(said.from()), (CeremonyMessage.Dealt) said.message());
        deal.hashes.put(said.from(), said.hash());
      }
      return deal;
    } catch (EvidenceException | CheckFailed | IllegalArgumentException e) {
      throw new CeremonyException(
          new Fault("ceremony:dealt", said.from(), String.valueOf(e.getMessage())),
          List.of(said.text()));
    }
  }

  /** Verifies a device's contributions. The last one to a key gives its public data. */
  private void add(CeremonyMessage.Contributed message) {
    List<PlanKey> wanted = plan.contributedBy(message.from());
    require(
        message.keys().size() == wanted.size(), "it contributed to other keys than the plan lists");
    for (int i = 0; i < wanted.size(); i++) {
      PlanKey key = wanted.get(i);
      CeremonyMessage.Contribution given = message.keys().get(i);
      require(
          given.subShares().size() == key.devices().size(),
          "key " + key.name() + " needs one sub-share for each device");
      contributions.put(
          List.of(key.name(), message.from()),
          FrostContribution.verified(
              key.tOfN(),
              key.indexOf(message.from()).orElseThrow(),
              ContributionContext.of(message.ceremony(), message.roster(), key.name()),
              given.commitments()));
      List<FrostContribution> all = contributions(key);
      if (all.size() == key.devices().size()) {
        PublicRecord record = sum(key, all);
        records.put(key.name(), Map.of(Family.FROST, record));
        dealt.put(
            key.name(),
            new CeremonyMessage.DealtKey(
                key.name(), List.of(PublicRecordEntry.of(record)), List.of()));
      }
    }
  }

  /** Valid contributions can cancel out, and nothing shows whose did. */
  private static PublicRecord sum(PlanKey key, List<FrostContribution> all) {
    try {
      return FrostContribution.record(key.tOfN(), all);
    } catch (CheckFailed e) {
      throw new CeremonyException(
          "ceremony:dealt",
          "",
          "a device cheated in generating key " + key.name() + ": " + e.detail());
    }
  }

  /** Returns the contributions to a key so far, in the order of its devices. */
  public List<FrostContribution> contributions(PlanKey key) {
    return key.devices().stream()
        .flatMap(device -> Stream.ofNullable(contributions.get(List.of(key.name(), device))))
        .toList();
  }

  private void read(List<PlanKey> wanted, CeremonyMessage.Dealt dealt) {
    List<String> names = dealt.keys().stream().map(CeremonyMessage.DealtKey::name).toList();
    require(
        names.equals(wanted.stream().map(PlanKey::name).toList()),
        "it dealt other keys than the plan lists");
    Set<BigInteger> moduli = new HashSet<>();
    records.values().forEach(known -> moduli.add(known.values().iterator().next().modulus()));
    for (int i = 0; i < names.size(); i++) {
      PlanKey key = wanted.get(i);
      CeremonyMessage.DealtKey given = dealt.keys().get(i);
      require(
          given.shares().size() == key.devices().size(),
          "key %s has %d shares for %d devices"
              .formatted(key.name(), given.shares().size(), key.devices().size()));
      Map<Family, PublicRecord> families = families(key, given.families());
      // If one key were dealt twice, the lower threshold would be the effective one.
      require(
          moduli.add(families.values().iterator().next().modulus()),
          "key " + key.name() + " has the modulus of another");
      records.put(key.name(), families);
      this.dealt.put(key.name(), given);
      if (given.minisignId() != null) {
        // The metadata checks the id, and a failure here names the lead.
        var _ = keyRecord(key);
      }
    }
  }

  private static Map<Family, PublicRecord> families(PlanKey key, List<PublicRecordEntry> entries) {
    require(
        key.isDealtIn(entries.stream().map(PublicRecordEntry::family).toList()),
        "key " + key.name() + " is not dealt in the families that it needs");
    Map<Family, PublicRecord> families = new EnumMap<>(Family.class);
    for (PublicRecordEntry entry : entries) {
      PublicRecord record = entry.toRecord();
      record.checkSizes();
      record.check(Engines.best().publicPower());
      require(
          PublicRecordEntry.of(record).equals(entry),
          "a key's public data is not in canonical form");
      require(
          record.threshold().equals(key.tOfN()) && record.modulusBits() == key.bits(),
          "key %s is %s with %d bits, the plan wants %s with %d"
              .formatted(
                  key.name(), record.threshold(), record.modulusBits(), key.tOfN(), key.bits()));
      families.put(record.family(), record);
    }
    require(
        families.values().stream().map(PublicRecord::modulus).distinct().count() == 1,
        "key " + key.name() + " has families over different moduli");
    return families;
  }

  /**
   * Returns a hex SHA-256 hash over the payloads of all lead devices' messages, which identifies
   * the dealt keys.
   */
  public String hash() {
    Enc all = new Enc().text("countersign/ceremony-deal");
    plan.leads().forEach(lead -> all.text(hashes.getOrDefault(lead, "")));
    plan.contributors().forEach(device -> all.text(hashes.getOrDefault(CONTRIBUTED + device, "")));
    return all.sha256().hex();
  }

  /** Returns a key's public data by family. */
  public Map<Family, PublicRecord> records(String key) {
    Map<Family, PublicRecord> found = records.get(key);
    if (found == null) {
      throw new IllegalArgumentException("no key " + key);
    }
    return found;
  }

  /** Returns the public data of the admin key. */
  public PublicRecord swa() {
    // PlanCheck allows the admin key only one mode, so it has one family.
    return records(RingRecord.SWA).values().iterator().next();
  }

  /**
   * Returns a device's encrypted share packet.
   *
   * @param index the device's index in that key, from 1
   */
  public SealedOctets share(String key, int index) {
    return given(key).shares().get(index - 1);
  }

  /** Builds a key's metadata from the plan, the participants and the key's public data. */
  KeyRecord keyRecord(PlanKey key) {
    Map<String, String> keyIds = new HashMap<>();
    records(key.name()).forEach((f, record) -> keyIds.put(f.label(), record.keyId().toString()));
    List<KeyRecord.Device> devices =
        key.devices().stream()
            .map(name ->
                new KeyRecord.Device(
                    key.devices().indexOf(name) + 1,
                    name,
                    members.of(name).identity().serial(),
                    members.of(name).hello().identity()))
            .toList();
    return new KeyRecord(
        key.type().recordVersion(key.purposes()),
        key.name(),
        1,
        key.purpose(),
        key.threshold(),
        keyIds,
        key.algorithms(),
        devices,
        key.quorums(),
        key.digestOnly(),
        key.existed(),
        given(key.name()).minisignId());
  }

  /**
   * Returns the metadata of the added keys that a device has shares of, in the plan's order; empty
   * for a new ring.
   */
  public List<KeyRecord> furtherOf(String device) {
    return plan.addsKeys()
        ? plan.keys().stream()
            .filter(key -> key.indexOf(device).isPresent())
            .map(this::keyRecord)
            .toList()
        : List.of();
  }

  /**
   * Returns the result of adding keys to an existing ring, before the devices have installed them.
   */
  Outcome outcome() {
    return outcome(Optional.empty());
  }

  /**
   * Returns the result of adding keys to an existing ring.
   *
   * @param receipts each device's receipts for the keys in {@link #furtherOf}
   */
  Outcome outcome(Function<String, List<String>> receipts) {
    return outcome(Optional.of(receipts));
  }

  private Outcome outcome(Optional<Function<String, List<String>>> receipts) {
    return new Outcome(
        "",
        Octets.ofHex(hash()),
        Map.of(),
        plan.keys().stream()
            .map(key ->
                new Outcome.FurtherKey(
                    keyRecord(key),
                    entries(key.name()),
                    receipts.map(all -> holders(key, all)).orElse(List.of()),
                    plan.agents().stream()
                        .filter(agent -> agent.keys().contains(key.name()))
                        .map(Plan.Agent::name)
                        .distinct()
                        .toList()))
            .toList());
  }

  private List<String> holders(PlanKey key, Function<String, List<String>> receipts) {
    return key.devices().stream()
        .map(device -> receipts.apply(device).get(place(key, device)))
        .toList();
  }

  /** Returns the position of a key among a device's added keys, from 0. */
  private int place(PlanKey key, String device) {
    return furtherOf(device).stream().map(KeyRecord::name).toList().indexOf(key.name());
  }

  List<PublicRecordEntry> entries(String key) {
    return given(key).families();
  }

  private CeremonyMessage.DealtKey given(String key) {
    CeremonyMessage.DealtKey given = dealt.get(key);
    if (given == null) {
      throw new IllegalArgumentException("no key " + key);
    }
    return given;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new EvidenceException("ceremony:dealt", otherwise);
    }
  }
}
