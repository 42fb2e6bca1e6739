package io.countersign.protocol.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.Random;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class DerivedKeyTest {
  private final Random random = new Random(5);

  /** With libcrypto and without; both must compute the same. */
  private static <T> void both(byte[] bytes, BiFunction<DerivedKey, String, T> use) {
    try (DerivedKey heap = new HeapDerivedKey(bytes.clone());
        DerivedKey best = DerivedKey.of(bytes)) {
      assertThat(use.apply(best, "best")).isEqualTo(use.apply(heap, "heap"));
    }
  }

  @Test
  void derivesTheSameWithAndWithoutLibcrypto() {
    Ci.require(LibcryptoAgreement.USABLE, "libcrypto");
    for (int i = 0; i < 200; i++) {
      byte[] salt = bytes(i % 40);
      byte[] info = bytes(i);
      both(
          bytes(32),
          (key, which) -> {
            try (DerivedKey derived = key.derive(salt, info);
                DerivedKey next = derived.next(info);
                DerivedKey same = next.copy()) {
              return same.hmac(info);
            }
          });
    }
  }

  @Test
  void derivesAsHkdfDoes() {
    byte[] bytes = bytes(32);
    byte[] salt = bytes(16);
    byte[] info = bytes(50);
    try (DerivedKey key = DerivedKey.of(bytes);
        DerivedKey derived = key.derive(salt, info);
        DerivedKey wanted = new HeapDerivedKey(Hkdf.derive(bytes, salt, info))) {
      assertThat(derived.hmac(salt)).isEqualTo(wanted.hmac(salt));
    }
  }

  @Test
  void opensWhatItSealedAndNothingElse() {
    byte[] nonce = bytes(12);
    byte[] header = bytes(42);
    byte[] plain = bytes(112);
    byte[] bytes = bytes(32);
    both(
        bytes,
        (key, which) -> {
          byte[] sealed = key.seal(nonce, header, plain);
          assertThat(key.open(nonce, header, sealed)).as(which).hasValue(plain);
          assertThat(key.open(nonce, plain, sealed)).as(which).isEmpty();
          assertThat(key.open(nonce, header, new byte[15])).as(which).isEmpty();
          sealed[3] ^= 1;
          assertThat(key.open(nonce, header, sealed)).as(which).isEmpty();
          return sealed;
        });
  }

  @Test
  void whatFollowsFromAKeyOutlivesIt() {
    for (DerivedKey key :
        new DerivedKey[] {DerivedKey.of(bytes(32)), new HeapDerivedKey(bytes(32))}) {
      byte[] shown = key.hmac(new byte[1]);
      try (DerivedKey same = key.copy();
          DerivedKey next = key.next(new byte[1])) {
        key.close();
        assertThat(same.hmac(new byte[1])).isEqualTo(shown);
        assertThat(next.hmac(new byte[1])).hasSize(32);
      }
    }
  }

  @Test
  void refusesANonceOfAnotherLength() {
    try (DerivedKey key = DerivedKey.of(bytes(32))) {
      for (byte[] nonce : new byte[][] {bytes(11), bytes(13)}) {
        assertThatIllegalArgumentException().isThrownBy(() -> key.seal(nonce, bytes(1), bytes(1)));
        assertThatIllegalArgumentException().isThrownBy(() -> key.open(nonce, bytes(1), bytes(17)));
      }
    }
  }

  @Test
  void isUselessWhenClosed() {
    for (DerivedKey key :
        new DerivedKey[] {DerivedKey.of(bytes(32)), new HeapDerivedKey(bytes(32))}) {
      key.close();
      key.close();
      byte[] any = bytes(12);
      assertThatIllegalStateException().isThrownBy(() -> key.hmac(any));
      assertThatIllegalStateException().isThrownBy(() -> key.next(any));
      assertThatIllegalStateException().isThrownBy(() -> key.derive(any, any));
      assertThatIllegalStateException().isThrownBy(key::copy);
      assertThatIllegalStateException().isThrownBy(() -> key.seal(any, any, any));
      assertThatIllegalStateException().isThrownBy(() -> key.open(any, any, bytes(16)));
      assertThat(key).hasToString("DerivedKey[redacted]");
    }
    assertThatIllegalArgumentException().isThrownBy(() -> DerivedKey.of(new byte[31]));
  }

  private byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }
}
