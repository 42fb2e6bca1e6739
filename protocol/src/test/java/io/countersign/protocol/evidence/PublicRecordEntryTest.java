package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class PublicRecordEntryTest {
  private final PublicRecordEntry good =
      Rings.SMALL.ring().record().keys().get(1).families().get(0);

  /** Java takes seconds to parse half a million digits, and this input is not yet approved. */
  @Test
  void refusesANumberThatIsLongerThanAnyRecordHas() {
    String digits = "7".repeat(500_000);

    assertThat(good.toRecord().modulusOctets()).isPositive();
    assertRefused(with(digits, good.delta()));
    assertRefused(with(good.sigma(), digits));
  }

  private static void assertRefused(PublicRecordEntry entry) {
    assertThatThrownBy(entry::toRecord)
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining("500000 digits");
  }

  private PublicRecordEntry with(String sigma, String delta) {
    return new PublicRecordEntry(
        good.family(),
        good.modulus(),
        good.publicExponent(),
        good.t(),
        good.n(),
        good.epoch(),
        sigma,
        delta,
        good.shareBits(),
        good.dBits(),
        good.v(),
        good.values(),
        good.rows(),
        good.pub(),
        good.chain());
  }
}
