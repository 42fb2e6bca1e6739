package io.countersign.protocol.thresholdrsa;

import io.countersign.protocol.internal.ed25519.Ed25519Secret;
import io.countersign.protocol.internal.ed25519.Scalars;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The trusted dealer: splits an RSA key, or an imported Ed25519 key, into shares and computes their
 * public verification data. It runs once per key, on the lead device.
 *
 * <p>Secrets: p, q, lambda, d and all shares. BigIntegers cannot be wiped, so the dealing process
 * must exit afterwards. Timing: arithmetic modulo lambda is not constant-time; exponentiation with
 * shares has the engine's timing.
 */
public final class Dealer {
  /** The public exponent of every dealt key. */
  public static final int PUBLIC_EXPONENT = 65537;

  private static final int D_SURPLUS_BITS = 8;

  private final SecretArithmetic engine;
  private final SecureRandom random;

  /**
   * Creates a dealer.
   *
   * @param engine computes the verification values and the dealer's proofs
   * @param random the source of the shares
   */
  public Dealer(SecretArithmetic engine, SecureRandom random) {
    this.engine = engine;
    this.random = random;
  }

  /**
   * Splits one key in each of the families, with the same t and n, and checks the public data.
   * Primes can be dealt only once, because the lower of two thresholds would be the effective one.
   *
   * @param families any of {@code add}, {@code mult} and {@code poly}
   * @throws IllegalArgumentException if families is empty or contains another one, or e has no
   *     inverse
   * @throws IllegalStateException if these primes were dealt before
   */
  public Dealing deal(SafePrimes primes, Threshold threshold, Set<Family> families) {
    if (families.isEmpty() || families.contains(Family.PLAIN) || families.contains(Family.POLYZ)) {
      throw new IllegalArgumentException("need families add, mult or poly, got " + families);
    }
    primes.take();
    return deal(primes.p(), primes.q(), threshold, families);
  }

  /**
   * Splits an imported key and checks the public data.
   *
   * @param families a subset of {@link ImportedKey#families()}
   * @throws IllegalArgumentException if families is empty or contains one that the primes do not
   *     allow
   * @throws IllegalStateException if this key was dealt before
   */
  public Dealing deal(ImportedKey key, Threshold threshold, Set<Family> families) {
    if (families.isEmpty() || !key.families().containsAll(families)) {
      throw new IllegalArgumentException(
          "its primes allow " + key.families() + ", got " + families);
    }
    key.take();
    return key.ed25519()
        .map(secret -> deal(secret, threshold))
        .orElseGet(() -> deal(key.p(), key.q(), threshold, families));
  }

  /** Splits the scalar with a polynomial (RFC 9591, appendix C). */
  private Dealing deal(Ed25519Secret key, Threshold threshold) {
    List<byte[]> parts =
        Sharing.split(Family.FROST, key.scalar(), Scalars.ORDER, threshold, random).stream()
            .map(part -> BigEndian.encode(part, Scalars.BYTES))
            .toList();
    try {
      List<BigInteger> publicShares = new ArrayList<>();
      for (byte[] part : parts) {
        try (SecretInteger share = engine.load(part, Scalars.BITS)) {
          publicShares.add(SecretScalars.of(share).timesBase().number());
        }
      }
      PublicRecord record = FrostRecords.of(threshold, 0, key.publicKey(), publicShares);
      return new Dealing(
          Map.of(Family.FROST, record), Map.of(Family.FROST, devices(record, List.of(parts))));
    } finally {
      parts.forEach(part -> Arrays.fill(part, (byte) 0));
    }
  }

  private Dealing deal(BigInteger p, BigInteger q, Threshold threshold, Set<Family> families) {
    BigInteger modulus = p.multiply(q);
    BigInteger lambda = ImportedKey.lambda(p, q);
    BigInteger e = BigInteger.valueOf(PUBLIC_EXPONENT);
    if (!e.gcd(lambda).equals(BigInteger.ONE)) {
      throw new IllegalArgumentException("p or q is 1 modulo e");
    }
    BigInteger d = e.modInverse(lambda);
    Map<Family, PublicRecord> records = new EnumMap<>(Family.class);
    Map<Family, List<DealtShare>> shares = new EnumMap<>(Family.class);
    for (Family family : families) {
      List<List<byte[]>> parts = parts(family, modulus, d, lambda, threshold);
      try {
        PublicRecord record = record(family, modulus, threshold, parts);
        record.check(engine.publicPower());
        records.put(family, record);
        shares.put(family, devices(record, parts));
      } finally {
        parts.forEach(row -> row.forEach(part -> Arrays.fill(part, (byte) 0)));
      }
    }
    return new Dealing(records, shares);
  }

  /** Splits d afresh for each row, and encodes every part at the length of N. */
  private List<List<byte[]>> parts(
      Family family, BigInteger modulus, BigInteger d, BigInteger lambda, Threshold threshold) {
    int length = (modulus.bitLength() + 7) / 8;
    List<List<byte[]>> rows = new ArrayList<>();
    for (int row = 0; row < PerfectHashFamily.of(family, threshold).size(); row++) {
      rows.add(
          Sharing.split(family, d, lambda, threshold, random).stream()
              .map(part -> BigEndian.encode(part, length))
              .toList());
    }
    return rows;
  }

  /** Computes the public data of a sharing, including the dealer's proofs for {@code mult}. */
  private PublicRecord record(
      Family family, BigInteger modulus, Threshold threshold, List<List<byte[]>> parts) {
    ValueGroup group = ValueGroup.of(family, modulus, engine.publicPower());
    BigInteger v = VerificationBase.derive(group, PUBLIC_EXPONENT);
    int shareBits = modulus.bitLength();
    List<List<BigInteger>> values = new ArrayList<>();
    for (List<byte[]> row : parts) {
      values.add(row.stream().map(part -> raise(part, shareBits, v, group)).toList());
    }
    PublicRecord record =
        new PublicRecord(
            family,
            modulus,
            PUBLIC_EXPONENT,
            threshold,
            0,
            BigInteger.ONE,
            family == Family.POLY ? Interpolation.delta(threshold.n()) : BigInteger.ONE,
            shareBits,
            shareBits + D_SURPLUS_BITS,
            v,
            values,
            PerfectHashFamily.of(family, threshold),
            Collections.nCopies(parts.size(), BigInteger.ZERO),
            Optional.empty());
    return family == Family.MULT ? record.withDealChain(chain(record, group, parts)) : record;
  }

  private BigInteger raise(byte[] part, int shareBits, BigInteger base, ValueGroup group) {
    try (SecretInteger secret = engine.load(part, shareBits)) {
      return group.reduce(secret.pow(base, group.modulus()));
    }
  }

  /** Computes the chain {@code V_0 = v, V_{c+1} = V_c^(a_{j,c})} with a proof for each step. */
  private DealChain chain(PublicRecord record, ValueGroup group, List<List<byte[]>> parts) {
    Octets context = DealChain.context(record.keyId());
    List<List<DealChain.Step>> rows = new ArrayList<>();
    for (int row = 0; row < parts.size(); row++) {
      List<DealChain.Step> steps = new ArrayList<>();
      BigInteger base = record.v();
      for (int colour = 0; colour < parts.get(row).size(); colour++) {
        try (SecretInteger part = engine.load(parts.get(row).get(colour), record.shareBits())) {
          BigInteger y = group.reduce(part.pow(base, group.modulus()));
          CorrectnessStatement statement =
              DealChain.statement(record, group, context, row, colour, base, y);
          steps.add(new DealChain.Step(y, statement.prove(part, engine)));
          base = y;
        }
      }
      rows.add(steps);
    }
    return new DealChain(rows);
  }

  /** Gives each device its own copy of the part of its colour in every row. */
  private static List<DealtShare> devices(PublicRecord record, List<List<byte[]>> parts) {
    List<DealtShare> shares = new ArrayList<>();
    for (int device = 1; device <= record.threshold().n(); device++) {
      List<byte[]> held = new ArrayList<>();
      for (int row = 0; row < parts.size(); row++) {
        held.add(parts.get(row).get(record.phf().part(row, device)).clone());
      }
      shares.add(new DealtShare(record, device, held));
    }
    return shares;
  }
}
