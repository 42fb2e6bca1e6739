package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.ReshareDealing;
import io.countersign.protocol.thresholdrsa.ResharePlan;
import io.countersign.protocol.thresholdrsa.Resharing;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import io.countersign.protocol.thresholdrsa.SecretList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Encrypts the sub-shares of one dealing for one target, and settles complaints about them.
 *
 * <pre>
 *   ciphertext: ephemeral point R (65) | AES-256-GCM of the sub-shares | proof for R (64)
 *   opening:    shared point S (65) | proof that S is R times the target's private key (64)
 * </pre>
 *
 * The source proves that it knows the scalar of R, bound to the run, itself, the target, its
 * dealing and the encrypted bytes. A target opens a ciphertext only if that proof holds, so the
 * opening tells nothing that the source did not know, even if it copied or multiplied another
 * source's point. A ciphertext with a bad proof needs no opening to convict its sender.
 *
 * <p>The caller must verify that the source signed the header, the dealing, the target and the
 * ciphertext together, and that the dealing passed {@link Resharing#check}.
 *
 * <p>Secrets: sub-shares and private keys, inside the engine. Thread-safe.
 */
public final class SubShareChannel {
  private static final int OPENING_BYTES = P256.POINT_BYTES + SecretScalar.PROOF_BYTES;

  private final ResharePlan plan;
  private final ReshareDealing dealing;
  private final int target;
  private final Octets targetKey;
  private final SecretArithmetic engine;
  private final byte[] binding;

  /**
   * Creates the channel from a dealing's source to a target.
   *
   * @param header the hash of the run's header
   * @param target index in the new sharing, from 1
   * @param targetKey the target's {@link SubShareKey#spki()} in this run
   * @throws IllegalArgumentException if that is not a P-256 public key
   */
  public SubShareChannel(
      ResharePlan plan,
      Octets header,
      ReshareDealing dealing,
      int target,
      Octets targetKey,
      SecretArithmetic engine) {
    AgreementKey.point(targetKey.toByteArray());
    this.plan = plan;
    this.dealing = dealing;
    this.target = target;
    this.targetKey = targetKey;
    this.engine = engine;
    this.binding =
        new Enc()
            .text("countersign/sub-shares")
            .octets(plan.digest())
            .octets(header)
            .number(dealing.source())
            .octets(dealing.encode(plan))
            .number(target)
            .octets(targetKey)
            .sha256()
            .toByteArray();
  }

  /** Returns the exact length of a ciphertext. */
  public static int sealedBytes(ResharePlan plan) {
    return P256.POINT_BYTES
        + SecretSealing.sealedBytes(plan.phf().size(), plan.subShareBits())
        + SecretScalar.PROOF_BYTES;
  }

  /** Encrypts the target's sub-shares; the caller closes them. */
  public Octets seal(SecretList subShares) {
    try (SecretInteger ephemeral = SecretScalar.generate(engine);
        AgreementKey agreement = SecretScalar.agreementKey(ephemeral)) {
      byte[] point = AgreementKey.point(agreement.spki());
      try (DerivedKey key = agreement.secretWith(targetKey.toByteArray(), point, binding)) {
        byte[] body = join(point, SecretSealing.seal(key, nonce(), binding, subShares.secrets()));
        List<byte[]> bases = List.of(SecretScalar.generator());
        byte[] context = join(binding, body);
        return Octets.of(
            join(body, SecretScalar.prove(ephemeral, bases, List.of(point), context, engine)));
      }
    }
  }

  /**
   * Decrypts the sub-shares into the engine and checks them against the dealing.
   *
   * @return one per row; the caller closes them
   * @throws CheckFailed {@code reshare:sealed}, {@code reshare:range} or {@code reshare:share},
   *     blaming the source; {@link #complain} then gives the evidence
   * @throws IllegalArgumentException if the key is not the target's
   */
  public SecretList open(SubShareKey key, Octets sealed) {
    if (!key.spki().equals(targetKey)) {
      throw new IllegalArgumentException("the key is not that of device " + target);
    }
    Parts parts = parse(sealed).orElseThrow(this::malformed);
    try (AgreementKey own = SecretScalar.agreementKey(key.secret());
        DerivedKey shared =
            own.secretWith(
                IdentityPublicKey.fromPoint(parts.point()).spki(), parts.point(), binding)) {
      return checked(shared, parts);
    }
  }

  /**
   * Returns the opening of a ciphertext that {@link #open} rejects. It has no bytes if anyone can
   * see the fault without it.
   *
   * @throws IllegalArgumentException if the sub-shares are right, since those are never revealed
   */
  public Octets complain(SubShareKey key, Octets sealed) {
    if (!fails(() -> open(key, sealed))) {
      throw new IllegalArgumentException("the sub-shares are right, so they stay secret");
    }
    return parse(sealed).map(parts -> opening(key, parts.point())).orElse(Octets.EMPTY);
  }

  /** Computes the shared point and its proof. */
  Octets opening(SubShareKey key, byte[] point) {
    byte[] shared = SecretScalar.times(key.secret(), point);
    byte[] proof =
        SecretScalar.prove(key.secret(), bases(point), multiples(shared), binding, engine);
    return Octets.of(join(shared, proof));
  }

  /**
   * Judges a complaint without any secret.
   *
   * @return true if the source cheated; false if the complaint is unfounded, which is the target's
   *     fault
   */
  public boolean upholds(Octets sealed, Octets opening) {
    Optional<Parts> parsed = parse(sealed);
    if (parsed.isEmpty()) {
      return true;
    }
    if (opening.length() != OPENING_BYTES) {
      return false;
    }
    Parts parts = parsed.get();
    byte[] shared = Arrays.copyOf(opening.toByteArray(), P256.POINT_BYTES);
    byte[] proof = Arrays.copyOfRange(opening.toByteArray(), P256.POINT_BYTES, OPENING_BYTES);
    if (!SecretScalar.verifies(proof, bases(parts.point()), multiples(shared), binding)) {
      return false;
    }
    byte[] x = Arrays.copyOfRange(shared, 1, 1 + P256.SCALAR_BYTES);
    try (DerivedKey key = DerivedKey.of(Hkdf.derive(x, parts.point(), binding))) {
      return fails(() -> checked(key, parts));
    }
  }

  private static List<byte[]> bases(byte[] point) {
    return List.of(SecretScalar.generator(), point);
  }

  private List<byte[]> multiples(byte[] shared) {
    return List.of(AgreementKey.point(targetKey.toByteArray()), shared);
  }

  private boolean fails(Supplier<SecretList> opened) {
    try {
      opened.get().close();
      return false;
    } catch (CheckFailed wrong) {
      if (wrong.culprit().isEmpty()) {
        throw wrong;
      }
      return true;
    }
  }

  private SecretList checked(DerivedKey key, Parts parts) {
    SecretList subShares;
    try {
      subShares =
          SecretSealing.open(key, nonce(), binding, parts.body(), plan.subShareBits(), engine)
              .orElseThrow(this::malformed);
    } catch (IllegalArgumentException tooLong) {
      throw new CheckFailed(
          "reshare:range",
          "a sub-share exceeds " + plan.subShareBits() + " bits",
          dealing.source());
    }
    try {
      new Resharing(plan, engine).checkSubShares(dealing, target, subShares);
      return subShares;
    } catch (CheckFailed wrong) {
      subShares.close();
      throw wrong;
    }
  }

  /** A ciphertext whose sender knows the scalar of its point. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Parts(byte[] point, byte[] body) {}

  private Optional<Parts> parse(Octets sealed) {
    if (sealed.length() != sealedBytes(plan)) {
      return Optional.empty();
    }
    byte[] bytes = sealed.toByteArray();
    int proofAt = bytes.length - SecretScalar.PROOF_BYTES;
    byte[] point = Arrays.copyOf(bytes, P256.POINT_BYTES);
    return SecretScalar.verifies(
            Arrays.copyOfRange(bytes, proofAt, bytes.length),
            List.of(SecretScalar.generator()),
            List.of(point),
            join(binding, Arrays.copyOf(bytes, proofAt)))
        ? Optional.of(new Parts(point, Arrays.copyOfRange(bytes, P256.POINT_BYTES, proofAt)))
        : Optional.empty();
  }

  private CheckFailed malformed() {
    return new CheckFailed(
        "reshare:sealed",
        "the sub-shares for device " + target + " cannot be decrypted",
        dealing.source());
  }

  /** Each key encrypts once, so the nonce is constant. */
  private static byte[] nonce() {
    return new byte[ShareFile.NONCE_BYTES];
  }

  private static byte[] join(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }
}
