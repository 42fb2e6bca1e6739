package io.countersign.device.ceremony;

import static java.util.stream.Collectors.toCollection;

import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Kind;
import io.countersign.protocol.ceremony.Members;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.SealedOctets;
import io.countersign.protocol.ceremony.SeedCommitment;
import io.countersign.protocol.ceremony.ShareDescription;
import io.countersign.protocol.ceremony.SharePacket;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.MixedRandom;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.PerfectHashFamily;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The lead device's work in a ceremony. It mixes all devices' seeds with fresh randomness, deals
 * the keys that the plan assigns to it, and encrypts each share for its device, including its own.
 * The output is safe to publish.
 *
 * <p>Secrets: the whole private keys, as BigIntegers. They cannot be wiped, so the process must end
 * afterwards.
 */
final class LeadDealer {
  /** The context label under which seeds are encrypted. */
  static final String SEED = "seed";

  private final SeatMessages messages;
  private final Plan plan;
  private final Members members;
  private final Path secrets;
  private final SecretArithmetic engine;
  private final SecureRandom own;
  private final SeatWorker.PrimeSource primes;

  LeadDealer(
      SeatMessages messages,
      Path secrets,
      SecretArithmetic engine,
      SecureRandom own,
      SeatWorker.PrimeSource primes) {
    this.messages = messages;
    this.plan = messages.board().plan();
    this.members = messages.board().members().orElseThrow();
    this.secrets = secrets;
    this.engine = engine;
    this.own = own;
    this.primes = primes;
  }

  /** Returns the leads to which a device reveals a seed: all but itself, in the plan's order. */
  static List<String> othersThan(String device, Plan plan) {
    return plan.leads().stream().filter(lead -> !lead.equals(device)).toList();
  }

  /** Returns the context label under which shares of the key are encrypted. */
  static String share(PlanKey key) {
    return "share/" + key.name();
  }

  /**
   * Deals the keys and returns the message with the encrypted shares.
   *
   * @throws CeremonyException {@code ceremony:seed}, naming a device whose seed does not match its
   *     commitment; {@code ceremony:import} if an imported key does not fit the plan
   */
  CeremonyMessage deal() throws IOException, InterruptedException {
    try (SeatSecrets read = SeatSecrets.read(secrets);
        AgreementKey key = read.key()) {
      SecureRandom random = mixed(read, key);
      // Check imported keys first, so that a rejection comes before the slow prime search.
      Map<String, ImportedKey> existing = existing();
      List<CeremonyMessage.DealtKey> keys = new ArrayList<>();
      for (PlanKey planned : plan.dealtBy(messages.name())) {
        ImportedKey whole = existing.get(planned.name());
        Dealer dealer = new Dealer(engine, random);
        try (Dealing dealing =
            whole == null
                ? dealer.deal(
                    primes.find(planned.name(), planned.bits(), random),
                    planned.tOfN(),
                    EnumSet.copyOf(planned.families()))
                : dealer.deal(whole, planned.tOfN(), families(planned, whole))) {
          keys.add(
              seal(
                  planned,
                  dealing,
                  key,
                  Optional.ofNullable(whole).flatMap(ImportedKey::minisignId)));
        }
      }
      return messages.dealt(keys);
    }
  }

  private Map<String, ImportedKey> existing() throws IOException {
    Map<String, ImportedKey> existing = new HashMap<>();
    for (PlanKey planned : plan.dealtBy(messages.name())) {
      if (planned.existed()) {
        try {
          ImportedKey whole = primes.read(planned.existing());
          KeyType type = KeyType.ofBits(whole.modulusBits());
          if (type != KeyType.ofBits(planned.bits())) {
            throw refused(
                planned,
                "it is %s: write 'type = %s' in the plan"
                    .formatted(KeyType.describe(whole.modulusBits()), type.label()));
          }
          if (type.needsSodium() && !Sodium.isUsable()) {
            throw new IOException(Sodium.MISSING);
          }
          if (whole.modulusBits() != planned.bits()) {
            throw refused(planned, "it has " + whole.modulusBits() + " bits: say so in the plan");
          }
          if (families(planned, whole).size() < planned.algorithms().size()) {
            throw refused(
                planned,
                "serial signing needs safe primes, which it does not have; so do family poly and"
                    + " more than "
                    + PerfectHashFamily.DEVICES_MAX
                    + " devices");
          }
          existing.put(planned.name(), whole);
        } catch (CheckFailed wrong) {
          throw refused(planned, wrong.detail() + " (" + wrong.check() + ")");
        }
      }
    }
    return existing;
  }

  /** Returns the planned sharing families that the imported key's primes support. */
  private static Set<Family> families(PlanKey planned, ImportedKey whole) {
    Set<Family> possible = whole.families();
    return planned.families().stream()
        .map(f -> f == Family.ADD && possible.contains(Family.PLAIN) ? Family.PLAIN : f)
        .filter(possible::contains)
        .collect(toCollection(() -> EnumSet.noneOf(Family.class)));
  }

  private CeremonyException refused(PlanKey planned, String why) {
    return new CeremonyException(
        "ceremony:import",
        messages.name(),
        "%s cannot become key %s: %s".formatted(planned.existing().file(), planned.name(), why));
  }

  private SecureRandom mixed(SeatSecrets read, AgreementKey key) {
    List<byte[]> seeds = new ArrayList<>();
    try {
      seeds.add(read.seed(messages.name()));
      for (Plan.Seat seat : plan.seats(Role.DEVICE)) {
        if (!seat.name().equals(messages.name())) {
          seeds.add(seed(members.of(seat.name()), key));
        }
      }
      return new MixedRandom(own, seeds);
    } finally {
      seeds.forEach(seed -> Arrays.fill(seed, (byte) 0));
    }
  }

  private byte[] seed(Members.Member device, AgreementKey key) {
    CeremonyMessage.Reveal reveal =
        (CeremonyMessage.Reveal)
            messages.board().said(Kind.REVEAL, 1, device.name()).orElseThrow().message();
    int place = othersThan(device.name(), plan).indexOf(messages.name());
    if (place >= reveal.seeds().size()) {
      throw wrong(device, "it revealed no seed to " + messages.name());
    }
    byte[] seed =
        reveal
            .seeds()
            .get(place)
            .open(messages.from(device.name(), SEED), key, publicKey(device))
            .orElseThrow(() -> wrong(device, "its seed was not sealed to the lead"));
    int digits = SeedCommitment.DIGITS;
    int first = digits * plan.leads().indexOf(messages.name());
    String committed = device.hello().commitment().substring(first, first + digits);
    if (!SeedCommitment.of(plan.id(), device.name(), seed).equals(committed)) {
      Arrays.fill(seed, (byte) 0);
      throw wrong(device, "the seed that it revealed does not match its commitment");
    }
    return seed;
  }

  private static CeremonyException wrong(Members.Member device, String how) {
    return new CeremonyException("ceremony:seed", device.name(), how);
  }

  static byte[] publicKey(Members.Member device) {
    return HexFormat.of().parseHex(device.hello().ceremonyKey());
  }

  private CeremonyMessage.DealtKey seal(
      PlanKey key, Dealing dealing, AgreementKey sealing, Optional<String> minisignId) {
    List<PublicRecord> records =
        dealing.records().keySet().stream().sorted().map(dealing::record).toList();
    List<SealedOctets> shares = new ArrayList<>();
    for (int index = 1; index <= key.devices().size(); index++) {
      shares.add(seal(key, index, dealing, records, sealing));
    }
    return new CeremonyMessage.DealtKey(
        key.name(),
        records.stream().map(PublicRecordEntry::of).toList(),
        shares,
        minisignId.orElse(null));
  }

  private SealedOctets seal(
      PlanKey key, int index, Dealing dealing, List<PublicRecord> records, AgreementKey sealing) {
    Members.Member device = members.of(key.devices().get(index - 1));
    byte[] packet =
        SharePacket.pack(
            ShareDescription.of(plan, key, records, index),
            records.stream().map(record -> dealing.share(record.family(), index)).toList());
    try {
      return SealedOctets.seal(
          messages.to(device.name(), share(key)), sealing, publicKey(device), packet);
    } finally {
      Arrays.fill(packet, (byte) 0);
    }
  }
}
