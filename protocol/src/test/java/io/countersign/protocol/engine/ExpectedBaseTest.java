package io.countersign.protocol.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

class ExpectedBaseTest {
  private static final BigInteger N = BigInteger.ONE.shiftLeft(521).subtract(BigInteger.ONE);
  private static final BigInteger Z = N.shiftLeft(300).add(BigInteger.TEN);

  @Test
  void theLastBaseServesOnePower() {
    Assumptions.assumeTrue(Libcrypto.usable(), "no libcrypto here");
    ExpectedBase expected = new Montgomery(N).expectedBase();
    expected.prepare(BigInteger.TWO);
    expected.prepare(BigInteger.TEN);

    assertThat(expected.pow(BigInteger.TWO, Z)).isEmpty();
    assertThat(expected.pow(BigInteger.TEN, Z)).contains(BigInteger.TEN.modPow(Z, N));
    assertThat(expected.pow(BigInteger.TEN, Z)).isEmpty();
  }
}
