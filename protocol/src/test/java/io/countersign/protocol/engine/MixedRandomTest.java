package io.countersign.protocol.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

class MixedRandomTest {
  private static final byte[] ONE = {1};
  private static final byte[] TWO = {2};

  /** A generator that yields no randomness. */
  private static final class Broken extends SecureRandom {
    private static final long serialVersionUID = 1;

    @Override
    public void nextBytes(byte[] bytes) {
      java.util.Arrays.fill(bytes, (byte) 0);
    }
  }

  private static byte[] draw(SecureRandom own, List<byte[]> seeds) {
    MixedRandom random = new MixedRandom(own, seeds);
    byte[] drawn = new byte[32];
    random.nextBytes(drawn);
    random.nextBytes(drawn);
    return drawn;
  }

  @Test
  void hangsOnEverySeedWhereTheOwnSourceIsBroken() {
    byte[] drawn = draw(new Broken(), List.of(ONE, TWO));

    assertThat(drawn).isEqualTo(draw(new Broken(), List.of(ONE, TWO)));
    assertThat(drawn).isNotEqualTo(draw(new Broken(), List.of(ONE, ONE)));
    assertThat(drawn).isNotEqualTo(draw(new Broken(), List.of(TWO, TWO)));
    assertThat(drawn).isNotEqualTo(new byte[32]);
  }

  @Test
  void hangsOnTheOwnSourceWhereAllSeedsAreKnown() {
    SecureRandom own = new SecureRandom();

    assertThat(draw(own, List.of(ONE, TWO))).isNotEqualTo(draw(own, List.of(ONE, TWO)));
  }
}
