package io.countersign.protocol.thresholdrsa;

import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.internal.ed25519.SigningPackage;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Combines and verifies the signature of one entry of a slice. The signers of an Ed25519 entry
 * state R and the challenge, so a right signature costs one addition and one verification. It uses
 * no secret.
 */
public final class SliceEntries {
  /** The length of R and the challenge. */
  public static final int STATED_BYTES = Point.BYTES + Scalars.BYTES;

  private SliceEntries() {}

  /**
   * Returns the verified Ed25519 signature, or the devices whose values are wrong.
   *
   * @param commitments by index, as are the results of {@link FrostNonces#signEntry}
   * @throws CheckFailed {@code vote:commitment}, blaming a device
   */
  public static CombineResult combine(
      PublicRecord record,
      Map<Integer, Octets> commitments,
      Map<Integer, Octets> partials,
      Octets message) {
    List<Octets> claims = partials.values().stream().map(SliceEntries::stated).distinct().toList();
    List<BigInteger> shares = partials.values().stream().map(SliceEntries::share).toList();
    BigInteger z = shares.stream().reduce(BigInteger.ZERO, BigInteger::add);
    Octets sum =
        Octets.join(List.of(claims.getFirst().range(0, Point.BYTES), Octets.of(Scalars.encode(z))));
    return verified(record, claims.getFirst(), sum, Optional.of(message))
        .filter(_ -> claims.size() == 1 && shares.stream().allMatch(SliceEntries::isReduced))
        .<CombineResult>map(CombineResult.Combined::new)
        .orElseGet(() -> blame(record, commitments, partials, message));
  }

  private static CombineResult blame(
      PublicRecord record,
      Map<Integer, Octets> commitments,
      Map<Integer, Octets> partials,
      Octets message) {
    SigningPackage signing =
        SigningPackage.of(
            FrostRecords.key(record), FrostNonces.decode(commitments), message.toByteArray());
    List<Culprit> culprits = new ArrayList<>();
    new TreeMap<>(partials)
        .forEach((device, partial) -> {
          if (!stated(partial).equals(Octets.of(signing.commitmentAndChallenge()))
              || !isReduced(share(partial))
              || !signing.isValidShare(
                  device, FrostRecords.publicShare(record, device), share(partial))) {
            culprits.add(new Culprit(device, "partial:wrong"));
          }
        });
    return new CombineResult.BadPartials(culprits);
  }

  /**
   * Returns an Ed25519 signature if it is valid, and has the R and the challenge that were stated.
   *
   * @param message without it, the result rests on the stated challenge
   */
  public static Optional<Signature> verified(
      PublicRecord record, Octets stated, Octets signature, Optional<Octets> message) {
    byte[] key = FrostRecords.key(record);
    byte[] r = stated.range(0, Point.BYTES).toByteArray();
    BigInteger challenge = number(stated.range(Point.BYTES, STATED_BYTES));
    return Signature.ifVerifies(
        signature.toByteArray(),
        bytes -> {
          if (!Arrays.equals(r, Arrays.copyOf(bytes, Point.BYTES))) {
            return false;
          }
          if (message.isEmpty()) {
            return SigningPackage.answers(Point.decode(key), challenge, bytes);
          }
          byte[] text = message.get().toByteArray();
          return challenge.equals(SigningPackage.challenge(r, key, text))
              && Ed25519Keys.verify(key, text, bytes);
        });
  }

  /** Returns an RSA signature if it is that of exactly this padded message, salt included. */
  public static Optional<Signature> verified(
      PublicRecord record, ModularPower power, EncodedMessage message, Octets signature) {
    return Signature.ifVerifies(
            message,
            BigInteger.valueOf(record.publicExponent()),
            new BigInteger(1, signature.toByteArray()),
            record.group(power))
        .filter(valid -> valid.octets().equals(signature));
  }

  /** Returns the R and the challenge of each entry in a device's statement; none for RSA. */
  public static List<Octets> statedIn(Octets statement) {
    return statement.range(HeaderHash.LENGTH, statement.length()).split(STATED_BYTES);
  }

  private static Octets stated(Octets partial) {
    return partial.range(Scalars.BYTES, FrostNonces.ENTRY_BYTES);
  }

  private static BigInteger share(Octets partial) {
    return number(partial.range(0, Scalars.BYTES));
  }

  private static boolean isReduced(BigInteger share) {
    return share.compareTo(Scalars.ORDER) < 0;
  }

  private static BigInteger number(Octets littleEndian) {
    return Scalars.number(littleEndian.toByteArray());
  }
}
