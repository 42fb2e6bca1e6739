package io.countersign.protocol.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Provider;
import java.security.Signature;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compares the provider with the JDK's own on the operations that TLS uses. */
class FastPrimitivesTest {
  private static final int TAG = 16;
  private static final int LARGEST_RECORD = 16 * 1024 + 256;

  private final Optional<Provider> fast = FastPrimitives.provider();
  private final Random random = new Random(20_261_223);

  @BeforeEach
  void needsConscrypt() {
    Ci.require(fast.isPresent(), "Conscrypt");
  }

  @Test
  void recordsAreSealedAsJavaDoesAndOpenedInPlace() throws Exception {
    Cipher java = Cipher.getInstance("AES/GCM/NoPadding", "SunJCE");
    Cipher quick = Cipher.getInstance("AES/GCM/NoPadding", fast.orElseThrow());
    for (int length : new int[] {0, 1, 15, 16, 17, 1000, 16 * 1024, LARGEST_RECORD}) {
      for (int keyOctets : new int[] {16, 32}) {
        byte[] key = bytes(keyOctets);
        byte[] nonce = bytes(12);
        byte[] header = bytes(5);
        byte[] plain = bytes(length);
        byte[] sealed = done(java, Cipher.ENCRYPT_MODE, key, nonce, header, plain);

        assertThat(done(quick, Cipher.ENCRYPT_MODE, key, nonce, header, plain)).isEqualTo(sealed);
        begin(quick, Cipher.DECRYPT_MODE, key, nonce, header);
        ByteBuffer source = ByteBuffer.wrap(sealed);
        int opened = quick.doFinal(source, source.duplicate());
        assertThat(source.remaining()).isZero();
        assertThat(ByteBuffer.wrap(sealed, 0, opened)).isEqualTo(ByteBuffer.wrap(plain));
      }
    }
  }

  @Test
  void anAlteredRecordIsRefusedAndTheNextIsOpened() throws Exception {
    Cipher quick = Cipher.getInstance("AES/GCM/NoPadding", fast.orElseThrow());
    byte[] key = bytes(32);
    byte[] nonce = bytes(12);
    byte[] header = bytes(5);
    byte[] plain = bytes(100);
    byte[] sealed = done(quick, Cipher.ENCRYPT_MODE, key, nonce, header, plain);
    for (int place : new int[] {0, plain.length, plain.length + TAG - 1}) {
      byte[] altered = sealed.clone();
      altered[place] ^= 1;
      assertThatThrownBy(() -> done(quick, Cipher.DECRYPT_MODE, key, nonce, header, altered))
          .isInstanceOf(AEADBadTagException.class);
      assertThat(done(quick, Cipher.DECRYPT_MODE, key, nonce, header, sealed)).isEqualTo(plain);
    }
  }

  @Test
  void hashesAreThoseOfJavaAlsoAfterACopy() throws Exception {
    for (int length : new int[] {0, 55, 56, 64, 5000}) {
      byte[] text = bytes(length);
      MessageDigest quick = MessageDigest.getInstance("SHA-256", fast.orElseThrow());
      quick.update(text);
      MessageDigest copy = (MessageDigest) quick.clone();
      byte[] expected = MessageDigest.getInstance("SHA-256", "SUN").digest(text);
      assertThat(quick.digest()).isEqualTo(expected);
      assertThat(copy.digest()).isEqualTo(expected);
    }
  }

  @Test
  void handshakesAreSignedAndVerifiedAsJavaDoes() throws Exception {
    KeyPairGenerator keys = KeyPairGenerator.getInstance("EC", "SunEC");
    keys.initialize(256);
    KeyPair pair = keys.generateKeyPair();
    List<Signature> both =
        List.of(
            Signature.getInstance("SHA256withECDSA", "SunEC"),
            Signature.getInstance("SHA256withECDSA", fast.orElseThrow()));
    byte[] text = bytes(100);
    for (Signature signer : both) {
      signer.initSign(pair.getPrivate());
      signer.update(text);
      byte[] made = signer.sign();
      for (Signature verifier : both) {
        verifier.initVerify(pair.getPublic());
        verifier.update(text);
        assertThat(verifier.verify(made)).isTrue();
        verifier.update(bytes(100));
        assertThat(verifier.verify(made)).isFalse();
      }
    }
  }

  private byte[] bytes(int length) {
    byte[] made = new byte[length];
    random.nextBytes(made);
    return made;
  }

  private static void begin(Cipher cipher, int mode, byte[] key, byte[] nonce, byte[] header)
      throws GeneralSecurityException {
    cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG * 8, nonce));
    cipher.updateAAD(header);
  }

  private static byte[] done(
      Cipher cipher, int mode, byte[] key, byte[] nonce, byte[] header, byte[] text)
      throws GeneralSecurityException {
    begin(cipher, mode, key, nonce, header);
    return cipher.doFinal(text);
  }
}
