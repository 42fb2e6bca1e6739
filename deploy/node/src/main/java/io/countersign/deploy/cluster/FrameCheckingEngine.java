package io.countersign.deploy.cluster;

import io.countersign.deploy.tls.ForwardingEngine;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/**
 * A server-side TLS engine that closes the connection when an authenticated peer announces an
 * oversized frame or sends one that the inspector rejects.
 */
final class FrameCheckingEngine extends ForwardingEngine {
  private final int maximum;
  private final FrameScanner scanner;
  private boolean ended;

  /**
   * @param inspector as for {@link FrameScanner}; rejects with {@link ForbiddenFrameException}
   */
  FrameCheckingEngine(SSLEngine inside, int maximum, ObjIntConsumer<byte[]> inspector) {
    super(inside);
    this.maximum = maximum;
    this.scanner = new FrameScanner(maximum, inspector);
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length)
      throws SSLException {
    if (ended) {
      return new SSLEngineResult(
          SSLEngineResult.Status.CLOSED, SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING, 0, 0);
    }
    int[] before = new int[length];
    for (int i = 0; i < length; i++) {
      before[i] = targets[offset + i].position();
    }
    SSLEngineResult result = super.unwrap(source, targets, offset, length);
    for (int i = 0; i < length; i++) {
      ByteBuffer target = targets[offset + i];
      Optional<String> refusal = refusal(target, before[i]);
      if (refusal.isPresent()) {
        ended = true;
        target.position(before[i]); // Akka may still flush its buffer while it closes.
        closeOutbound();
        throw new SSLException(refusal.get());
      }
    }
    return result;
  }

  private Optional<String> refusal(ByteBuffer plaintext, int from) {
    try {
      long tooLong = scanner.scan(plaintext, from, plaintext.position());
      return tooLong < 0
          ? Optional.empty()
          : Optional.of(
              "frame:size: the peer announces a frame of "
                  + tooLong
                  + " bytes, at most "
                  + maximum);
    } catch (ForbiddenFrameException e) {
      return Optional.of("frame:forbidden: the peer sent " + e.getMessage());
    }
  }
}
