package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.engine.Engines;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ShareOffsetsTest {
  @ParameterizedTest
  @CsvSource({"ADD, true", "POLY, true", "PLAIN, true", "ADD, false", "POLY, false"})
  void allSignerSetsGiveTheSameSignatureAndTheCombinerNeedsNoLongExponent(
      Family family, boolean best) {
    SharedKey dealt = SharedKey.dealt(family, 2, 3, best ? Engines.best() : Engines.named("java"));
    Octets signature = dealt.sign(List.of(1, 2));
    ModularPower onlyShort =
        (base, exponent, modulus) -> {
          assertThat(exponent.bitLength()).isLessThan(64);
          return base.modPow(exponent, modulus);
        };

    for (SharedKey key : List.of(dealt.reshared(2, 3), dealt.reshared(3, 4))) {
      for (List<Integer> signers : key.record().threshold().signers()) {
        SessionHeader header = key.header(signers);
        EncodedMessage em = key.record().encode(header);
        List<PartialSignature> partials =
            signers.stream().map(i -> key.signer(i).partial(header, em, true)).toList();

        assertThat(new Combiner(key.record(), onlyShort, true).combine(header, em, partials))
            .isInstanceOfSatisfying(
                CombineResult.Combined.class,
                made -> assertThat(made.signature().octets()).isEqualTo(signature));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ADD", "POLY", "PLAIN"})
  void proofsNameExactlyTheSignerThatUsedTheOtherForm(Family family) {
    SharedKey key = SharedKey.dealt(family, 2, 2, Engines.best()).reshared(2, 2);
    SessionHeader header = key.header(List.of(1, 2));
    EncodedMessage em = key.record().encode(header);
    var proofs = Map.of(1, key.signer(1).prove(header, em), 2, key.signer(2).prove(header, em));

    for (int adding : header.signers()) {
      List<PartialSignature> partials =
          header.signers().stream()
              .map(i -> key.signer(i).partial(header, em, i == adding))
              .toList();
      for (boolean offsets : List.of(true, false)) {
        Combiner combiner = new Combiner(key.record(), ModularPower.JAVA, offsets);

        assertThat(combiner.combine(header, em, partials))
            .isInstanceOf(CombineResult.NeedsProofs.class);
        assertThat(combiner.blame(header, em, partials, proofs).culprits())
            .containsExactly(new Culprit(offsets ? 3 - adding : adding, "proof:challenge"));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"ADD, 2", "ADD, 3", "ADD, 5", "POLY, 5"})
  void noShareChangesTheSignOrLengthOfItsExponent(Family family, int t) {
    PublicRecord record = SharedKey.dealt(family, 2, 2, Engines.best()).reshared(t, t).record();

    for (int device = 1; device <= t; device++) {
      BigInteger least = ShareOffsets.of(record, 0, device);
      BigInteger most = least.add(BigInteger.ONE.shiftLeft(record.shareBits()));

      assertThat(most.signum()).isEqualTo(least.signum());
      assertThat(most.abs().bitLength()).isEqualTo(least.abs().bitLength());
    }
  }
}
