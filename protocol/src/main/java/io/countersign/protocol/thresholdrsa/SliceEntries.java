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
    List<Octets> stated = partials.values().stream().map(SliceEntries::stated).distinct().toList();
    BigInteger z =
        partials.values().stream()
            .map(SliceEntries::share)
            .reduce(BigInteger.ZERO, BigInteger::add);
    Octets sum =
        Octets.join(List.of(stated.getFirst().range(0, Point.BYTES), Octets.of(Scalars.encode(z))));
    return verified(record, stated.getFirst(), sum, Optional.of(message))
        .filter(_ -> stated.size() == 1)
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
    byte[] commitment = stated.range(0, Point.BYTES).toByteArray();
    BigInteger challenge = number(stated.range(Point.BYTES, STATED_BYTES));
    return Signature.ifVerifies(
        signature.toByteArray(),
        bytes ->
            Arrays.equals(commitment, Arrays.copyOf(bytes, Point.BYTES))
                && message
                    .map(Octets::toByteArray)
                    .map(text ->
                        challenge.equals(SigningPackage.challenge(commitment, key, text))
                            && Ed25519Keys.verify(key, text, bytes))
                    .orElseGet(() -> SigningPackage.answers(Point.decode(key), challenge, bytes)));
  }

  /** Returns an RSA signature if it is that of exactly this encoding, with the salt of PSS. */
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

  private static BigInteger number(Octets littleEndian) {
    return Scalars.number(littleEndian.toByteArray());
  }
}
