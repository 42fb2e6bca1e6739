package io.countersign.agent.internal.factor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TotpTest {
  private static final byte[] SECRET = "12345678901234567890".getBytes(UTF_8);

  /** The last six digits of the SHA-1 vectors in RFC 6238, appendix B. */
  @Test
  void matchesTheVectorsOfTheRfc() {
    Map.of(
            59L,
            "287082",
            1111111109L,
            "081804",
            1111111111L,
            "050471",
            1234567890L,
            "005924",
            2000000000L,
            "279037",
            20000000000L,
            "353130")
        .forEach((time, code) ->
            assertThat(Totp.code(SECRET, Totp.step(Instant.ofEpochSecond(time)))).isEqualTo(code));
    assertThat(Totp.uri(SECRET, "My ring", "ada"))
        .isEqualTo(
            "otpauth://totp/My%20ring:ada?secret=GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ&issuer=My%20ring");
  }

  @Test
  void acceptsOneStepOfDriftAndNoCodeTwice() {
    Instant now = Instant.ofEpochSecond(1111111111);
    long step = Totp.step(now);
    assertThat(
            IntStream.rangeClosed(-2, 2)
                .mapToObj(
                    i -> Totp.verify(SECRET, Totp.code(SECRET, step + i), now, 0).isPresent()))
        .containsExactly(false, true, true, true, false);
    assertThat(Totp.verify(SECRET, "050 471\n", now, step - 1)).hasValue(step);
    assertThat(Totp.verify(SECRET, "050471", now, step)).isEmpty();
  }
}
