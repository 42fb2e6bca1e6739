package io.countersign.service.internal.ops;

import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.GeneralSecurityException;

/**
 * Tink's streaming AEAD (AES-GCM-HKDF). Each segment is authenticated with its position, and the
 * last one is marked, so reordering and truncation are detected.
 */
final class Segments {
  static final int KEY = 32;
  static final int SEGMENT = 64 * 1024;

  private Segments() {}

  private static StreamingAead aead(byte[] key) throws GeneralSecurityException {
    return new AesGcmHkdfStreaming(key, "HmacSha256", KEY, SEGMENT, 0);
  }

  static void encrypt(byte[] key, byte[] associated, Plaintext plaintext, OutputStream out)
      throws GeneralSecurityException, IOException {
    OutputStream segments = aead(key).newEncryptingStream(new Sink(out::write), associated);
    plaintext.copyTo(segments);
    segments.close(); // Marks the last segment, so it must not happen after a failure.
  }

  /** Returns a stream that throws {@link Rejected} at the first segment that is not authentic. */
  static InputStream decrypt(byte[] key, byte[] associated, InputStream in)
      throws GeneralSecurityException, IOException {
    Source source = new Source(in);
    return new FilterInputStream(aead(key).newDecryptingStream(source, associated)) {
      @Override
      public int read(byte[] bytes, int from, int length) throws IOException {
        try {
          return super.read(bytes, from, length);
        } catch (IOException e) {
          if (source.failed) {
            throw e;
          }
          throw Rejected.notAuthentic();
        }
      }
    };
  }

  /** Tells a broken connection from bad data, which Tink reports in the same way. */
  private static final class Source extends FilterInputStream {
    private boolean failed;

    Source(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      failed = true;
      int read = super.read(bytes, from, length);
      failed = false;
      return read;
    }
  }
}
