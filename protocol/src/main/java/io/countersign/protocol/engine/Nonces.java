package io.countersign.protocol.engine;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.bouncycastle.crypto.digests.SHAKEDigest;

/**
 * Derives proof nonces as a prefix of SHAKE256 over
 *
 * <pre>  I2OSP(|share|, 4) || share || I2OSP(|statement|, 4) || statement || 64 random bytes</pre>
 *
 * where the share is padded to its full length, and surplus top bits are cleared. Either the share
 * or the random bytes suffice to make it unpredictable. The openssl engine computes the same
 * natively.
 */
final class Nonces {
  static final int FRESH_BYTES = 64;

  private Nonces() {}

  static byte[] derive(byte[] share, byte[] statement, byte[] fresh, int bits) {
    SHAKEDigest shake = new SHAKEDigest(256);
    shake.update(length(share.length), 0, Integer.BYTES);
    shake.update(share, 0, share.length);
    byte[] rest = statementAndFresh(statement, fresh);
    shake.update(rest, 0, rest.length);
    byte[] nonce = new byte[Operands.bytes(bits)];
    shake.doFinal(nonce, 0, nonce.length);
    nonce[0] &= (byte) Operands.topMask(bits);
    Arrays.fill(rest, (byte) 0);
    Arrays.fill(fresh, (byte) 0);
    return nonce;
  }

  static byte[] length(int bytes) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array();
  }

  private static byte[] statementAndFresh(byte[] statement, byte[] fresh) {
    return ByteBuffer.allocate(Integer.BYTES + statement.length + fresh.length)
        .putInt(statement.length)
        .put(statement)
        .put(fresh)
        .array();
  }
}
