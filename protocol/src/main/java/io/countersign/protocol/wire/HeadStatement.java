package io.countersign.protocol.wire;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogSigner;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * A signed log checkpoint: a node's statement of its log head (I7). Coordinators relay it to other
 * nodes, which record it. A coordinator can withhold or replay one but not forge it. It has no
 * timestamp, because an old checkpoint remains true.
 *
 * @param node name of the node
 * @param n entry number of the last seal, from 1; 0 means no checkpoint
 * @param hash SHA-256 of that seal's line, 32 bytes
 * @param signature by the node's identity key over {@link #octets}: 64 bytes, r || s
 */
public record HeadStatement(String node, long n, Octets hash, Octets signature) {
  /** Maximum number of checkpoints in one message. Further ones are dropped. */
  public static final int MOST = 64;

  /** The placeholder for a node without a log. */
  public static final HeadStatement NONE = new HeadStatement("", 0, Octets.EMPTY, Octets.EMPTY);

  private static final int NAME_CHARS = 32;
  private static final int HASH_OCTETS = 32;
  private static final int SIGNATURE_OCTETS = 64;

  public HeadStatement {
    node = Refusal.shown(node, NAME_CHARS);
  }

  /** Signs a node's own head, which must already be durable. */
  public static HeadStatement sign(NodeIdentity identity, LogHead head, LogSigner signer) {
    Octets hash = Octets.ofHex(head.hash());
    Octets octets = octets(identity.serial(), head.n(), hash);
    Octets signature = Octets.of(signer.sign(octets.toByteArray()));
    return new HeadStatement(identity.name(), head.n(), hash, signature);
  }

  /**
   * Returns the signed bytes, {@code Enc("countersign/log-head", serial, n, hash)}, with fields of
   * 16, 8 and 32 bytes.
   *
   * @param serial of the node's identity key, 32 hex digits
   */
  public static Octets octets(String serial, long n, Octets hash) {
    return new Enc()
        .text("countersign/log-head")
        .octets(HexFormat.of().parseHex(serial))
        .octets(ByteBuffer.allocate(Long.BYTES).putLong(n).array())
        .octets(hash)
        .toOctets();
  }

  /** Returns true if n is positive and the hash and signature have the right lengths. */
  public boolean formed() {
    return n > 0 && hash.length() == HASH_OCTETS && signature.length() == SIGNATURE_OCTETS;
  }

  /** Returns true if this party signed the checkpoint. */
  public boolean saidBy(Ring.Party party) {
    return formed()
        && node.equals(party.name())
        && party.verify(octets(party.serial(), n, hash).toByteArray(), signature.toByteArray());
  }

  /** Returns true if both checkpoints name the same head of the same node. */
  public boolean sameHead(HeadStatement other) {
    return node.equals(other.node) && n == other.n && hash.equals(other.hash);
  }
}
