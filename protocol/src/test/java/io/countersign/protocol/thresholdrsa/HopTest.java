package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how hops are numbered and which of them carry a proof. */
class HopTest {
  @Test
  void hopsAndDevicesCountFromOne() {
    BigInteger y = BigInteger.TWO;

    assertThat(new Hop(1, 1, y, y, Optional.empty()).position()).isEqualTo(1);
    assertThatIllegalArgumentException().isThrownBy(() -> new Hop(0, 1, y, y, Optional.empty()));
    assertThatIllegalArgumentException().isThrownBy(() -> new Hop(1, 0, y, y, Optional.empty()));
    assertThatIllegalArgumentException().isThrownBy(() -> new PartialSignature(0, y));
  }

  @Test
  void theLastTwoHopsNeedNoProof() {
    Threshold threshold = new Threshold(4, 5);

    assertThat(List.of(1, 2, 3, 4))
        .filteredOn(position -> Hop.needsProof(position, threshold))
        .containsExactly(1, 2);
  }

  @Test
  void theFirstOfTwoSignersMakesNoProof() {
    PlainArithmetic engine = PlainArithmetic.constant();
    PublicRecord record = Toy.mult();
    SerialSigner signer =
        new SerialSigner(record, Toy.share(record, 1, engine), engine, new SeededRandom(1));

    Hop hop = signer.hop(Toy.header(record, 0, 1, 2), Toy.message(5), List.of());

    assertThat(hop.proof()).isEmpty();
    assertThat(engine.nonceRequests).isEmpty();
  }
}
