package io.countersign.protocol.thresholdrsa;

import io.countersign.protocol.internal.ed25519.Ed25519Secret;
import io.countersign.protocol.internal.ed25519.Scalars;
import java.math.BigInteger;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An existing RSA or Ed25519 private key whose numbers have been checked for consistency. It exists
 * only in the dealing process and can be dealt once. Copies that others hold remain able to sign.
 *
 * <p>Secrets: p and q, or the scalar. BigIntegers cannot be wiped, so the dealing process must exit
 * afterwards. Timing: not constant; the checks run once, on the machine that holds the key file
 * anyway.
 */
public final class ImportedKey {
  /** |p - q| must be longer than half of N's length minus this many bits (FIPS 186-5, A.1.3). */
  private static final int DISTANCE_SLACK_BITS = 100;

  private static final int CERTAINTY = 128;
  private static final String OTHER_KEY = "; import another key, or let the ring generate one";

  /** p and q; empty for Ed25519. */
  private final List<BigInteger> primes;

  private final Optional<Ed25519Secret> ed25519;
  private final Optional<String> minisignId;
  private final AtomicBoolean dealt = new AtomicBoolean();

  private ImportedKey(
      List<BigInteger> primes, Optional<Ed25519Secret> ed25519, Optional<String> minisignId) {
    this.primes = primes;
    this.ed25519 = ed25519;
    this.minisignId = minisignId;
  }

  /**
   * Validates an Ed25519 key and keeps its scalar.
   *
   * @param seed the private key of RFC 8032, which the caller wipes
   * @param publicKey the public key, if the file states one
   * @param minisignId the key id of a minisign key, in 16 upper-case hex digits
   * @throws CheckFailed {@code import:form}
   */
  public static ImportedKey ofEd25519(
      byte[] seed, Optional<Octets> publicKey, Optional<String> minisignId) {
    String damaged = ": the file is damaged, take another copy of it";
    require(
        "import:form", seed.length == Scalars.BYTES, "its secret does not have 32 bytes" + damaged);
    Ed25519Secret secret = Ed25519Secret.of(seed);
    require(
        "import:form",
        publicKey.stream().allMatch(Octets.of(secret.publicKey().encode())::equals),
        "its secret does not belong to its public key" + damaged);
    return new ImportedKey(List.of(), Optional.of(secret), minisignId);
  }

  /**
   * Validates an RSA key and keeps its primes.
   *
   * @param key the private key; its CRT exponents and coefficient may all three be 0 if unknown
   * @throws CheckFailed for the first check that fails: {@code import:exponent}, {@code
   *     import:size}, {@code import:no-primes}, {@code import:equal-primes}, {@code
   *     import:modulus}, {@code import:prime-size}, {@code import:distance}, {@code
   *     import:inverse}, {@code import:private-exponent}, {@code import:remainders} or {@code
   *     import:prime}
   */
  public static ImportedKey of(RSAPrivateCrtKeySpec key) {
    BigInteger e = key.getPublicExponent();
    BigInteger n = key.getModulus();
    BigInteger p = key.getPrimeP();
    BigInteger q = key.getPrimeQ();
    require(
        "import:exponent",
        e.equals(BigInteger.valueOf(Dealer.PUBLIC_EXPONENT)),
        "its public exponent is "
            + (e.bitLength() < Long.SIZE ? e.toString() : "a number of " + e.bitLength() + " bits")
            + ", a ring signs with 65537 only"
            + OTHER_KEY);
    require(
        "import:size",
        RecordCheck.MODULUS_BITS.contains(n.bitLength()) && n.signum() > 0,
        "its modulus has " + n.bitLength() + " bits, need 2048, 3072 or 4096" + OTHER_KEY);
    checkPrimes(n, p, q);
    checkExponents(key, e, lambda(p, q));
    require(
        "import:prime",
        p.isProbablePrime(CERTAINTY) && q.isProbablePrime(CERTAINTY),
        "p or q is not prime" + OTHER_KEY);
    return new ImportedKey(List.of(p, q), Optional.empty(), Optional.empty());
  }

  private static void checkPrimes(BigInteger n, BigInteger p, BigInteger q) {
    require(
        "import:no-primes",
        p.signum() > 0 && q.signum() > 0,
        "the file lacks the primes p and q: export the key again with all its numbers");
    require("import:equal-primes", !p.equals(q), "p and q are equal" + OTHER_KEY);
    require(
        "import:modulus",
        p.multiply(q).equals(n),
        "its modulus is not p times q: the file is damaged, take another copy of it");
    int half = n.bitLength() / 2;
    require(
        "import:prime-size",
        p.bitLength() == half && q.bitLength() == half,
        "p has %d and q %d bits, need %d each%s"
            .formatted(p.bitLength(), q.bitLength(), half, OTHER_KEY));
    require(
        "import:distance",
        p.subtract(q).abs().bitLength() > half - DISTANCE_SLACK_BITS,
        "p and q are so close together that anybody can find them" + OTHER_KEY);
  }

  private static void checkExponents(RSAPrivateCrtKeySpec key, BigInteger e, BigInteger lambda) {
    require(
        "import:inverse",
        e.gcd(lambda).equals(BigInteger.ONE),
        "p or q is 1 modulo the public exponent, so that the key cannot sign" + OTHER_KEY);
    BigInteger d = key.getPrivateExponent();
    require(
        "import:private-exponent",
        d.signum() > 0 && e.multiply(d).mod(lambda).equals(BigInteger.ONE),
        "its private exponent does not belong to its public key: the file is damaged, take another"
            + " copy of it");
    BigInteger dp = key.getPrimeExponentP();
    BigInteger dq = key.getPrimeExponentQ();
    BigInteger inverse = key.getCrtCoefficient();
    BigInteger p = key.getPrimeP();
    BigInteger q = key.getPrimeQ();
    boolean unknown = dp.signum() == 0 && dq.signum() == 0 && inverse.signum() == 0;
    require(
        "import:remainders",
        unknown
            || dp.equals(d.mod(p.subtract(BigInteger.ONE)))
                && dq.equals(d.mod(q.subtract(BigInteger.ONE)))
                && inverse.signum() > 0
                && inverse.compareTo(p) < 0
                && inverse.multiply(q).mod(p).equals(BigInteger.ONE),
        "its CRT parameters do not match its primes: the file is damaged, take another copy of it");
  }

  /** Returns the length of N in bits, or 256 for Ed25519. */
  public int modulusBits() {
    return ed25519.isPresent() ? Scalars.BYTES * Byte.SIZE : 2 * p().bitLength();
  }

  /** Returns the key id, if the key comes from minisign. */
  public Optional<String> minisignId() {
    return minisignId;
  }

  Optional<Ed25519Secret> ed25519() {
    return ed25519;
  }

  /**
   * Returns the families that the primes allow: only {@code plain} if one of them is 1 modulo 4;
   * otherwise {@code add}, and also {@code mult} and {@code poly} if both are safe primes. An
   * Ed25519 key has {@code frost}.
   */
  public Set<Family> families() {
    if (ed25519.isPresent()) {
      return Set.of(Family.FROST);
    }
    if (!p().testBit(1) || !q().testBit(1)) {
      return Set.of(Family.PLAIN);
    }
    return isSafe(p()) && isSafe(q())
        ? Set.of(Family.ADD, Family.MULT, Family.POLY)
        : Set.of(Family.ADD);
  }

  private static boolean isSafe(BigInteger prime) {
    return prime.shiftRight(1).isProbablePrime(CERTAINTY);
  }

  /** {@code lcm(p-1, q-1)}. */
  static BigInteger lambda(BigInteger p, BigInteger q) {
    BigInteger p1 = p.subtract(BigInteger.ONE);
    BigInteger q1 = q.subtract(BigInteger.ONE);
    return p1.divide(p1.gcd(q1)).multiply(q1);
  }

  BigInteger p() {
    return primes.get(0);
  }

  BigInteger q() {
    return primes.get(1);
  }

  /**
   * Marks it as dealt.
   *
   * @throws IllegalStateException if it was before
   */
  void take() {
    if (dealt.getAndSet(true)) {
      throw new IllegalStateException("this key was dealt before; a key is dealt once");
    }
  }

  @Override
  public String toString() {
    return "ImportedKey[" + modulusBits() + " bits, redacted]";
  }

  private static void require(String check, boolean holds, String otherwise) {
    if (!holds) {
      throw new CheckFailed(check, otherwise);
    }
  }
}
