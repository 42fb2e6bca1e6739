package io.countersign.protocol.wire;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogSigner;
import io.countersign.protocol.log.NodeIdentity;
import java.time.Duration;

/**
 * Signs checkpoints of a node's own log head. It signs each head once and at most once a second,
 * and returns the last checkpoint in between. Not thread-safe; the key stays behind the signer.
 */
public final class HeadSpeaker {
  private static final Duration LEAST = Duration.ofSeconds(1);

  private final NodeIdentity identity;
  private final LogSigner signer;
  private HeadStatement last = HeadStatement.NONE;
  private Duration signed = Duration.ZERO;

  public HeadSpeaker(NodeIdentity identity, LogSigner signer) {
    this.identity = identity;
    this.signer = signer;
  }

  /** Creates an instance for the node with this identity key. */
  public static HeadSpeaker of(String node, IdentitySigner identity) {
    return new HeadSpeaker(new NodeIdentity(node, identity.publicKey().serial()), identity::sign);
  }

  /**
   * Returns the checkpoint to announce now.
   *
   * @param head the last durable seal
   * @param monotonic a monotonic clock reading
   */
  public HeadStatement state(LogHead head, Duration monotonic) {
    boolean fresh = last.formed() && monotonic.minus(signed).compareTo(LEAST) < 0;
    if (!fresh && (last.n() != head.n() || !last.hash().hex().equals(head.hash()))) {
      last = HeadStatement.sign(identity, head, signer);
      signed = monotonic;
    }
    return last;
  }
}
