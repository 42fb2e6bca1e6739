package io.countersign.protocol.thresholdrsa;

import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.internal.ed25519.SigningPackage;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A device's two nonces for one FROST signature. They answer once, since three answers from one
 * pair would reveal the key share.
 *
 * <p>Secrets: the nonces, inside the engine, and never stored. Thread-safe.
 */
public final class FrostNonces implements AutoCloseable {
  static final int PARTIAL_BYTES = Scalars.BYTES + SigningPackage.SUMMARY_BYTES;

  /** The length of a partial signature in a slice. */
  public static final int ENTRY_BYTES = Scalars.BYTES + Point.BYTES + Scalars.BYTES;

  private final SecretList nonces;
  private final NonceCommitment commitment;
  private boolean spent;

  /** Takes ownership of the hiding and the binding nonce. */
  FrostNonces(SecretList nonces) {
    this.nonces = nonces;
    List<Point> points = SecretScalars.commit(nonces).coefficients();
    this.commitment = new NonceCommitment(points.get(0), points.get(1));
  }

  /**
   * Derives nonces from the engine's generator, a second generator, the attempt and a secret.
   *
   * @param entry the index in a slice, or 0
   * @param secret any secret of the device; a locked share is not open yet
   */
  public static FrostNonces generate(
      SecretArithmetic engine,
      SecureRandom random,
      HeaderHash header,
      int entry,
      SecretInteger secret) {
    byte[] fresh = new byte[Scalars.BYTES];
    random.nextBytes(fresh);
    return new FrostNonces(
        SecretList.generate(
            2,
            which ->
                SecretScalars.random(
                    engine,
                    secret,
                    new Enc()
                        .text("countersign/frost-nonce")
                        .octets(header.octets())
                        .number(2 * entry + which)
                        .octets(fresh))));
  }

  /** Derives nonces with an open share as the secret. */
  public static FrostNonces forShare(
      SecretArithmetic engine, SecureRandom random, HeaderHash header, KeyShare share) {
    return generate(engine, random, header, 0, share.secret(0));
  }

  /** Returns the two commitments, in 64 bytes. */
  public Octets commitment() {
    return Octets.of(commitment.encode());
  }

  /**
   * Makes the partial signature, and erases the nonces whatever the outcome.
   *
   * @param commitments those of all t signers, by index
   * @return the signature share, then the message's hash and the challenge that it is for
   * @throws CheckFailed {@code attempt:nonce} on a second call; {@code votes} if the list lacks
   *     this commitment; {@code vote:commitment}; {@code header:signers}; {@code share:key}
   */
  public Octets sign(
      PublicRecord record, KeyShare share, Map<Integer, Octets> commitments, Octets message) {
    return sign(record, share, commitments, message, SigningPackage::summary);
  }

  /** Does the same in a slice, where R and the challenge follow the share. */
  public Octets signEntry(
      PublicRecord record, KeyShare share, Map<Integer, Octets> commitments, Octets message) {
    return sign(record, share, commitments, message, SigningPackage::commitmentAndChallenge);
  }

  private synchronized Octets sign(
      PublicRecord record,
      KeyShare share,
      Map<Integer, Octets> commitments,
      Octets message,
      Function<SigningPackage, byte[]> stated) {
    try {
      if (spent) {
        throw new CheckFailed("attempt:nonce", "the nonces of this attempt are used");
      }
      share.checkKey(record);
      new HeaderCheck(record)
          .checkSigners(commitments.keySet().stream().sorted().toList(), Enc.NONE);
      Map<Integer, Octets> others = new HashMap<>(commitments);
      if (!others.remove(share.device(), commitment())) {
        throw new CheckFailed("votes", "the list lacks this device's own commitment");
      }
      Map<Integer, NonceCommitment> list = decode(others);
      list.put(share.device(), commitment);
      SigningPackage signing =
          SigningPackage.of(
              FrostRecords.key(record),
              list,
              message.toByteArray(),
              Map.of(share.device(), this::commitmentShare));
      try (SecretInteger nonce = bound(signing.bindingFactor(share.device()))) {
        BigInteger z =
            SecretScalars.response(share.secret(0), signing.weight(share.device()), nonce);
        return Octets.join(List.of(Octets.of(Scalars.encode(z)), Octets.of(stated.apply(signing))));
      }
    } finally {
      close();
    }
  }

  private SecretInteger bound(BigInteger bindingFactor) {
    return SecretScalars.of(nonces.get(1)).timesPlusReduced(bindingFactor, nonces.get(0));
  }

  private Point commitmentShare(BigInteger bindingFactor) {
    try (SecretInteger nonce = bound(bindingFactor)) {
      return SecretScalars.of(nonce).timesBase();
    }
  }

  @Override
  public synchronized void close() {
    spent = true;
    nonces.close();
  }

  @Override
  public String toString() {
    return "FrostNonces[redacted]";
  }

  static Map<Integer, NonceCommitment> decode(Map<Integer, Octets> commitments) {
    Map<Integer, NonceCommitment> decoded = new HashMap<>();
    commitments.forEach((device, commitment) -> {
      try {
        decoded.put(device, NonceCommitment.decode(commitment.toByteArray()));
      } catch (IllegalArgumentException e) {
        throw new CheckFailed(
            "vote:commitment", "a nonce commitment is outside of its group", device);
      }
    });
    return decoded;
  }
}
