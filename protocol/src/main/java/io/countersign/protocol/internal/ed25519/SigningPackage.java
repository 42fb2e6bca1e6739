package io.countersign.protocol.internal.ed25519;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The public values of one FROST signature, which follow from the key, the message and the signers'
 * commitments (RFC 9591, sections 4.4 to 5.3).
 */
public final class SigningPackage {
  private static final int HASH_BYTES = 64;

  /** The length of {@link #summary}. */
  public static final int SUMMARY_BYTES = HASH_BYTES + Scalars.BYTES;

  private final byte[] messageHash;
  private final Map<Integer, BigInteger> bindingFactors = new HashMap<>();
  private final Map<Integer, Point> commitmentShares = new HashMap<>();
  private final Point groupCommitment;
  private final BigInteger challenge;

  private SigningPackage(
      byte[] key,
      Map<Integer, NonceCommitment> commitments,
      byte[] messageHash,
      Function<Point, BigInteger> challengeOf,
      Map<Integer, Function<BigInteger, Point>> shortcuts) {
    this.messageHash = messageHash;
    ByteBuffer list =
        ByteBuffer.allocate(commitments.size() * (Scalars.BYTES + NonceCommitment.BYTES));
    new TreeMap<>(commitments)
        .forEach((signer, one) -> list.put(identifier(signer)).put(one.encode()));
    byte[] listHash = Scalars.sha512(Scalars.domain("com"), list.array());
    commitments.forEach((signer, one) -> {
      BigInteger factor =
          Scalars.hash(Scalars.domain("rho"), key, messageHash, listHash, identifier(signer));
      bindingFactors.put(signer, factor);
      commitmentShares.put(signer, shortcuts.getOrDefault(signer, one::share).apply(factor));
    });
    this.groupCommitment = commitmentShares.values().stream().reduce(Point.IDENTITY, Point::plus);
    this.challenge = challengeOf.apply(groupCommitment);
  }

  /**
   * @param commitments by the signers' indices
   */
  public static SigningPackage of(
      byte[] key, Map<Integer, NonceCommitment> commitments, byte[] message) {
    return of(key, commitments, message, Map.of());
  }

  /**
   * @param shortcuts by index, a faster {@link NonceCommitment#share}. A signer knows its nonces,
   *     so its own share is a multiple of the base point
   */
  public static SigningPackage of(
      byte[] key,
      Map<Integer, NonceCommitment> commitments,
      byte[] message,
      Map<Integer, Function<BigInteger, Point>> shortcuts) {
    return new SigningPackage(
        key,
        commitments,
        Scalars.sha512(Scalars.domain("msg"), message),
        commitment -> challenge(commitment.encode(), key, message),
        shortcuts);
  }

  /**
   * Returns the package for a verifier that lacks the message. A signer never takes a challenge
   * from others.
   */
  public static SigningPackage ofSummary(
      byte[] key, Map<Integer, NonceCommitment> commitments, byte[] summary) {
    return new SigningPackage(
        key,
        commitments,
        Arrays.copyOf(summary, HASH_BYTES),
        commitment -> challengeIn(summary),
        Map.of());
  }

  /** Returns true if the signature satisfies the verification equation for a challenge. */
  public static boolean answers(Point key, BigInteger challenge, byte[] signature) {
    if (signature.length != Ed25519Keys.SIGNATURE_BYTES) {
      return false;
    }
    BigInteger z = Scalars.number(Arrays.copyOfRange(signature, Point.BYTES, signature.length));
    return z.compareTo(Scalars.ORDER) < 0
        && Arrays.equals(
            Point.BASE.times(z).minus(key.times(challenge)).encode(),
            Arrays.copyOf(signature, Point.BYTES));
  }

  public static BigInteger challenge(byte[] groupCommitment, byte[] key, byte[] message) {
    return Scalars.hash(groupCommitment, key, message);
  }

  public static BigInteger challengeIn(byte[] summary) {
    return Scalars.number(Arrays.copyOfRange(summary, HASH_BYTES, SUMMARY_BYTES));
  }

  static byte[] identifier(int index) {
    return Scalars.encode(BigInteger.valueOf(index));
  }

  /** Returns all that depends on the message: its hash H4, and the challenge. */
  public byte[] summary() {
    return ByteBuffer.allocate(SUMMARY_BYTES)
        .put(messageHash)
        .put(Scalars.encode(challenge))
        .array();
  }

  /** Returns the group commitment R, which is the signature's first half, and the challenge. */
  public byte[] commitmentAndChallenge() {
    return ByteBuffer.allocate(Point.BYTES + Scalars.BYTES)
        .put(groupCommitment.encode())
        .put(Scalars.encode(challenge))
        .array();
  }

  public BigInteger bindingFactor(int signer) {
    return Objects.requireNonNull(bindingFactors.get(signer));
  }

  /** Returns the factor of a signer's key share: its Lagrange coefficient times the challenge. */
  public BigInteger weight(int signer) {
    return Scalars.lagrange(bindingFactors.keySet(), signer).multiply(challenge).mod(Scalars.ORDER);
  }

  public boolean isValidShare(int signer, Point publicShare, BigInteger share) {
    return Point.BASE
        .times(share)
        .minus(publicShare.times(weight(signer)))
        .equals(commitmentShares.get(signer));
  }

  /** Returns the unverified signature. */
  public byte[] aggregate(Collection<BigInteger> shares) {
    return ByteBuffer.allocate(Ed25519Keys.SIGNATURE_BYTES)
        .put(groupCommitment.encode())
        .put(Scalars.encode(shares.stream().reduce(BigInteger.ZERO, BigInteger::add)))
        .array();
  }
}
