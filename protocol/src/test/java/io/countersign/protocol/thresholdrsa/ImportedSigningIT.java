package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.thresholdrsa.CombineResult.BadPartials;
import io.countersign.protocol.thresholdrsa.CombineResult.Combined;
import io.countersign.protocol.thresholdrsa.CombineResult.NeedsProofs;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.SecureRandom;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a shared imported key gives the same signatures as the original, in both groups. */
class ImportedSigningIT {
  private static final byte[] DOCUMENT = "a document".getBytes(StandardCharsets.US_ASCII);
  private static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final Threshold THRESHOLD = new Threshold(2, 3);
  private static final List<Integer> SIGNERS = List.of(1, 3);

  private final PlainArithmetic engine = PlainArithmetic.leaking();
  private final SecureRandom random = new SecureRandom();

  static Stream<RSAPrivateCrtKeySpec> keys() {
    return Stream.of(InsecureExistingKeys.blum(), InsecureExistingKeys.plain());
  }

  /** One imported key, one document, the values of {@link #SIGNERS}. */
  private final class Attempt {
    final RSAPrivateCrtKeySpec key;
    final Dealing dealing;
    final PublicRecord record;
    final SessionHeader header;
    final EncodedMessage em;

    Attempt(RSAPrivateCrtKeySpec key) {
      this(key, SIGNERS);
    }

    Attempt(RSAPrivateCrtKeySpec key, List<Integer> signers) {
      this.key = key;
      ImportedKey imported = ImportedKey.of(key);
      this.dealing = new Dealer(engine, random).deal(imported, THRESHOLD, imported.families());
      this.record = dealing.records().values().iterator().next();
      this.header =
          new SessionHeader(
              record.keyId(),
              0,
              new SessionId(Octets.of(new byte[32])),
              ALGORITHM,
              Octets.of(Digests.of(ALGORITHM.hashAlgorithm()).digest(DOCUMENT)),
              Octets.EMPTY,
              SigningMode.PARALLEL,
              record.phf().rowsSeparating(signers).get(0),
              signers);
      this.em = record.encode(header);
    }

    PartialSigner signer(int device) {
      KeyShare share = dealing.share(record.family(), device).load(engine);
      share.checkAgainst(record);
      return new PartialSigner(record, share, engine, random);
    }

    List<PartialSignature> partials() {
      List<PartialSignature> partials = new ArrayList<>();
      header.signers().forEach(device -> partials.add(signer(device).partial(header, em)));
      return partials;
    }

    Map<Integer, ProofOfCorrectness> proofs() {
      Map<Integer, ProofOfCorrectness> proofs = new HashMap<>();
      header.signers().forEach(device -> proofs.put(device, signer(device).prove(header, em)));
      return proofs;
    }

    List<PartialSignature> with(int device, BigInteger y) {
      return partials().stream()
          .map(right -> right.device() == device ? new PartialSignature(device, y) : right)
          .toList();
    }

    BigInteger right(int device) {
      return signer(device).partial(header, em).y();
    }
  }

  @ParameterizedTest
  @MethodSource("keys")
  void everySubsetMakesTheSignatureOfTheUndividedKey(RSAPrivateCrtKeySpec key)
      throws GeneralSecurityException {
    for (List<Integer> signers : List.of(List.of(1, 2), List.of(1, 3), List.of(2, 3))) {
      Attempt attempt = new Attempt(key, signers);
      attempt.record.checkSizes();

      CombineResult result =
          new Combiner(attempt.record).combine(attempt.header, attempt.em, attempt.partials());

      assertThat(((Combined) result).signature().octets()).isEqualTo(undivided(key));
    }
  }

  @ParameterizedTest
  @MethodSource("keys")
  void aWrongValueIsBlamedByItsProof(RSAPrivateCrtKeySpec key) {
    Attempt attempt = new Attempt(key);
    Combiner combiner = new Combiner(attempt.record);
    BigInteger square = attempt.right(3).modPow(BigInteger.TWO, key.getModulus());
    List<PartialSignature> partials =
        attempt.with(3, attempt.record.group(ModularPower.JAVA).reduce(square));

    assertThat(combiner.combine(attempt.header, attempt.em, partials))
        .isInstanceOf(NeedsProofs.class);
    assertThat(combiner.blame(attempt.header, attempt.em, partials, attempt.proofs()).culprits())
        .containsExactly(new Culprit(3, "proof:challenge"));
  }

  @Test
  void aPlainValueMustBeAUnitBelowN() {
    Attempt attempt = new Attempt(InsecureExistingKeys.plain());
    BigInteger n = attempt.key.getModulus();
    BigInteger y = attempt.right(1);
    Map<BigInteger, String> bad =
        Map.of(
            BigInteger.ZERO,
            "partial:range",
            n,
            "partial:range",
            y.add(n),
            "partial:range",
            y.negate(),
            "partial:range",
            attempt.key.getPrimeP(),
            "partial:unit");

    bad.forEach((value, check) -> {
      Combiner combiner = new Combiner(attempt.record);
      List<PartialSignature> partials = attempt.with(1, value);
      assertThat(combiner.combine(attempt.header, attempt.em, partials))
          .isEqualTo(new BadPartials(List.of(new Culprit(1, check))));
      // The square of y + N is that of y, so its proof holds.
      assertThat(combiner.blame(attempt.header, attempt.em, partials, attempt.proofs()).culprits())
          .containsExactly(new Culprit(1, check));
    });
  }

  /**
   * Shows the known limit of family plain: someone who knows an element of order 3, as the key's
   * creator may, can send a wrong value, and one proof in three then passes.
   */
  @Test
  void aFactorOfSmallOrderPassesProofsInFamilyPlainAndNobodyIsBlamed() {
    Attempt attempt = new Attempt(InsecureExistingKeys.plain());
    assertThat(attempt.record.family().robust()).isFalse();
    Combiner combiner = new Combiner(attempt.record);
    BigInteger wrong = attempt.right(3).multiply(thirdRootOfOne(attempt.key));
    BigInteger y = wrong.mod(attempt.key.getModulus());
    List<PartialSignature> partials = attempt.with(3, y);
    Map<Integer, ProofOfCorrectness> proofs = attempt.proofs();
    proofs.put(3, lucky(attempt, 3, y));

    assertThat(combiner.combine(attempt.header, attempt.em, partials))
        .isInstanceOf(NeedsProofs.class);
    assertThat(combiner.blame(attempt.header, attempt.em, partials, proofs))
        .isEqualTo(new Blame(List.of(), List.of()));
  }

  /** Tries until the challenge is a multiple of 3. */
  private ProofOfCorrectness lucky(Attempt attempt, int device, BigInteger y) {
    PublicRecord record = attempt.record;
    CorrectnessStatement statement =
        CorrectnessStatement.ofSession(
            record.group(ModularPower.JAVA),
            record,
            attempt.header,
            device,
            PartialSigner.PARALLEL_HOP,
            record.base(attempt.em),
            y);
    try (KeyShare share = attempt.dealing.share(Family.PLAIN, device).load(engine)) {
      while (true) {
        try {
          return statement.prove(share.secret(attempt.header.row()), engine);
        } catch (CheckFailed unlucky) {
          assertThat(unlucky.check()).isEqualTo("proof:own");
        }
      }
    }
  }

  /** A number that is 1 modulo q and of order 3 modulo p. */
  private static BigInteger thirdRootOfOne(RSAPrivateCrtKeySpec key) {
    BigInteger p = key.getPrimeP();
    BigInteger third = p.subtract(BigInteger.ONE).divide(BigInteger.valueOf(3));
    BigInteger base = BigInteger.TWO;
    while (base.modPow(third, p).equals(BigInteger.ONE)) {
      base = base.add(BigInteger.ONE);
    }
    BigInteger root = base.modPow(third, p);
    BigInteger q = key.getPrimeQ();
    BigInteger step = root.subtract(BigInteger.ONE).multiply(q.modInverse(p)).mod(p);
    return BigInteger.ONE.add(q.multiply(step));
  }

  private static Octets undivided(RSAPrivateCrtKeySpec key) throws GeneralSecurityException {
    java.security.Signature whole = java.security.Signature.getInstance("SHA256withRSA");
    whole.initSign(KeyFactory.getInstance("RSA").generatePrivate(key));
    whole.update(DOCUMENT);
    return Octets.of(whole.sign());
  }
}
