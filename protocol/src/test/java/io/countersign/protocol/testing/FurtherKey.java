package io.countersign.protocol.testing;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SafePrimes;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A key to add to a {@link TestRing}: like {@code main}, but for parallel mode only.
 *
 * @param dealing its shares
 */
public record FurtherKey(KeyRecord record, Dealing dealing) {
  /**
   * @param purpose as in {@link KeyRecord#PURPOSES}
   */
  public static FurtherKey of(Ring ring, String name, String purpose) {
    return of(ring, name, purpose, InsecureTestPrimes.third());
  }

  /** Like {@link #of(Ring, String, String)}, with primes that no other key of the ring has. */
  public static FurtherKey of(Ring ring, String name, String purpose, SafePrimes primes) {
    KeyRecord like = ring.key(TestRing.MAIN).orElseThrow().record();
    Dealing dealing =
        new Dealer(Engines.best(), new SecureRandom())
            .deal(
                primes, new Threshold(like.threshold(), like.devices().size()), Set.of(Family.ADD));
    return of(like, name, purpose, dealing, Family.ADD);
  }

  /**
   * Returns an imported key of family {@code plain}: that of a card whose primes allow no other.
   */
  public static FurtherKey plain(TestRing made, String name) {
    KeyRecord like = made.ring().key(TestRing.MAIN).orElseThrow().record();
    RSAPrivateCrtKey rsa =
        made.ring().record().agents().stream()
            .map(agent -> (RSAPrivateCrtKey) made.card(agent.name()).getPrivate())
            .filter(one -> !one.getPrimeP().testBit(1) || !one.getPrimeQ().testBit(1))
            .findFirst()
            .orElseThrow();
    BigInteger none = BigInteger.ZERO;
    var spec =
        new RSAPrivateCrtKeySpec(
            rsa.getModulus(),
            rsa.getPublicExponent(),
            rsa.getPrivateExponent(),
            rsa.getPrimeP(),
            rsa.getPrimeQ(),
            none,
            none,
            none);
    Dealing dealing =
        new Dealer(Engines.best(), new SecureRandom())
            .deal(
                ImportedKey.of(spec),
                new Threshold(like.threshold(), like.devices().size()),
                Set.of(Family.PLAIN));
    return of(like, name, like.purpose(), dealing, Family.PLAIN);
  }

  /** Returns a key that signs only in serial mode. */
  public static FurtherKey serial(Ring ring, String name) {
    KeyRecord like = ring.key(TestRing.MAIN).orElseThrow().record();
    Dealing dealing =
        new Dealer(Engines.best(), new SecureRandom())
            .deal(
                InsecureTestPrimes.third(),
                new Threshold(like.threshold(), like.devices().size()),
                Set.of(Family.MULT));
    return of(like, name, like.purpose(), dealing, Family.MULT);
  }

  /** Returns an Ed25519 key as if it came from minisign. */
  public static FurtherKey ofMinisign(Ring ring, String name, String id) {
    KeyRecord like = ring.key(TestRing.MAIN).orElseThrow().record();
    Dealing dealing =
        new Dealer(Engines.best(), new SecureRandom())
            .deal(
                ImportedKey.ofEd25519(new byte[32], Optional.empty(), Optional.of(id)),
                new Threshold(like.threshold(), like.devices().size()),
                Set.of(Family.FROST));
    return new FurtherKey(
        new KeyRecord(
            4,
            name,
            1,
            Purposes.DOCUMENT,
            like.threshold(),
            Map.of("frost", dealing.record(Family.FROST).keyId().toString()),
            Map.of("parallel", KeyType.ED25519.algorithmLabels()),
            like.devices(),
            like.quorums(),
            true,
            true,
            id),
        dealing);
  }

  private static FurtherKey of(
      KeyRecord like, String name, String purpose, Dealing dealing, Family family) {
    KeyRecord record =
        new KeyRecord(
            Purposes.ofField(purpose).recordVersion(),
            name,
            1,
            purpose,
            like.threshold(),
            Map.of(family.label(), dealing.record(family).keyId().toString()),
            Map.of(
                family.mode().label(),
                like.algorithms().getOrDefault(family.mode().label(), List.of())),
            like.devices(),
            like.quorums(),
            false,
            family == Family.PLAIN);
    return new FurtherKey(record, dealing);
  }

  public PublicRecord shared() {
    return dealing.record(Family.fromLabel(record.families().keySet().iterator().next()));
  }

  /** Returns the change that adds the key. */
  public RingChange addedTo(
      TestRing made, Ring ring, Collection<String> entitled, IdentitySigner asking) {
    return addedTo(ring, receipts(made), entitled, asking);
  }

  /**
   * Returns the change that adds the key with these receipts.
   *
   * @param holders the devices' receipts
   */
  public RingChange addedTo(
      Ring ring, List<String> holders, Collection<String> entitled, IdentitySigner asking) {
    return RingChange.of(ring)
        .addKey(record, List.of(PublicRecordEntry.of(shared())), holders, entitled, asking);
  }

  /** Returns the receipts that its devices would sign in a ceremony. */
  public List<String> receipts(TestRing made) {
    return record.devices().stream()
        .map(KeyRecord.Device::name)
        .map(name ->
            made.identity(name).sign(record.receipt(made.ring().name(), name).toByteArray()))
        .map(signature -> Octets.of(signature).hex())
        .toList();
  }
}
