package io.countersign.protocol.internal.ed25519;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.Ci;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests which points are accepted, and the arithmetic without libsodium. */
class PointTest {
  @Test
  void refusesEveryPointOfSmallOrMixedOrder() {
    JavaPoint ofOrder8 =
        JavaPoint.of(
            HexFormat.of()
                .parseHex("26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05"));
    assertThat(ofOrder8.times(BigInteger.valueOf(8)).encode()).isEqualTo(Point.IDENTITY.encode());
    refuses(Point.IDENTITY.encode());
    for (int multiple = 1; multiple < 8; multiple++) {
      JavaPoint small = ofOrder8.times(BigInteger.valueOf(multiple));
      refuses(small.encode());
      refuses(small.plus(JavaPoint.of(Point.BASE.encode())).encode());
    }
    refuses(HexFormat.of().parseHex("ee" + "ff".repeat(30) + "7f"));
    assertThat(Point.decode(Point.BASE.encode())).isEqualTo(Point.BASE);
  }

  @Test
  void computesInJavaAsLibsodiumDoes() {
    Ci.require(Sodium.isUsable(), "libsodium");
    Random random = new Random(1);
    Point point = Point.BASE;
    for (int round = 0; round < 20; round++) {
      BigInteger scalar = new BigInteger(252, random);
      JavaPoint own = JavaPoint.of(point.encode());
      point = point.times(scalar).plus(point);
      assertThat(own.times(scalar).plus(own).encode()).isEqualTo(point.encode());
    }
  }

  private static void refuses(byte[] encoded) {
    assertThatThrownBy(() -> Point.decode(encoded)).isInstanceOf(IllegalArgumentException.class);
  }
}
