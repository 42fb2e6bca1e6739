package io.countersign.deploy.tls;

import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * A TLS engine that closes its connection once the peer's certificate is no longer trusted, so that
 * revocation also ends open connections. It checks on the first read or write after each
 * configuration change. It throws only once, because Akka keeps calling a failed engine until it
 * reports that it is closed. As thread-safe as its delegate.
 */
final class RevocationCheckingEngine extends ForwardingEngine {
  /** The protocol name of a session before its handshake. */
  private static final String NO_PROTOCOL = "NONE";

  private final RingTls tls;
  private final LongSupplier sequence;
  private long checked;
  private boolean ended;

  /**
   * @param sequence supplies the current configuration record's sequence number
   * @param made the sequence number just before the delegate was created
   */
  RevocationCheckingEngine(SSLEngine inside, RingTls tls, LongSupplier sequence, long made) {
    super(inside);
    this.tls = tls;
    this.sequence = sequence;
    this.checked = made;
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length)
      throws SSLException {
    watch();
    return ended
        ? new SSLEngineResult(
            SSLEngineResult.Status.CLOSED, SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING, 0, 0)
        : super.unwrap(source, targets, offset, length);
  }

  /** Forwards even after a rejection: the closed delegate then emits only its close_notify. */
  @Override
  public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target)
      throws SSLException {
    watch();
    return super.wrap(sources, offset, length, target);
  }

  private void watch() throws SSLException {
    long now = sequence.getAsLong();
    if (now == checked || ended) {
      return;
    }
    SSLSession session = getSession();
    if (session.getProtocol().equals(NO_PROTOCOL)) {
      return; // The coming handshake checks the current configuration.
    }
    PinningException wrong = tls.verify(session).orElse(null);
    if (wrong != null) {
      ended = true;
      closeOutbound();
      throw new SSLException(wrong.getMessage(), wrong);
    }
    checked = now;
  }
}
