package io.countersign.deploy.cluster;

import akka.actor.ActorSystem;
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
 * applies a {@link FrameFilter} for that peer, and follows its handshakes. Used by one thread at a
 * time.
 */
final class PeerInspector implements ObjIntConsumer<byte[]> {
  private final SSLEngine engine;
  private final ActorSystem system;
  private final Ring ring;
  private final Map<String, Peer> peers;
  private final LinkWatch links;
  private final Handshakes handshakes = new Handshakes();
  private boolean hasAnswered;
  private String name = "";
  private @Nullable Peer peer;
  private @Nullable FrameFilter filter;

  /**
   * @param peers by name and address; a concurrent map that all connections of the port share
   */
  PeerInspector(
      SSLEngine engine, ActorSystem system, Ring ring, Map<String, Peer> peers, LinkWatch links) {
    this.system = system;
    this.links = links;
    this.engine = engine;
    this.ring = ring;
    this.peers = peers;
  }

  @Override
  public void accept(byte[] start, int length) {
    if (peer == null || filter == null) {
      Ring.Party party = party();
      name = party.name();
      peer =
          peers.computeIfAbsent(
              party.name() + "@" + party.address(),
              _ -> new Peer(ring.name(), party, System.nanoTime()));
      filter = new FrameFilter(peer);
    }
    try {
      if (isSucceeded(ring, name)) {
        throw new ForbiddenFrameException("a frame after its address went to another node");
      }
      filter.check(start, length);
    } catch (ForbiddenFrameException e) {
      peer.warn(e, System.nanoTime());
      throw e;
    }
    switch (handshakes.kindOf(start)) {
      case REQUEST -> RemovalNotices.sendIfRemoved(system, peer.address(), handshakes.sender());
      case ANSWER -> {
        links.answered(peer.address(), !hasAnswered);
        hasAnswered = true;
      }
      case OTHER -> {}
    }
  }

  /**
   * Such a node cannot be downed by its address. It loses its open connections instead, and is then
   * downed for its silence.
   */
  private static boolean isSucceeded(Ring ring, String node) {
    return ring.party(node)
        .filter(Ring.Party::revoked)
        .filter(old ->
            ring.inForce(old.role()).stream()
                .anyMatch(next -> next.address().equals(old.address())))
        .isPresent();
  }

  private Ring.Party party() {
    try {
      Certificate shown = engine.getSession().getPeerCertificates()[0];
      return ring.partyOfTls(shown.getEncoded())
          // A node that missed a renewal sees reissued certificates for the keys that it knows.
          .or(() ->
              ring.parties().stream()
                  .filter(party -> party.tls().getPublicKey().equals(shown.getPublicKey()))
                  .findFirst())
          .orElseThrow(() -> new ForbiddenFrameException("a certificate that is not pinned"));
    } catch (SSLPeerUnverifiedException | CertificateEncodingException e) {
      throw new ForbiddenFrameException("no certificate");
    }
  }
}
