package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * A stored certificate, CRL or chain. Its stored form is one byte with the version, the request id,
 * the DER, and the SHA-256 hash of all that.
 *
 * @param request the id of the request that signed it; zeros for an imported chain
 * @param der an X.509 or OpenSSH certificate, a CRL, or an encoded {@link KeyChain}
 */
public record CaEntry(Octets request, Octets der) {
  private static final int VERSION = 1;
  private static final int HASH_BYTES = 32;
  private static final int HEAD_BYTES = 1 + HASH_BYTES;

  static final Octets NO_REQUEST = Octets.of(new byte[HASH_BYTES]);

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + der.length() + HASH_BYTES);
    out.put((byte) VERSION).put(request.asBuffer()).put(der.asBuffer());
    return out.put(hash(out.array())).array();
  }

  static Optional<CaEntry> read(CaStorage storage, String folder, String name) throws IOException {
    Optional<byte[]> stored = storage.read(folder, name);
    return stored.isEmpty()
        ? Optional.empty()
        : Optional.of(decode("CA entry " + folder + "/" + name, stored.get()));
  }

  /**
   * @param what names the entry in an error message
   * @throws IOException if it is damaged or of a later version
   */
  static CaEntry decode(String what, byte[] stored) throws IOException {
    if (stored.length > 0 && stored[0] > VERSION) {
      throw new IOException(what + ": " + Versions.unreadable(stored[0], VERSION));
    }
    int end = stored.length - HASH_BYTES;
    if (isDamaged(stored)) {
      throw new IOException(what + " is damaged: restore the CA database from a backup");
    }
    return new CaEntry(
        Octets.of(Arrays.copyOfRange(stored, 1, HEAD_BYTES)),
        Octets.of(Arrays.copyOfRange(stored, HEAD_BYTES, end)));
  }

  /** Returns true if an entry lacks its hash. A later version may have another form. */
  static boolean isDamaged(byte[] stored) {
    int end = stored.length - HASH_BYTES;
    return end < HEAD_BYTES
        || (stored[0] <= VERSION
            && !Arrays.equals(hash(stored), Arrays.copyOfRange(stored, end, stored.length)));
  }

  /** Hashes all but the place of the hash. */
  private static byte[] hash(byte[] stored) {
    return Octets.of(Arrays.copyOf(stored, stored.length - HASH_BYTES)).sha256().toByteArray();
  }
}
