package io.countersign.protocol.thresholdrsa;

import static io.countersign.protocol.testing.Variants.with;
import static io.countersign.protocol.thresholdrsa.Checks.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.Engines;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The bounds of a dealing, of a successor and of a trial, each on its own. */
class ResharingChecksTest {
  private static final SecretArithmetic ENGINE = Engines.best();
  private static final SharedKey KEY = SharedKey.dealt(Family.ADD, 2, 2, ENGINE);
  private static final ResharePlan PLAN = KEY.plan(2, 2);
  private static final Resharing RESHARING = new Resharing(PLAN, ENGINE);
  private static final SubShares DEALT = RESHARING.deal(KEY.share(1));
  private static final ReshareDealing DEALING = DEALT.dealing();
  private static final SharedKey PLAIN = SharedKey.dealt(Family.PLAIN, 2, 2, ENGINE);
  private static final SharedKey POLY = SharedKey.dealt(Family.POLY, 2, 3, ENGINE);
  private static final PublicRecord POLYZ = POLY.reshared(2, 3).record();

  private static SecretList ones(int count, int bits) {
    return SecretList.generate(
        count, row -> ENGINE.load(BigEndian.encode(BigInteger.ONE, (bits + 7) / 8), bits));
  }

  /** Returns the sharing with other constants; the arguments are in the constructor's order. */
  private static PublicRecord polyz(int e, BigInteger delta, int moreBits, BigInteger v) {
    PublicRecord r = POLYZ;
    return new PublicRecord(
        r.family(),
        r.modulus(),
        e,
        r.threshold(),
        r.epoch(),
        r.sigma(),
        delta,
        r.shareBits() + moreBits,
        r.dBits() + moreBits,
        v,
        r.verificationValues(),
        r.phf(),
        r.pub(),
        Optional.empty());
  }

  @Test
  void aDealingHasItsRowsAndRemaindersUpToTheLimit() {
    List<BigInteger> one = DEALING.commitments().get(0).subList(0, 1);
    BigInteger largest = BigInteger.ONE.shiftLeft(PLAN.remainderBits()).subtract(BigInteger.ONE);
    assertFails("reshare:length", () -> RESHARING.check(with(DEALING, "commitments", List.of())));
    assertFails(
        "reshare:length", () -> RESHARING.check(with(DEALING, "commitments", List.of(one))));
    assertFails(
        "reshare:sum", () -> RESHARING.check(with(DEALING, "remainders", List.of(largest))));
  }

  @Test
  void subSharesHaveTheirNumberLengthAndTarget() {
    int bits = PLAN.subShareBits();
    assertFails("reshare:share", () -> RESHARING.checkSubShares(DEALING, 1, ones(1, bits)));
    assertFails("reshare:range", () -> RESHARING.checkSubShares(DEALING, 1, ones(2, bits)));
    assertFails("reshare:range", () -> RESHARING.checkSubShares(DEALING, 1, ones(1, bits + 1)));
    assertFails("reshare:plan", () -> DEALT.of(0));
    assertFails("reshare:plan", () -> DEALT.of(3));
    assertThat(
            assertFails(
                "share:value", () -> RESHARING.share(KEY.record(), 1, List.of(DEALT.of(1)))))
        .hasMessageContaining("of 2 sources");
  }

  @Test
  void aSuccessorKeepsThePublicKeyAndHasLengthsThatFollow() {
    int e = POLYZ.publicExponent();
    BigInteger delta = POLYZ.delta();
    BigInteger v = POLYZ.v();
    Map.of(
            polyz(3, delta, 0, v),
            "another public key",
            polyz(e, delta, 0, BigInteger.TWO),
            "another public key",
            polyz(e, delta.shiftLeft(2), 0, v),
            "sigma or delta",
            polyz(e, delta, -100, v),
            "lengths",
            polyz(e, delta, 100, v),
            "lengths")
        .forEach((next, reason) ->
            assertThatThrownBy(() -> ResharePlan.checkSuccessor(POLY.record(), next))
                .hasMessageContaining(reason));
  }

  @Test
  void onlyAnAdditiveKeyMayChooseItsFamily() {
    Threshold to = new Threshold(2, 2);
    List<Integer> both = List.of(1, 2);
    assertThat(ResharePlan.of(KEY.record(), both, 0, Family.POLYZ, to, 1).family())
        .isEqualTo(Family.POLYZ);
    assertThat(
            ResharePlan.of(KEY.record(), both, 0, Family.ADD, new Threshold(2, 16), 1)
                .threshold()
                .n())
        .isEqualTo(16);
    assertFails("reshare:plan", () -> ResharePlan.of(PLAIN.record(), both, 0, Family.ADD, to, 1));
    assertFails("reshare:plan", () -> ResharePlan.of(POLY.record(), both, 0, Family.ADD, to, 1));
  }

  @Test
  void aTrialTakesWholeAnswersOfKnownDevicesOfAPlainKey() {
    TrialSignature trial = new TrialSignature(PLAIN.record(), ENGINE);
    Octets first = trial.answer(PLAIN.share(1), new SecureRandom());
    for (int unknown : List.of(0, 3)) {
      assertThatThrownBy(() -> trial.check(Map.of(1, first, unknown, first)))
          .hasMessageContaining("need answers of");
    }
    for (int length : List.of(0, trial.answerBytes())) {
      Octets wrong = Octets.of(new byte[length]);
      assertThat(
              assertFails("reshare:trial", () -> trial.check(Map.of(1, first, 2, wrong))).culprit())
          .hasValue(2);
    }
    assertThatThrownBy(() -> new TrialSignature(KEY.record(), ENGINE))
        .hasMessageContaining("needs no trial");
  }

  @Test
  void aTrialFindsAWrongValueThatAnotherDeviceOfItsColourWouldReplace() {
    SharedKey key = SharedKey.dealt(Family.PLAIN, 2, 3, ENGINE);
    PublicRecord record = key.record();
    TrialSignature trial = new TrialSignature(record, ENGINE);
    Map<Integer, Octets> right = new HashMap<>();
    key.shares()
        .forEach(share -> right.put(share.device(), trial.answer(share, new SecureRandom())));
    int rowBytes = trial.answerBytes() / record.phf().size();
    for (int row = 0; row < record.phf().size(); row++) {
      byte[] answer = right.get(1).toByteArray();
      answer[row * rowBytes + record.modulusOctets() - 1] ^= 1;
      Map<Integer, Octets> answers = new HashMap<>(right);
      answers.put(1, Octets.of(answer));
      assertThat(assertFails("reshare:trial", () -> trial.check(answers)).culprit()).hasValue(1);
    }
  }
}
