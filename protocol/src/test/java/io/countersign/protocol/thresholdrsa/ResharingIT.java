package io.countersign.protocol.thresholdrsa;

import static io.countersign.protocol.thresholdrsa.Checks.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.PublicRecordEntry;
import java.io.IOException;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ResharingIT {
  private final SecretArithmetic engine = Engines.best();

  @ParameterizedTest
  @CsvSource({"ADD, true", "POLY, true", "PLAIN, true", "ADD, false", "POLY, false"})
  void theSignatureStaysThroughChangesOfThresholdAndDevices(Family family, boolean best) {
    SharedKey key = SharedKey.dealt(family, 2, 3, best ? engine : Engines.named("java"));
    Octets signature = key.sign(List.of(1, 2));

    for (Threshold to : List.of(new Threshold(3, 5), new Threshold(3, 7), new Threshold(2, 3))) {
      key = key.reshared(to.t(), to.n());
      for (List<Integer> signers :
          family == Family.PLAIN ? List.of(key.lastDevices()) : to.signers()) {
        assertThat(key.sign(signers)).as("%s by %s", to, signers).isEqualTo(signature);
      }
    }
  }

  @Test
  void anAdditiveKeyBecomesAPolynomialBeyondSixteenDevicesAndCanShrinkAgain() {
    SharedKey key = SharedKey.dealt(Family.ADD, 2, 3, engine);
    Octets signature = key.sign(List.of(1, 2));

    SharedKey large = key.reshared(2, 3).reshared(9, 17);
    SharedKey small = large.reshared(2, 2);

    assertThat(large.record().family()).isEqualTo(Family.POLYZ);
    assertThat(large.sign(large.lastDevices())).isEqualTo(signature);
    assertThat(small.sign(List.of(1, 2))).isEqualTo(signature);
    assertThat(small.record().sigma()).isEqualTo(large.record().sigma());
  }

  @Test
  void aPolynomialOfHighDegreeFitsIntoFewDevices() {
    SharedKey key = SharedKey.dealt(Family.POLY, 9, 12, engine);

    assertThat(key.reshared(2, 2).sign(List.of(1, 2))).isEqualTo(key.sign(key.lastDevices()));
  }

  @ParameterizedTest
  @EnumSource(names = {"ADD", "POLY"})
  void sharesAndRemaindersDoNotGrowWithEpochs(Family family) {
    SharedKey key = SharedKey.dealt(family, 3, 5, engine).reshared(3, 5);
    int bits = key.record().shareBits();

    for (int epoch = 2; epoch <= 12; epoch++) {
      key = key.reshared(3, 5);
      assertThat(key.record().shareBits()).isEqualTo(bits);
      assertThat(key.share(1).secret(0).bits()).isEqualTo(bits);
      assertThat(key.record().pub()).allMatch(pub -> pub.bitLength() <= bits + 2);
    }
  }

  /** Tries every way to fill the t places of an attempt with two old and two new shares. */
  @ParameterizedTest
  @EnumSource(names = {"ADD", "POLY"})
  void tooFewOldAndTooFewNewSharesDoNotSignTogether(Family family) {
    SharedKey old = SharedKey.dealt(family, 3, 4, engine).reshared(3, 4);
    SharedKey next = old.reshared(3, 4);

    for (SharedKey epoch : List.of(old, next)) {
      for (List<Integer> signers : epoch.record().threshold().signers()) {
        SessionHeader header = epoch.header(signers);
        EncodedMessage em = epoch.record().encode(header);
        for (int isNew = 0; isNew < 8; isNew++) {
          List<PartialSignature> partials = new ArrayList<>();
          for (int i = 0; i < 3; i++) {
            SharedKey from = (isNew >> i & 1) == 1 ? next : old;
            partials.add(from.signer(signers.get(i)).partial(from.header(signers), em));
          }
          boolean unmixed = isNew == (epoch.equals(next) ? 7 : 0);
          CombineResult result = new Combiner(epoch.record()).combine(header, em, partials);
          assertThat(result instanceof CombineResult.Combined).isEqualTo(unmixed);
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ADD", "POLY", "PLAIN"})
  void proofsNameAWrongPartialSignatureInALaterEpoch(Family family) {
    SharedKey key = SharedKey.dealt(family, 2, 2, engine).reshared(2, 2);
    SessionHeader header = key.header(List.of(1, 2));
    EncodedMessage em = key.record().encode(header);
    key.share(1).prepareProof(key.record(), engine);
    PartialSignature right = key.signer(1).partial(header, em);

    Blame blame =
        new Combiner(key.record())
            .blame(
                header,
                em,
                List.of(right, new PartialSignature(2, right.y())),
                Map.of(1, key.signer(1).prove(header, em), 2, key.signer(2).prove(header, em)));

    assertThat(blame.culprits()).containsExactly(new Culprit(2, "proof:challenge"));
  }

  @ParameterizedTest
  @EnumSource(names = {"ADD", "POLY"})
  void aWrongDealingOrSubShareNamesItsSender(Family family) {
    SharedKey key = SharedKey.dealt(family, 2, 3, engine);
    ResharePlan plan = key.plan(2, 2);
    Resharing resharing = new Resharing(plan, engine);
    SubShares dealt = resharing.deal(key.share(3));
    List<BigInteger> remainders = dealt.dealing().remainders();
    List<List<BigInteger>> commitments = dealt.dealing().commitments();
    SecretList zero = SecretList.generate(1, row -> engine.load(new byte[1], 8));
    List<BigInteger> huge = List.of(BigInteger.ONE.shiftLeft(plan.remainderBits()));
    List<BigInteger> outside = List.of(BigInteger.ZERO, BigInteger.ONE);

    List<CheckFailed> failures =
        List.of(
            refused("reshare:sum", resharing, List.of(remainders.get(0).negate()), commitments),
            refused("reshare:range", resharing, huge, commitments),
            refused("reshare:range", resharing, remainders, List.of(outside)),
            refused("reshare:length", resharing, List.of(), commitments),
            assertFails("reshare:length", () -> ReshareDealing.decode(plan, 3, Octets.EMPTY)),
            assertFails("reshare:share", () -> resharing.checkSubShares(dealt.dealing(), 1, zero)),
            assertFails(
                "reshare:share", () -> resharing.checkSubShares(dealt.dealing(), 1, dealt.of(2))));

    assertThat(failures).allSatisfy(failed -> assertThat(failed.culprit()).hasValue(3));
    assertFails(
        "reshare:sum", () -> resharing.check(new ReshareDealing(2, remainders, commitments)));
    assertFails("reshare:plan", () -> resharing.deal(key.share(1)));
    assertFails("reshare:plan", () -> resharing.record(List.of(dealt.dealing(), dealt.dealing())));
  }

  private static CheckFailed refused(
      String check, Resharing resharing, List<BigInteger> rest, List<List<BigInteger>> values) {
    return assertFails(check, () -> resharing.check(new ReshareDealing(3, rest, values)));
  }

  @Test
  void refusesPlansThatCannotWork() {
    PublicRecord add = TestVectors.ADD_2_3.record();
    Threshold to = add.threshold();
    List<Integer> two = List.of(1, 2);

    assertFails("reshare:plan", () -> ResharePlan.of(add, two, 0, Family.ADD, to, 0));
    assertFails("reshare:plan", () -> ResharePlan.of(add, two, 0, Family.PLAIN, to, 1));
    assertFails(
        "reshare:plan", () -> ResharePlan.of(add, two, 0, Family.ADD, new Threshold(2, 17), 1));
    assertFails("reshare:plan", () -> ResharePlan.targetFamily(Family.MULT, to));
    assertFails("header:signers", () -> ResharePlan.of(add, List.of(1), 0, Family.ADD, to, 1));
    assertFails("header:row", () -> ResharePlan.of(add, List.of(1, 3), 0, Family.ADD, to, 1));
    assertThat(ResharePlan.of(add, two, 0, Family.ADD, to, 7).digest())
        .isNotEqualTo(ResharePlan.of(add, two, 0, Family.ADD, to, 8).digest());
  }

  @ParameterizedTest
  @EnumSource(names = {"ADD", "POLY"})
  void refusesASuccessorWithOtherConstants(Family family) {
    SharedKey key = SharedKey.dealt(family, 2, 3, engine);
    PublicRecord old = key.record();
    PublicRecord next = key.reshared(2, 3).record();
    BigInteger sigma = next.sigma();
    int bits = next.shareBits();
    BigInteger pub = next.pub().get(0);
    Consumer<PublicRecord> successor = other -> ResharePlan.checkSuccessor(old, other);

    assertFails("reshare:plan", () -> successor.accept(old));
    assertFails("reshare:plan", () -> successor.accept(TestVectors.POLYZ_2_3.record()));
    assertFails("reshare:plan", () -> successor.accept(with(next, sigma.shiftLeft(1), bits, pub)));
    assertFails("reshare:plan", () -> successor.accept(with(next, sigma, bits + 1, pub)));
    assertFails("record", () -> successor.accept(with(next, sigma, bits, pub.shiftLeft(200))));
    assertFails(
        "record", () -> with(next, sigma, bits, pub.add(BigInteger.ONE)).check(ModularPower.JAVA));
    assertFails("record", () -> with(next, sigma, bits + 100, pub).check(ModularPower.JAVA));
    assertFails("record", () -> with(next, sigma.shiftLeft(1), bits, pub).check(ModularPower.JAVA));
  }

  private static PublicRecord with(PublicRecord of, BigInteger sigma, int bits, BigInteger pub) {
    List<BigInteger> remainders = new ArrayList<>(of.pub());
    remainders.set(0, pub);
    return new PublicRecord(
        of.family(),
        of.modulus(),
        of.publicExponent(),
        of.threshold(),
        of.epoch(),
        sigma,
        of.delta(),
        bits,
        of.dBits(),
        of.v(),
        of.verificationValues(),
        of.phf(),
        remainders,
        Optional.empty());
  }

  @ParameterizedTest
  @EnumSource(names = {"ADD", "POLY"})
  void theJsonFormStaysWithinItsEstimateAndKeepsLongNegativeRemainders(Family family)
      throws IOException {
    SharedKey key = SharedKey.dealt(family, 2, 3, engine);
    PublicRecord next = key.reshared(3, 7).record();
    int bytes = new ObjectMapper().writeValueAsBytes(PublicRecordEntry.of(next)).length;
    BigInteger longest = BigInteger.ONE.shiftLeft(ReshareSizes.SHARE_BITS_MAX).negate();
    PublicRecord large = with(next, next.sigma(), next.shareBits(), longest);

    assertThat(ResharePlan.recordBytes(key.record(), next.threshold())).isBetween(bytes, 2 * bytes);
    assertThat(PublicRecordEntry.of(large).toRecord()).isEqualTo(large);
  }

  @Test
  void theTrialOfAPlainKeyFindsAFactorOfSmallOrderAndNamesAWrongAnswer() {
    SharedKey key = SharedKey.dealt(Family.PLAIN, 2, 2, engine).reshared(2, 3);
    PublicRecord record = key.record();
    TrialSignature trial = new TrialSignature(record, engine);
    Map<Integer, Octets> answers = new HashMap<>();
    key.shares().forEach(s -> answers.put(s.device(), trial.answer(s, new SecureRandom())));
    Octets first = trial.answer(key.share(1), new SecureRandom());
    Octets third = trial.answer(key.share(3), new SecureRandom());
    byte[] negated = third.toByteArray();
    int k = record.modulusOctets();
    BigInteger y = new BigInteger(1, negated, 0, k);
    System.arraycopy(BigEndian.encode(record.modulus().subtract(y), k), 0, negated, 0, k);

    trial.check(answers);
    trial.check(Map.of(1, first, 3, third));

    assertFails("reshare:trial", () -> trial.check(Map.of(1, first)));
    answers.put(3, Octets.of(negated));
    assertThat(assertFails("reshare:trial", () -> trial.check(answers)).culprit()).isEmpty();
    answers.remove(1);
    assertThat(assertFails("reshare:trial", () -> trial.check(answers)).culprit()).isEmpty();
    assertThat(
            assertFails("reshare:trial", () -> trial.check(Map.of(1, first, 2, first))).culprit())
        .hasValue(2);
  }
}
