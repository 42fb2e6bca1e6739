package io.countersign.protocol.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.ResharePlan;
import io.countersign.protocol.thresholdrsa.Resharing;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.thresholdrsa.SharedKey;
import io.countersign.protocol.thresholdrsa.SubShares;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Source 2 sends to target 1, with every pairing of the native and the heap engine. */
class SubShareChannelTest {
  private static final Octets HEADER = Octets.EMPTY.sha256();

  record Run(
      SharedKey key,
      ResharePlan plan,
      SubShares dealt,
      SubShareKey own,
      SecretArithmetic receiver) {
    SubShareChannel sending() {
      return new SubShareChannel(plan, HEADER, dealt.dealing(), 1, own.spki(), key.engine());
    }

    SubShareChannel receiving() {
      return new SubShareChannel(plan, HEADER, dealt.dealing(), 1, own.spki(), receiver);
    }

    /** Returns the opening with which the target convicts the source. */
    Octets convict(String check, Octets sealed) {
      CheckFailed failed =
          catchThrowableOfType(CheckFailed.class, () -> receiving().open(own, sealed));
      assertThat(failed.check()).isEqualTo(check);
      assertThat(failed.culprit()).hasValue(2);
      Octets opening = receiving().complain(own, sealed);
      assertThat(sending().upholds(sealed, opening)).isTrue();
      return opening;
    }

    @Override
    public String toString() {
      return key.engine().name() + " to " + receiver.name();
    }
  }

  static List<Run> runs() {
    return List.of(
        run(Engines.best(), Engines.named("java")), run(Engines.named("java"), Engines.best()));
  }

  private static Run run(SecretArithmetic sender, SecretArithmetic receiver) {
    SharedKey key = SharedKey.dealt(Family.ADD, 2, 3, sender);
    ResharePlan plan = key.plan(2, 3);
    SubShares dealt = new Resharing(plan, sender).deal(key.share(2));
    return new Run(key, plan, dealt, SubShareKey.generate(receiver), receiver);
  }

  @ParameterizedTest
  @MethodSource("runs")
  void rightSubSharesArriveAndSupportNoComplaint(Run run) {
    Octets sealed = run.sending().seal(run.dealt().of(1));
    byte[] point = Arrays.copyOf(sealed.toByteArray(), P256.POINT_BYTES);
    Octets opening = run.receiving().opening(run.own(), point);

    assertThat(sealed.length()).isEqualTo(SubShareChannel.sealedBytes(run.plan()));
    assertThat(values(run.receiving().open(run.own(), sealed)))
        .isEqualTo(values(run.dealt().of(1)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> run.receiving().complain(run.own(), sealed));
    assertThat(run.sending().upholds(sealed, opening)).isFalse();
    assertThat(run.sending().upholds(sealed, Octets.EMPTY)).isFalse();
    // A false shared point makes the decryption fail, which must not convict the source.
    byte[] forged = opening.toByteArray();
    System.arraycopy(point, 0, forged, 0, point.length);
    assertThat(run.sending().upholds(sealed, Octets.of(forged))).isFalse();
    assertThat(run.sending().upholds(sealed, Octets.of(new byte[opening.length()]))).isFalse();
  }

  @ParameterizedTest
  @MethodSource("runs")
  void aWrongSubShareConvictsItsSender(Run run) {
    int bits = run.plan().subShareBits() + 8;
    assertThat(run.convict("reshare:share", run.sending().seal(run.dealt().of(2))).length())
        .isPositive();
    SecretList tooLong = SecretList.generate(2, row -> run.key().engine().load(new byte[1], bits));
    assertThat(run.convict("reshare:sealed", run.sending().seal(tooLong))).isEqualTo(Octets.EMPTY);
  }

  @ParameterizedTest
  @MethodSource("runs")
  void aCopiedOrAlteredCiphertextConvictsItsSenderWithoutAnOpening(Run run) {
    SecretArithmetic engine = run.key().engine();
    SubShares other = new Resharing(run.plan(), engine).deal(run.key().share(3));
    Octets copied =
        new SubShareChannel(run.plan(), HEADER, other.dealing(), 1, run.own().spki(), engine)
            .seal(other.of(1));
    byte[] altered = run.sending().seal(run.dealt().of(1)).toByteArray();
    altered[P256.POINT_BYTES] ^= 1;

    for (Octets sealed : List.of(copied, Octets.of(altered), Octets.of(new byte[altered.length]))) {
      assertThat(run.convict("reshare:sealed", sealed)).isEqualTo(Octets.EMPTY);
    }
  }

  private static List<BigInteger> values(SecretList list) {
    return list.secrets().stream()
        .map(a -> a.publicSum(BigInteger.ONE, a, BigInteger.ZERO))
        .toList();
  }
}
