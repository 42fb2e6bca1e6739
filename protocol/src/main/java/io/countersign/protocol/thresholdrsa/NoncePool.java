package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * A pool of proof nonces and their commitments {@code v^r}, precomputed while a device is idle so
 * that a proof costs little more than one exponentiation.
 *
 * <p>A pooled nonce is drawn before its statement is known. After a restore from a memory snapshot
 * it could serve two statements, which would reveal the share. The pool therefore holds pairs (m,
 * r') and uses {@code r = alpha m + r'}, where alpha is derived from the statement, the share and
 * fresh randomness, so an attacker cannot make two alphas equal. Two responses from one pair then
 * differ by an unknown multiple of the secret m. Several more from that pair would still reveal the
 * share. r' alone has the full width needed to hide the share.
 *
 * <p>Secrets: the nonces, inside the engine, erased on use or by {@link #close()}. Timing: the
 * engine's. Thread-safe.
 */
final class NoncePool implements AutoCloseable {
  /** The most nonce pairs that are kept ready. */
  static final int CAPACITY = 4;

  /**
   * After a snapshot restore, alpha repeats with probability 2^-64, which would reveal the share.
   */
  private static final int ALPHA_BITS = 64;

  /** {@code alpha m} must hide {@code (c - c') a}, which is 256 bits longer than a share. */
  private static final int MASK_SLACK_BITS = 256;

  private final SecretArithmetic engine;
  private final PublicRecord record;
  private final ValueGroup group;
  private final byte[] purpose;
  private final Deque<Prepared> prepared = new ArrayDeque<>();
  private boolean closed;

  /** Two nonces with their commitments. */
  private record Prepared(SecretInteger m, BigInteger vm, SecretInteger r, BigInteger vr)
      implements AutoCloseable {
    @Override
    public void close() {
      m.close();
      r.close();
    }
  }

  /**
   * A nonce r for one statement; the caller closes it.
   *
   * @param t1 the commitment {@code v^r}
   */
  record Drawn(SecretInteger r, BigInteger t1) implements AutoCloseable {
    @Override
    public void close() {
      r.close();
    }
  }

  NoncePool(PublicRecord record, SecretArithmetic engine) {
    this.engine = engine;
    this.record = record;
    this.group = record.group(engine.publicPower());
    this.purpose =
        new Enc().text("trsa1/pool").octets(record.keyId().octets()).toOctets().toByteArray();
  }

  /**
   * Precomputes the nonce pair for one proof.
   *
   * @param share a share of this pool's key
   * @return true if there is room for another
   */
  boolean prepare(SecretInteger share) {
    if (!hasRoom()) {
      return false;
    }
    int bits = record.shareBits() + ProofOfCorrectness.SLACK_BITS;
    SecretInteger m = engine.nonce(share, purpose, record.shareBits() + MASK_SLACK_BITS);
    SecretInteger r = engine.nonce(share, purpose, bits);
    return keep(new Prepared(m, raised(m), r, raised(r)));
  }

  private BigInteger raised(SecretInteger nonce) {
    return group.reduce(nonce.powFixed(record.v(), group.modulus()));
  }

  private synchronized boolean keep(Prepared made) {
    if (!hasRoom()) {
      made.close();
      return false;
    }
    prepared.add(made);
    return hasRoom();
  }

  synchronized int size() {
    return prepared.size();
  }

  private synchronized boolean hasRoom() {
    return !closed && prepared.size() < CAPACITY;
  }

  private synchronized Optional<Prepared> take() {
    return Optional.ofNullable(prepared.poll());
  }

  /**
   * Returns a single-use nonce for a statement, generating one if the pool is empty.
   *
   * @param share the secret that the proof is about
   * @param statement the encoded statement
   */
  Drawn draw(SecretInteger share, byte[] statement) {
    Optional<Prepared> next = take();
    if (next.isEmpty()) {
      return fresh(record.v(), group, engine, share, statement, record.shareBits());
    }
    try (Prepared pair = next.get();
        SecretInteger alpha = engine.nonce(share, statement, ALPHA_BITS)) {
      BigInteger vam = group.reduce(alpha.pow(pair.vm(), group.modulus()));
      return new Drawn(pair.m().blend(alpha, pair.r()), group.multiply(vam, pair.vr()));
    }
  }

  /** Derives a full-width nonce from the share, the statement and fresh randomness. */
  static Drawn fresh(
      BigInteger v,
      ValueGroup group,
      SecretArithmetic engine,
      SecretInteger share,
      byte[] statement,
      int shareBits) {
    SecretInteger r = engine.nonce(share, statement, shareBits + ProofOfCorrectness.SLACK_BITS);
    return new Drawn(r, group.reduce(r.powFixed(v, group.modulus())));
  }

  /** Erases the pooled nonces and stops accepting new ones. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    prepared.forEach(Prepared::close);
    prepared.clear();
  }

  @Override
  public String toString() {
    return "NoncePool[" + size() + ", redacted]";
  }
}
