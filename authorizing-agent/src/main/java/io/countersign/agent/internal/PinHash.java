package io.countersign.agent.internal;

import io.countersign.protocol.engine.internal.NativeArgon2;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Arrays;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;
import org.bouncycastle.util.Strings;

/** The salt and the cost with which Argon2id (RFC 9106) turns a PIN into a key. */
public record PinHash(int memoryKib, int passes, int lanes, Octets salt) {
  private static final int SALT_BYTES = 16;
  private static final int KEY_BYTES = 32;

  public PinHash {
    if (!new SealedCard.Cost(memoryKib, passes, lanes).isBounded()) {
      throw new IllegalArgumentException("the cost of Argon2id is out of range");
    }
  }

  /** Returns the default cost with a random salt. */
  public static PinHash fresh() {
    byte[] salt = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(salt);
    return of(SealedCard.Cost.DEFAULT, Octets.of(salt));
  }

  static PinHash of(SealedCard.Cost cost, Octets salt) {
    return new PinHash(cost.memoryKib(), cost.passes(), cost.lanes(), salt);
  }

  /** Returns 32 bytes, which the caller wipes. */
  public byte[] derive(char[] pin) {
    byte[] secret = normalized(pin);
    try {
      return NativeArgon2.derive(secret, salt.toByteArray(), memoryKib, passes, lanes, KEY_BYTES)
          .orElseGet(() -> deriveInJava(secret));
    } finally {
      Arrays.fill(secret, (byte) 0);
    }
  }

  byte[] deriveInJava(byte[] secret) {
    Argon2BytesGenerator argon2 = new Argon2BytesGenerator();
    argon2.init(
        new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
            .withVersion(Argon2Parameters.ARGON2_VERSION_13)
            .withMemoryAsKB(memoryKib)
            .withIterations(passes)
            .withParallelism(lanes)
            .withSalt(salt.toByteArray())
            .build());
    byte[] key = new byte[KEY_BYTES];
    argon2.generateBytes(secret, key);
    return key;
  }

  /** Returns UTF-8 in form NFC, because keyboards differ in how they compose accented letters. */
  private static byte[] normalized(char[] pin) {
    CharBuffer chars = CharBuffer.wrap(pin);
    return chars.chars().allMatch(c -> c < 0x80)
        ? Strings.toUTF8ByteArray(pin)
        : Normalizer.normalize(chars, Normalizer.Form.NFC).getBytes(StandardCharsets.UTF_8);
  }
}
