package io.countersign.deploy.doctor.internal;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.Rebuilding;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.tls.TlsException;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * The part of {@code doctor} that detects that this host's coordinator, the ring's only one, was
 * replaced while it was switched off. Such a coordinator never learns of the change, and forms a
 * cluster with its own host's nodes, so nothing on the host looks wrong. The check connects to the
 * other machines with its TLS key, and sees whether they still accept it.
 */
final class RefusalCheck {
  private static final int TIMEOUT_MILLIS = 2000;

  enum Answer {
    ACCEPTED,
    REFUSED,
    NONE
  }

  private RefusalCheck() {}

  /** Returns a finding if that coordinator is here, a node refuses it, and no device accepts it. */
  static List<Finding> of(RingFolder folder, VerifiedRecords records, Clock clock) {
    for (NodeConfig node : RingHome.nodes(folder, Listener.SILENT)) {
      if (node.role() == Role.COORDINATOR) {
        try (NodeKeys keys = NodeKeys.open(node, records, clock)) {
          if (Rebuilding.isOnlyCoordinator(keys.ring(), node.node())
              && keys.tls().inForce(keys.ring()).isPresent()) {
            return ask(folder, node.node(), keys).stream().toList();
          }
        } catch (ConfigException | TlsException reportedByNodeCheck) {
          // The check of that node names the problem.
        }
      }
    }
    return List.of();
  }

  private static Optional<Finding> ask(RingFolder folder, String node, NodeKeys keys) {
    Ring ring = keys.ring();
    // The peers' certificates go unchecked, since they may be newer than this host's record.
    // That is safe because the probe sends no data.
    SSLContext tls = UnjudgedTls.server(keys.tls().inForce(ring).orElseThrow());
    List<String> refusing = new ArrayList<>();
    for (Ring.Party other : ring.parties()) {
      if (ring.isInCluster(other) && !folder.nodeNames().contains(other.name())) {
        Answer answer = call(tls, Endpoint.parse(other.address()));
        // An agents' node may have missed the replacement too, so its acceptance proves nothing.
        if (answer == Answer.ACCEPTED && other.role() != Role.AGENTS) {
          return Optional.empty();
        }
        if (answer == Answer.REFUSED) {
          refusing.add(other.name());
        }
      }
    }
    return refusing.isEmpty()
        ? Optional.empty()
        : Optional.of(replacedFinding(ring, node, refusing));
  }

  /**
   * Returns a peer's answer, and asks again after a refusal. A peer that is stopping also ends a
   * connection after its handshake, but then takes no other.
   */
  static Answer call(SSLContext tls, Endpoint to) {
    Answer first = connect(tls, to);
    return first == Answer.REFUSED ? connect(tls, to) : first;
  }

  /**
   * Connects once. In TLS 1.3 a server refuses a client's certificate only after the client's
   * handshake has ended, so this then reads: a node that accepts it sends nothing.
   */
  private static Answer connect(SSLContext tls, Endpoint to) {
    boolean handshakeDone = false;
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(to.host(), to.port()), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      SSLSocket secure =
          (SSLSocket)
              tls.getSocketFactory()
                  .createSocket(socket, to.host(), to.port(), /* autoClose= */ false);
      secure.setEnabledProtocols(new String[] {"TLSv1.3"});
      secure.startHandshake();
      handshakeDone = true;
      return secure.getInputStream().read() < 0 ? Answer.REFUSED : Answer.ACCEPTED;
    } catch (SocketTimeoutException e) {
      return handshakeDone ? Answer.ACCEPTED : Answer.NONE;
    } catch (IOException e) {
      return handshakeDone ? Answer.REFUSED : Answer.NONE;
    }
  }

  private static Finding replacedFinding(Ring ring, String node, List<String> refusing) {
    String welcome = ring.name() + ".welcome";
    return Finding.of(
        FindingCause.NODE_OUTDATED,
        "coordinator " + node,
        Finding.State.NEEDS_STEP,
        "is refused by %s, so this host is behind: another coordinator has taken its place"
            .formatted(Wording.list(refusing)),
        Step.run("node", "welcome").at("administrator"),
        Cures.at(ring, node, Step.run("node", "install", welcome)),
        Step.byHand(
            "if no record lists the interim coordinator yet, finish that first, or run 'countersign node install %s --undo-interim' wherever it was accepted"
                .formatted(welcome)));
  }
}
