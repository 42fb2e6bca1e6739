package io.countersign.admin.internal.hosts;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.party.LocalAddresses;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.agent.internal.held.HeldFolder;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.client.internal.HeldAt;
import io.countersign.deploy.client.internal.Invitation;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The held-key services of the approvers' nodes on this machine, as their operator reaches them.
 */
public final class HeldKeyNodes {
  private static final Duration START = Duration.ofSeconds(120);
  private static final int POLL_MILLIS = 200;

  private final RingHome here;

  /** An approvers' node on this machine. */
  public record Node(NodeConfig config, Optional<NodeConfig.HeldKeys> service) {
    public String name() {
      return config.node();
    }

    /** Reads the records that the node has. */
    public Ring ring() throws IOException {
      return RingHome.ringOf(config);
    }
  }

  public HeldKeyNodes(RingHome here) {
    this.here = here;
  }

  /** Returns the approvers' nodes that are installed here. */
  public List<Node> all() {
    return RingHome.nodes(here.folder(), here.listener()).stream()
        .filter(config -> config.role() == Role.AGENTS)
        .map(HeldKeyNodes::node)
        .toList();
  }

  public boolean has(String node) {
    return all().stream().anyMatch(one -> one.name().equals(node));
  }

  private static Node node(NodeConfig config) {
    return new Node(config, ((NodeConfig.AgentsPart) config.part()).heldKeys());
  }

  /**
   * Issues a one-time invitation.
   *
   * @see #serving
   */
  public Invitation invite(String node, String name, Instant until)
      throws IOException, InterruptedException {
    HeldAt at = serving(node);
    Node found = named(node);
    String code = new HeldFolder(found.service().orElseThrow().folder()).invite(name, until);
    return Invitation.of(found.config().recordPin().hex(), at, name, code);
  }

  /**
   * Returns a node's service. In a local ring, switches it on if necessary and waits until it
   * listens.
   */
  public HeldAt serving(String node) throws IOException, InterruptedException {
    RingHome.requireOwn(here.home());
    Node found = named(node);
    Ring ring = found.ring();
    if (found.service().isEmpty()) {
      switchOn(found);
    }
    // NodeConfig has the address after "bind"; others need the one that the file announces.
    Endpoint listen = new ConfigFile(here.node(node).config()).endpoint("held-keys.listen");
    InetAddress bound = new InetSocketAddress(listen.host(), 0).getAddress();
    Endpoint at =
        bound != null && bound.isAnyLocalAddress()
            ? new Endpoint(
                Endpoint.parse(PartyChanges.existing(ring, node).address()).host(), listen.port())
            : listen;
    if (here.isSupervised(node)) {
      await(node, at);
    }
    return HeldAt.of(ring, node, at.toString());
  }

  public Node named(String node) {
    RingFolder folder = here.existing();
    if (!has(node)) {
      if (folder.nodeNames().contains(node)) {
        var _ = NodeConfigReader.read(folder.node(node).config());
      }
      throw new AdminException(
          Reason.LOCAL,
          "ring %s has no approvers' node '%s' on this machine (it has %s): a local ring gets one with 'countersign node add NAME --local --role agents'"
              .formatted(
                  here.ring(), Name.printable(node), all().stream().map(Node::name).toList()));
    }
    return node(NodeConfigReader.read(folder.node(node).config()));
  }

  private void switchOn(Node node) throws IOException {
    if (!here.isSupervised(node.name())) {
      throw new AdminException(
          Reason.LOCAL,
          "%s has no held-key service: run 'countersign node configure %s --held-keys HOST:PORT', and restart the node"
              .formatted(node.name(), node.name()));
    }
    ConfigFile file = new ConfigFile(here.node(node.name()).config());
    NodeSettings.putHeldKeys(file, LocalAddresses.free(1, node.ring(), here.home()).get(0));
    file.save();
    here.listener().progress(node.name() + " restarts, to serve held keys");
    here.restart(node.name());
  }

  /** Waits until a starting node accepts connections. */
  public static void await(String node, Endpoint at) throws InterruptedException {
    if (!Deadline.after(START).await(Duration.ofMillis(POLL_MILLIS), () -> listens(at))) {
      throw new AdminException(
          Reason.REMOTE, "%s does not listen at %s: run 'countersign doctor'".formatted(node, at));
    }
  }

  private static boolean listens(Endpoint at) {
    try (Socket probe = new Socket()) {
      probe.connect(new InetSocketAddress(at.host(), at.port()), POLL_MILLIS);
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }
}
