package io.countersign.deploy.cluster;

import io.countersign.protocol.evidence.Ring;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * The inspector of one inbound connection: it finds the peer by its certificate at the first frame,
 * and applies a {@link FrameFilter} for that peer. Used by one thread at a time.
 */
final class PeerInspector implements ObjIntConsumer<byte[]> {
  private final SSLEngine engine;
  private final Ring ring;
  private final Map<String, Peer> peers;
  private @Nullable Peer peer;
  private @Nullable FrameFilter filter;

  /**
   * @param peers by name and address; a concurrent map that all connections of the port share
   */
  PeerInspector(SSLEngine engine, Ring ring, Map<String, Peer> peers) {
    this.engine = engine;
    this.ring = ring;
    this.peers = peers;
  }

  @Override
  public void accept(byte[] start, int length) {
    if (peer == null || filter == null) {
      Ring.Party party = party();
      peer =
          peers.computeIfAbsent(
              party.name() + "@" + party.address(),
              unused -> new Peer(ring.name(), party, System.nanoTime()));
      filter = new FrameFilter(peer);
    }
    try {
      filter.check(start, length);
    } catch (ForbiddenFrameException e) {
      peer.warn(e, System.nanoTime());
      throw e;
    }
  }

  private Ring.Party party() {
    try {
      Certificate shown = engine.getSession().getPeerCertificates()[0];
      return ring.partyOfTls(shown.getEncoded())
          // A node that missed a renewal sees reissued certificates for the keys that it knows.
          .or(
              () ->
                  ring.parties().stream()
                      .filter(party -> party.tls().getPublicKey().equals(shown.getPublicKey()))
                      .findFirst())
          .orElseThrow(() -> new ForbiddenFrameException("a certificate that is not pinned"));
    } catch (SSLPeerUnverifiedException | CertificateEncodingException e) {
      throw new ForbiddenFrameException("no certificate");
    }
  }
}
