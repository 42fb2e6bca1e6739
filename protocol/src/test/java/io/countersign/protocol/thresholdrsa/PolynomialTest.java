package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.thresholdrsa.CombineResult.Combined;
import io.countersign.protocol.thresholdrsa.CombineResult.NeedsProofs;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests dealing, checking and signing with keys that a polynomial shares among many devices. */
class PolynomialTest {
  private static final PublicRecord RECORD = TestVectors.POLY_3_5.record();

  private final SecretArithmetic engine = Engines.best();
  private final SecureRandom random = new SecureRandom();

  @ParameterizedTest
  @CsvSource({"10, 20", "32, 63"})
  void manyDevicesSignAndTheCheatsAreNamed(int t, int n) {
    Threshold threshold = new Threshold(t, n);
    List<Integer> signers = threshold.trials().get(n - t / 2);
    Dealer dealer = new Dealer(engine, random);
    try (Dealing dealing =
        dealer.deal(InsecureTestPrimes.first(), threshold, java.util.Set.of(Family.POLY))) {
      PublicRecord record = dealing.record(Family.POLY);
      SessionHeader header = header(record, signers);
      EncodedMessage em = record.encode(header);
      Combiner combiner = new Combiner(record, engine::powPublic);
      List<PartialSignature> partials = new ArrayList<>();
      Map<Integer, ProofOfCorrectness> proofs = new HashMap<>();
      for (int device : signers) {
        try (KeyShare share = dealing.share(Family.POLY, device).load(engine)) {
          share.checkAgainst(record);
          PartialSigner signer = new PartialSigner(record, share, engine, random);
          partials.add(signer.partial(header, em));
          proofs.put(device, signer.prove(header, em));
        }
      }

      CombineResult result = combiner.combine(header, em, partials);

      Octets signature = ((Combined) result).signature().octets();
      assertThat(signature).isEqualTo(undivided(em));
      List<Integer> cheats = List.of(signers.get(0), signers.get(t / 2));
      partials.replaceAll(
          p -> cheats.contains(p.device()) ? new PartialSignature(p.device(), record.v()) : p);
      assertThat(combiner.combine(header, em, partials)).isInstanceOf(NeedsProofs.class);
      assertThat(combiner.blame(header, em, partials, proofs).culprits())
          .extracting(Culprit::device)
          .isEqualTo(cheats);
    }
  }

  /** Returns the signature of the undivided key. */
  private static Octets undivided(EncodedMessage em) {
    SafePrimes primes = InsecureTestPrimes.first();
    BigInteger lambda = ImportedKey.lambda(primes.p(), primes.q());
    BigInteger d = BigInteger.valueOf(Dealer.PUBLIC_EXPONENT).modInverse(lambda);
    return Octets.of(BigEndian.encode(em.x().modPow(d, em.modulus()), 256));
  }

  @Test
  void refusesAShareThatIsNotOnThePolynomial() {
    SignedQuadraticResidues group =
        new SignedQuadraticResidues(RECORD.modulus(), ModularPower.JAVA);
    for (int device = 1; device <= 5; device++) {
      List<BigInteger> values = values();
      values.set(device - 1, group.multiply(values.get(device - 1), RECORD.v()));
      CheckFailed failed =
          Checks.assertFails("record", () -> with(values).check(ModularPower.JAVA));
      assertThat(failed.detail()).contains("not on one polynomial of degree 2");
    }
  }

  /** Changing the constant term shifts all shares equally, so they stay on a polynomial. */
  @Test
  void refusesAPolynomialThatIsNotTheExponentAtZero() {
    SignedQuadraticResidues group =
        new SignedQuadraticResidues(RECORD.modulus(), ModularPower.JAVA);
    List<BigInteger> values = values();
    values.replaceAll(value -> group.multiply(value, RECORD.v()));

    CheckFailed failed = Checks.assertFails("record", () -> with(values).check(ModularPower.JAVA));
    assertThat(failed.detail()).contains("not d at 0");
  }

  /** With a constant polynomial every device would hold d, yet the value at 0 would be correct. */
  @Test
  void refusesAPolynomialThatFewerDevicesWouldBeEnoughFor() {
    SignedQuadraticResidues group =
        new SignedQuadraticResidues(RECORD.modulus(), ModularPower.JAVA);
    BigInteger three = BigInteger.valueOf(3);
    BigInteger end =
        group.product(values().subList(0, 3), List.of(three, three.negate(), BigInteger.ONE));

    List<BigInteger> values = new ArrayList<>(Collections.nCopies(5, end));
    CheckFailed failed = Checks.assertFails("record", () -> with(values).check(ModularPower.JAVA));
    assertThat(failed.detail()).contains("fewer than 3 shares");
  }

  @Test
  void refusesAnotherDeltaAndMoreOrFewerValues() {
    Checks.assertFails(
        "record",
        () -> with(values(), BigInteger.ONE, RECORD.publicExponent()).check(ModularPower.JAVA));
    Checks.assertFails("record", () -> with(values().subList(0, 4)));
    // With e = 3 and five devices there is no way back from W to a signature.
    CheckFailed failed =
        Checks.assertFails(
            "record", () -> with(values(), RECORD.delta(), 3).check(ModularPower.JAVA));
    assertThat(failed.detail()).contains("e has a factor up to n");
  }

  @Test
  void aHeaderNamesNoRow() {
    SessionHeader good = header(RECORD, List.of(1, 3, 5));

    assertThat(good.row()).isEqualTo(Enc.NONE);
    RECORD.checkHeader(good);
    for (int row : new int[] {0, 1, -2}) {
      Checks.assertFails("header:row", () -> RECORD.checkHeader(withRow(good, row)));
    }
    PublicRecord add = TestVectors.ADD_3_5.record();
    SessionHeader rows = header(add, List.of(1, 3, 5));
    Checks.assertFails("header:row", () -> add.checkHeader(withRow(rows, Enc.NONE)));
  }

  @Test
  void theFamilyForParallelSigningSuitsTheDevices() {
    assertThat(Family.forParallel(new Threshold(4, 7))).isEqualTo(Family.ADD);
    assertThat(Family.forParallel(new Threshold(2, 16))).isEqualTo(Family.ADD);
    assertThat(Family.forParallel(new Threshold(9, 16))).isEqualTo(Family.POLY);
    assertThat(Family.forParallel(new Threshold(2, 17))).isEqualTo(Family.POLY);
  }

  @Test
  void everyDeviceIsTriedWhereTheSetsAreTooManyToList() {
    Threshold many = new Threshold(10, 20);

    assertThatIllegalStateException().isThrownBy(many::signers);
    assertThat(many.trials()).hasSize(20).allSatisfy(set -> assertThat(set).hasSize(10).isSorted());
    assertThat(many.trials().stream().flatMap(List::stream).distinct())
        .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, 20).boxed().toList());
    assertThat(new Threshold(2, 3).trials()).isEqualTo(new Threshold(2, 3).signers());
  }

  private static SessionHeader header(PublicRecord record, List<Integer> signers) {
    return new SessionHeader(
        record.keyId(),
        0,
        new SessionId(Octets.of(new byte[32])),
        SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
        Octets.of(new byte[32]),
        Octets.EMPTY,
        SigningMode.PARALLEL,
        record.phf().rowsSeparating(signers).get(0),
        signers);
  }

  private static SessionHeader withRow(SessionHeader h, int row) {
    return new SessionHeader(
        h.keyId(),
        h.epoch(),
        h.sessionId(),
        h.alg(),
        h.dochash(),
        h.salt(),
        h.mode(),
        row,
        h.signers());
  }

  private static List<BigInteger> values() {
    return new ArrayList<>(RECORD.verificationValues().get(0));
  }

  private static PublicRecord with(List<BigInteger> values) {
    return with(values, RECORD.delta(), RECORD.publicExponent());
  }

  private static PublicRecord with(List<BigInteger> values, BigInteger delta, int e) {
    return new PublicRecord(
        Family.POLY,
        RECORD.modulus(),
        e,
        RECORD.threshold(),
        0,
        BigInteger.ONE,
        delta,
        RECORD.shareBits(),
        RECORD.dBits(),
        RECORD.v(),
        List.of(values),
        RECORD.phf(),
        RECORD.pub(),
        Optional.empty());
  }
}
