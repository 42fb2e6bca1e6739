package io.countersign.client.internal.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.countersign.protocol.internal.link.LinkException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Locale;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The encrypted form of a package: for each MiB, the ciphertext and tag of a JWE. The header is
 * fixed, and the IV is the piece's number in 12 decimal digits, so a key must encrypt only one
 * package. The licence gives the size. Not thread-safe. Secrets: the package key.
 */
public final class Pieces {
  public static final int CLEAR = 1024 * 1024;
  public static final int TAG = 16;

  /** The base64url of <code>{"alg":"dir","enc":"A256GCM"}</code>. */
  private static final byte[] HEADER = "eyJhbGciOiJkaXIiLCJlbmMiOiJBMjU2R0NNIn0".getBytes(US_ASCII);

  private static final int WARM_UP_ROUNDS = 40;
  private static final int WARM_UP_CALLS = 1000;

  private final SecretKeySpec key;
  private final Cipher cipher;
  private long calls;

  public Pieces(byte[] key) {
    this.key = new SecretKeySpec(key, "AES");
    try {
      cipher = Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks AES-GCM", e);
    }
  }

  /** Returns the size of the encrypted form of a package. */
  public static long encryptedSize(long size) {
    return size + (size + CLEAR - 1) / CLEAR * TAG;
  }

  /** Returns a stream that encrypts a package. Closing it writes the last piece. */
  public OutputStream encrypting(OutputStream out) {
    return new OutputStream() {
      private final ByteBuffer clear = ByteBuffer.allocate(CLEAR);
      private final byte[] piece = new byte[CLEAR + TAG];
      private long number;

      @Override
      public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        for (int done = 0; done < length; ) {
          int count = Math.min(clear.remaining(), length - done);
          clear.put(bytes, from + done, count);
          done += count;
          if (!clear.hasRemaining()) {
            emit();
          }
        }
      }

      private void emit() throws IOException {
        int size = run(Cipher.ENCRYPT_MODE, number++, clear.array(), clear.position(), piece);
        clear.clear();
        out.write(piece, 0, size);
      }

      @Override
      public void close() throws IOException {
        try (out) {
          if (clear.position() > 0) {
            emit();
          }
        }
      }
    };
  }

  /** Decrypts one piece, and returns its clear size. */
  int decrypt(long number, byte[] piece, int size, byte[] clear) {
    return run(Cipher.DECRYPT_MODE, number, piece, size, clear);
  }

  private int run(int mode, long number, byte[] in, int size, byte[] out) {
    byte[] iv = String.format(Locale.ROOT, "%012d", number).getBytes(US_ASCII);
    try {
      if (size >= CLEAR && calls++ < WARM_UP_ROUNDS) {
        warmUp();
      }
      cipher.init(mode, key, new GCMParameterSpec(TAG * Byte.SIZE, iv));
      cipher.updateAAD(HEADER);
      return cipher.doFinal(in, 0, size, out);
    } catch (AEADBadTagException e) {
      throw new LinkException(
          "link:changed",
          "piece %d of the package was changed on the mirror or on its way: try another mirror"
              .formatted(number));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM failed", e);
    }
  }

  /**
   * Java uses the processor's AES instructions only in methods that were called thousands of times.
   * Large pieces alone never get there, and stay 50 times slower. Small calls alone are compiled
   * for their own size, and that code is dropped at the next piece. So the two take turns.
   */
  private void warmUp() throws GeneralSecurityException {
    SecretKeySpec none = new SecretKeySpec(new byte[32], "AES");
    ByteBuffer iv = ByteBuffer.allocate(12);
    byte[] block = new byte[64];
    byte[] sealed = new byte[block.length + TAG];
    for (int i = 0; i < WARM_UP_CALLS; i++) {
      GCMParameterSpec spec = new GCMParameterSpec(TAG * Byte.SIZE, iv.putInt(0, i).array());
      cipher.init(Cipher.ENCRYPT_MODE, none, spec);
      cipher.updateAAD(HEADER);
      int size = cipher.doFinal(block, 0, block.length, sealed);
      cipher.init(Cipher.DECRYPT_MODE, none, spec);
      cipher.updateAAD(HEADER);
      cipher.doFinal(sealed, 0, size, block);
    }
  }
}
