package io.countersign.service.internal.ops;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.Provider;
import java.security.ProviderException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.BlockCipher;
import org.bouncycastle.crypto.CipherParameters;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.engines.RFC3394WrapEngine;
import org.bouncycastle.crypto.params.KeyParameter;
import org.jspecify.annotations.Nullable;

/**
 * AES key wrap (RFC 3394): Bouncy Castle's, over an engine's AES. Tokens offer their own key wrap
 * only for keys that stay inside them.
 */
final class KeyWrap {
  private static final String AES = "AES/ECB/NoPadding";
  private static final ThreadLocal<Cipher> SOFTWARE = Envelope.perThread(AES);
  private static final SecretKey BLANK = new SecretKeySpec(new byte[32], "AES");

  private KeyWrap() {}

  static byte[] wrap(Key key, @Nullable Provider provider, byte[] contentKey)
      throws GeneralSecurityException {
    return run(true, key, provider, contentKey);
  }

  static byte[] unwrap(Key key, @Nullable Provider provider, byte[] wrapped)
      throws GeneralSecurityException {
    return run(false, key, provider, wrapped);
  }

  private static byte[] run(boolean wrap, Key key, @Nullable Provider provider, byte[] input)
      throws GeneralSecurityException {
    Cipher cipher = provider == null ? SOFTWARE.get() : Cipher.getInstance(AES, provider);
    cipher.init(wrap ? Cipher.ENCRYPT_MODE : Cipher.DECRYPT_MODE, key);
    try {
      RFC3394WrapEngine engine = new RFC3394WrapEngine(new Keyed(cipher));
      engine.init(wrap, new KeyParameter(new byte[0]));
      return wrap ? engine.wrap(input, 0, input.length) : engine.unwrap(input, 0, input.length);
    } catch (InvalidCipherTextException e) {
      throw new GeneralSecurityException(e);
    } finally {
      if (provider == null) {
        cipher.init(Cipher.ENCRYPT_MODE, BLANK); // The thread must not keep the key past a seal.
      }
    }
  }

  /** A block cipher that already has its key and direction. */
  private record Keyed(Cipher cipher) implements BlockCipher {
    private static final int BLOCK = 16;

    @Override
    public void init(boolean encrypt, CipherParameters unused) {}

    @Override
    public String getAlgorithmName() {
      return "AES";
    }

    @Override
    public int getBlockSize() {
      return BLOCK;
    }

    @Override
    public int processBlock(byte[] in, int from, byte[] out, int to) {
      try {
        return cipher.doFinal(in, from, BLOCK, out, to);
      } catch (GeneralSecurityException e) {
        throw new ProviderException(e);
      }
    }

    @Override
    public void reset() {}
  }
}
