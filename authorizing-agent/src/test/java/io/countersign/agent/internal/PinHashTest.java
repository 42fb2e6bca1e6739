package io.countersign.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.countersign.protocol.engine.internal.NativeArgon2;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a card opens alike on machines with and without libargon2. */
class PinHashTest {
  private static final byte[] SALT = "sixteen bytes ok".getBytes(StandardCharsets.US_ASCII);

  @ParameterizedTest
  @CsvSource({"32768,6,4,a long PIN", "64,1,1,''", "1001,2,3,Größe", "64,16,8,a long PIN"})
  void theLibraryAgreesWithJava(int memoryKib, int passes, int lanes, String pin) {
    byte[] secret = pin.getBytes(StandardCharsets.UTF_8);
    Optional<byte[]> fast = NativeArgon2.derive(secret, SALT, memoryKib, passes, lanes, 32);
    assumeTrue(fast.isPresent() || Boolean.getBoolean("countersign.ci"), "libargon2 is missing");

    PinHash hash = new PinHash(memoryKib, passes, lanes, Octets.of(SALT));
    assertThat(fast.orElseThrow())
        .isEqualTo(hash.deriveInJava(secret))
        .isEqualTo(hash.derive(pin.toCharArray()));
  }

  @Test
  void javaTakesOverIfTheLibraryFails() {
    byte[] shortSalt = {1, 2, 3};
    byte[] secret = {'p', 'i', 'n'};
    PinHash hash = new PinHash(64, 1, 1, Octets.of(shortSalt));

    assertThat(NativeArgon2.derive(secret, shortSalt, 64, 1, 1, 32)).isEmpty();
    assertThat(hash.derive("pin".toCharArray())).isEqualTo(hash.deriveInJava(secret));
  }
}
