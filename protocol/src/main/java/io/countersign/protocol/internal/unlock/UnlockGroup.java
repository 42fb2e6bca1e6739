package io.countersign.protocol.internal.unlock;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.RsaSize;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The group key that protects one device's share of one key: an RSA key that the device made, dealt
 * to its agents' cards and dropped. It holds no secret in clear.
 *
 * @param ring hash of the ring's record 0
 * @param sharing the public data, of family {@code add}
 * @param shares each card's share, encrypted to that card, in the order of the keepers
 */
public record UnlockGroup(
    Octets ring,
    String device,
    String key,
    Keepers keepers,
    PublicRecordEntry sharing,
    List<SealedBox> shares) {
  private static final BigInteger E = BigInteger.valueOf(Dealer.PUBLIC_EXPONENT);

  /** The product of the odd primes below 2,000, which rules out most candidates cheaply. */
  private static final BigInteger SMALL_PRIMES =
      Stream.iterate(BigInteger.valueOf(3), p -> p.intValue() < 2000, BigInteger::nextProbablePrime)
          .reduce(BigInteger.ONE, BigInteger::multiply);

  public UnlockGroup {
    shares = List.copyOf(shares);
  }

  /**
   * Generates and deals a group key of the size {@link RsaSize#ofLock}. Takes up to a few seconds.
   * The private key passes through BigIntegers, which cannot be wiped.
   *
   * @param keepers without an {@link Keepers#obstacle}
   */
  public static UnlockGroup deal(
      Ring ring,
      String device,
      String key,
      Keepers keepers,
      SecretArithmetic engine,
      SecureRandom random) {
    ImportedKey primes = generate(RsaSize.ofLock(ring, key), engine, random);
    try (Dealing dealing =
        new Dealer(engine, random).deal(primes, keepers.threshold(), Set.of(Family.ADD))) {
      PublicRecord record = dealing.record(Family.ADD);
      PublicRecordEntry sharing = PublicRecordEntry.of(record);
      UnlockGroup bare = new UnlockGroup(ring.genesis(), device, key, keepers, sharing, List.of());
      List<SealedBox> shares = keepers.cards().stream().map(c -> bare.seal(dealing, c)).toList();
      return new UnlockGroup(ring.genesis(), device, key, keepers, sharing, shares);
    }
  }

  private static ImportedKey generate(int bits, SecretArithmetic engine, SecureRandom random) {
    BigInteger p = prime(bits / 2, engine, random);
    BigInteger q = prime(bits / 2, engine, random);
    BigInteger d = E.modInverse(p.subtract(BigInteger.ONE).multiply(q.subtract(BigInteger.ONE)));
    BigInteger none = BigInteger.ZERO;
    return ImportedKey.of(new RSAPrivateCrtKeySpec(p.multiply(q), E, d, p, q, none, none, none));
  }

  /**
   * Returns a number, 3 modulo 4, that passes Fermat's test. {@link ImportedKey} tests it fully.
   */
  private static BigInteger prime(int bits, SecretArithmetic engine, SecureRandom random) {
    while (true) {
      BigInteger p =
          new BigInteger(bits, random).setBit(bits - 1).setBit(bits - 2).setBit(1).setBit(0);
      if (SMALL_PRIMES.mod(p).gcd(p).equals(BigInteger.ONE)
          && !p.mod(E).equals(BigInteger.ONE)
          && engine.powPublic(BigInteger.TWO, p, p).equals(BigInteger.TWO)) {
        return p;
      }
    }
  }

  private SealedBox seal(Dealing dealing, Keepers.Keeper card) {
    PublicRecord record = dealing.record(Family.ADD);
    DealtShare share = dealing.share(Family.ADD, keepers.index(card.name()));
    ByteBuffer plain = ByteBuffer.allocate(share.size() * record.modulusOctets());
    try {
      for (int row = 0; row < share.size(); row++) {
        byte[] secret = share.octets(row);
        plain.put(secret);
        Arrays.fill(secret, (byte) 0);
      }
      return SealedBox.seal(card.agreement(), context(record, card.name()), plain.array());
    } finally {
      Arrays.fill(plain.array(), (byte) 0);
    }
  }

  /** Decrypts a card's share, which the caller closes. */
  DealtShare open(PublicRecord record, String name, AgreementKey card) {
    int index = keepers.index(name);
    int length = record.phf().size() * record.modulusOctets();
    byte[] bytes =
        Optional.of(index)
            .filter(found -> found > 0)
            .flatMap(found -> shares.get(found - 1).open(card, context(record, name)))
            .filter(opened -> opened.length == length)
            .orElseThrow(() ->
                new EvidenceException(
                    "unlock:card",
                    "this card of %s has no part in the lock of %s: %d of %s must unlock it first"
                        .formatted(
                            name, device, keepers.need(), String.join(", ", keepers.names()))));
    ByteBuffer plain = ByteBuffer.wrap(bytes);
    List<byte[]> rows = new ArrayList<>();
    for (int row = 0; row < record.phf().size(); row++) {
      rows.add(new byte[record.modulusOctets()]);
      plain.get(rows.get(row));
    }
    Arrays.fill(bytes, (byte) 0);
    return DealtShare.received(record, index, rows);
  }

  /** Binds a card's share to its device and key, so that no other device can offer it. */
  private Octets context(PublicRecord record, String name) {
    return new Enc()
        .text("countersign/unlock-share")
        .octets(ring)
        .text(device)
        .text(key)
        .octets(record.keyId().octets())
        .text(name)
        .sha256();
  }

  public BigInteger modulus() {
    return new BigInteger(sharing.modulus(), 16);
  }

  /** Returns {@code SHA-256(Enc("trsa1/aagroup", N, e))}. */
  public Octets id() {
    return new Enc()
        .text("trsa1/aagroup")
        .octets(Octets.ofHex(sharing.modulus()))
        .number(sharing.publicExponent())
        .sha256();
  }

  /** Returns a capsule's label, {@code Enc("trsa1/capsule", group id, key, device, counter)}. */
  public Octets label(long counter) {
    return new Enc()
        .text("trsa1/capsule")
        .octets(id())
        .text(key)
        .text(device)
        .element(BigInteger.valueOf(counter), Long.BYTES)
        .toOctets();
  }
}
