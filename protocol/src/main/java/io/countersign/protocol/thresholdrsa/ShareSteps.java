package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A benchmark fixture that runs each step of signing and verifying on its own. The modulus and
 * share are random numbers that protect nothing, but the arithmetic is the same as with a real key.
 * The methods return nothing, so that no unverified proof can escape. Not thread-safe.
 *
 * <p>Only the lab uses it.
 */
public final class ShareSteps implements AutoCloseable {
  private static final Threshold BOTH = new Threshold(2, 2);
  private static final BigInteger SMALL_PRIMES =
      Stream.iterate(BigInteger.TWO, BigInteger::nextProbablePrime)
          .limit(5_000)
          .reduce(BigInteger.ONE, BigInteger::multiply);

  private final PublicRecord record;
  private final KeyShare share;
  private final SecretArithmetic engine;
  private final ShareExponentiation exponentiation;
  private final SessionHeader header;
  private final EncodedMessage em;
  private final CorrectnessStatement statement;
  private final ProofOfCorrectness proof;

  /**
   * Creates the fixture with a random modulus and share.
   *
   * @param modulusBits at least 512
   */
  public ShareSteps(int modulusBits, SecretArithmetic engine, SecureRandom random) {
    this(modulus(modulusBits, random), share(modulusBits, random), engine, random);
  }

  /**
   * Creates the fixture with a given share. The document is always the same.
   *
   * @param n the {@link #modulus()} of another instance
   * @param a a throwaway share, as long as n
   */
  public ShareSteps(BigInteger n, byte[] a, SecretArithmetic engine, SecureRandom random) {
    this.engine = engine;
    try (SecretInteger secret = engine.load(a, n.bitLength())) {
      this.record = record(n, secret, engine);
      this.share = KeyShare.load(engine, record, 1, List.of(a));
    }
    this.exponentiation = new ShareExponentiation(record, share, engine, random);
    Octets dochash = Octets.of(new byte[KeyId.LENGTH]);
    this.header =
        new SessionHeader(
            record.keyId(),
            record.epoch(),
            new SessionId(dochash),
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            dochash,
            Octets.EMPTY,
            SigningMode.PARALLEL,
            0,
            List.of(1, 2));
    this.em = record.encode(header);
    BigInteger y = raised();
    this.statement =
        CorrectnessStatement.ofSession(
            record.group(engine.publicPower()),
            record,
            header,
            1,
            PartialSigner.PARALLEL_HOP,
            record.base(em),
            y);
    this.proof = exponentiation.prove(header, PartialSigner.PARALLEL_HOP, statement.h(), y);
  }

  private static byte[] share(int bits, SecureRandom random) {
    byte[] a = new byte[bits / Byte.SIZE];
    random.nextBytes(a);
    return a;
  }

  /**
   * Returns a random number that is 1 modulo 4 and has no small factors, so that computed values
   * are coprime to it.
   */
  private static BigInteger modulus(int bits, SecureRandom random) {
    BigInteger n;
    do {
      n = new BigInteger(bits, random).setBit(bits - 1).setBit(0).clearBit(1);
    } while (!n.gcd(SMALL_PRIMES).equals(BigInteger.ONE));
    return n;
  }

  /** Returns the public data of a 2-of-2 key whose devices have the same share. */
  private static PublicRecord record(BigInteger n, SecretInteger a, SecretArithmetic engine) {
    ValueGroup group = ValueGroup.of(Family.ADD, n, engine.publicPower());
    BigInteger v = VerificationBase.derive(group, Dealer.PUBLIC_EXPONENT);
    return new PublicRecord(
        Family.ADD,
        n,
        Dealer.PUBLIC_EXPONENT,
        BOTH,
        0,
        BigInteger.ONE,
        BigInteger.ONE,
        n.bitLength(),
        n.bitLength(),
        v,
        List.of(Collections.nCopies(BOTH.t(), group.reduce(a.pow(v, n)))),
        PerfectHashFamily.of(BOTH),
        List.of(BigInteger.ZERO),
        Optional.empty());
  }

  /** The modulus N. */
  public BigInteger modulus() {
    return record.modulus();
  }

  /** Computes a partial signature from the encoded message. */
  public void partial() {
    var _ = raised();
  }

  private BigInteger raised() {
    return exponentiation.raise(exponentiation.base(em), 0, !engine.constantTime());
  }

  /** Precomputes a proof nonce, as an idle device does. */
  public void prepare() {
    var _ = share.prepareProof(record, engine);
  }

  /** Creates a proof without verifying it. */
  public void proof() {
    ProofOfCorrectness _ =
        statement.make(
            share.secret(0), octets -> share.nonces(record, engine).draw(share.secret(0), octets));
  }

  /** Verifies a proof. */
  public void verification() {
    statement.verify(proof);
  }

  /** Erases the share. */
  @Override
  public void close() {
    share.close();
  }
}
