package io.countersign.protocol.engine.internal.token;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the AES keys of token-protected files ({@link Envelope}), so that one call of the PKCS#11
 * token opens all files that share a key. The key of the shares' passphrase is never cached.
 */
final class WrappingKeys {
  /** The keys, by the header of their files. */
  private static final Map<ByteBuffer, byte[]> KNOWN = new ConcurrentHashMap<>();

  /** The header for this process's new files. */
  private static final Map<TokenKey, byte[]> HEADERS = new ConcurrentHashMap<>();

  private WrappingKeys() {}

  static byte[] seal(TokenKey to, byte[] secret, boolean keep) throws IOException {
    byte[] earlier = keep ? HEADERS.get(to) : null;
    byte[] known = earlier == null ? null : KNOWN.get(ByteBuffer.wrap(earlier));
    if (earlier != null && known != null) {
      return Envelope.seal(earlier, known, secret);
    }
    byte[] key = Envelope.random(Envelope.KEY_BYTES);
    try {
      byte[] header = Envelope.header(to, key, keep);
      if (keep) {
        KNOWN.put(ByteBuffer.wrap(header), key.clone());
        HEADERS.put(to, header);
      }
      return Envelope.seal(header, key, secret);
    } finally {
      Arrays.fill(key, (byte) 0);
    }
  }

  /** Returns the content, which the caller wipes. A known key never waits for a token. */
  static byte[] open(Envelope envelope, TokenLogin token) throws IOException {
    byte[] key = KNOWN.get(ByteBuffer.wrap(envelope.header()));
    return key == null ? unwrap(envelope, token) : envelope.open(key);
  }

  private static synchronized byte[] unwrap(Envelope envelope, TokenLogin token)
      throws IOException {
    ByteBuffer header = ByteBuffer.wrap(envelope.header());
    byte[] meanwhile = KNOWN.get(header);
    if (meanwhile != null) {
      return envelope.open(meanwhile);
    }
    byte[] both = token.open(envelope);
    try {
      if (envelope.mayKeepKey()) {
        KNOWN.put(header, Arrays.copyOf(both, Envelope.KEY_BYTES));
      }
      return Arrays.copyOfRange(both, Envelope.KEY_BYTES, both.length);
    } finally {
      Arrays.fill(both, (byte) 0);
    }
  }

  static void forget() {
    KNOWN.clear();
  }
}
