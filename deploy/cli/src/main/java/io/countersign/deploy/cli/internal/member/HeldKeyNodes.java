package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.host.ConfigFile;
import io.countersign.agent.internal.held.HeldFolder;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.internal.HeldAt;
import io.countersign.deploy.client.internal.Invitation;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.PartyFiles;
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
import java.util.concurrent.TimeUnit;

/** The held-key services of the agents' nodes on this machine, as their operator reaches them. */
public final class HeldKeyNodes {
  private static final Duration START = Duration.ofSeconds(120);
  private static final int POLL_MILLIS = 200;

  private final RingOptions options;

  /** An agents' node on this machine. */
  public record Node(NodeConfig config, Optional<NodeConfig.HeldKeys> service) {
    public String name() {
      return config.node();
    }

    /** Reads the records that the node has. */
    public Ring ring() throws IOException {
      return ConfigureCommand.ringOf(config);
    }
  }

  public HeldKeyNodes(RingOptions options) {
    this.options = options;
  }

  /** Returns the agents' nodes that are installed here. */
  public List<Node> all() {
    return Installer.nodes(options.folder()).stream()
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
    Installer.requireOwn(options.home());
    Node found = named(node);
    Ring ring = found.ring();
    if (found.service().isEmpty()) {
      switchOn(found);
    }
    // NodeConfig has the address after "bind"; others need the one that the file announces.
    Endpoint listen = new ConfigFile(options.node(node).config()).endpoint("held-keys.listen");
    InetAddress bound = new InetSocketAddress(listen.host(), 0).getAddress();
    Endpoint at =
        bound != null && bound.isAnyLocalAddress()
            ? new Endpoint(
                Endpoint.parse(PartyChanges.existing(ring, node).address()).host(), listen.port())
            : listen;
    if (ConfigureCommand.isSupervised(options, node)) {
      await(node, at);
    }
    return HeldAt.of(ring, node, at.toString());
  }

  Node named(String node) {
    RingFolder folder = options.existing();
    if (!has(node)) {
      if (folder.nodeNames().contains(node)) {
        NodeConfig unused = NodeConfigReader.read(folder.node(node).config());
      }
      throw new CommandFailure(
          ExitCode.LOCAL,
          "ring %s has no agents' node '%s' on this machine (it has %s): a local ring gets one with 'countersign admin add-node NAME --local --role agents'"
              .formatted(
                  options.ring(), Name.printable(node), all().stream().map(Node::name).toList()));
    }
    return node(NodeConfigReader.read(folder.node(node).config()));
  }

  private void switchOn(Node node) throws IOException {
    if (!ConfigureCommand.isSupervised(options, node.name())) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "%s has no held-key service: run 'countersign node configure %s --held-keys HOST:PORT', and restart the node"
              .formatted(node.name(), node.name()));
    }
    ConfigFile file = new ConfigFile(options.node(node.name()).config());
    NodeSettings.putHeldKeys(file, PartyFiles.freeAddresses(1).get(0));
    file.save();
    Console.say(node.name() + " restarts, to serve held keys");
    ConfigureCommand.restart(options.node(node.name()));
  }

  static void await(String node, Endpoint at) throws InterruptedException {
    long end = System.nanoTime() + START.toNanos();
    while (true) {
      try (Socket probe = new Socket()) {
        probe.connect(new InetSocketAddress(at.host(), at.port()), POLL_MILLIS);
        return;
      } catch (IOException notYet) {
        if (System.nanoTime() > end) {
          throw new CommandFailure(
              ExitCode.REMOTE,
              "%s does not listen at %s: run 'countersign doctor'".formatted(node, at));
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
    }
  }
}
