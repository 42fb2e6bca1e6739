package io.countersign.deploy.config.internal;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;

/** A file with a {@link RingState}, and the SHA-256 that {@code client.conf} pins for it. */
public record StateFile(Path file, Octets sha256) {
  static final int MAX_OCTETS = 64 * 1024 * 1024;

  /** Returns the content of a file that is, or may be, a state. */
  public static byte[] bytes(Path file) throws IOException {
    return TextFile.bytes(file, MAX_OCTETS);
  }

  /**
   * Returns the pinned state.
   *
   * @throws IOException if the file has another hash, or is of another ring
   */
  Ring read(Octets genesis) throws IOException {
    byte[] state = bytes(file);
    Octets found = Octets.of(state).sha256();
    if (!found.equals(sha256)) {
      throw new IOException(
          "%s has hash %s, client.conf pins %s: copy the file again, or correct record.state"
              .formatted(file, found.hex(), sha256.hex()));
    }
    Ring ring = RingState.decodeTrusted(state);
    if (!ring.genesis().equals(genesis)) {
      throw new IOException(file + " is the state of another ring: correct record.state");
    }
    return ring;
  }
}
