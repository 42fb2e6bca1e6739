package io.countersign.protocol.guard;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.HeadStatement;
import java.nio.ByteBuffer;

/**
 * The encoding of a log checkpoint in heartbeat and satellite datagrams: n (8 bytes), hash (32) and
 * signature (64). All zeros means no checkpoint.
 */
final class CheckpointFormat {
  private static final int HASH = 32;
  private static final int SIGNATURE = 64;

  static final int OCTETS = Long.BYTES + HASH + SIGNATURE;

  private CheckpointFormat() {}

  static byte[] octets(HeadStatement head) {
    ByteBuffer all = ByteBuffer.allocate(OCTETS);
    if (head.formed()) {
      all.putLong(head.n()).put(head.hash().toByteArray()).put(head.signature().toByteArray());
    }
    return all.array();
  }

  /**
   * @param node name of the sender
   */
  static HeadStatement read(String node, byte[] octets) {
    ByteBuffer in = ByteBuffer.wrap(octets);
    long n = in.getLong();
    byte[] hash = new byte[HASH];
    byte[] signature = new byte[SIGNATURE];
    in.get(hash).get(signature);
    return n == 0
        ? HeadStatement.NONE
        : new HeadStatement(node, n, Octets.of(hash), Octets.of(signature));
  }
}
