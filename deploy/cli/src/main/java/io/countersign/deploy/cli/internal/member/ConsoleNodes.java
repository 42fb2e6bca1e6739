package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.change.ChangeResult;
import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.host.ConfigFile;
import io.countersign.agent.internal.console.ConsoleFolder;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.local.internal.PartyFiles;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The web consoles of the agents' nodes on this machine, as their operator reaches them. */
public final class ConsoleNodes {
  private final RingOptions options;
  private final HeldKeyNodes installed;

  /** An agents' node on this machine. */
  public record Node(NodeConfig config) {
    public String name() {
      return config.node();
    }

    /** Reads the records that the node has. */
    public Ring ring() throws IOException {
      return ConfigureCommand.ringOf(config);
    }

    public Optional<NodeConfig.Console> console() {
      return ((NodeConfig.AgentsPart) config.part()).console();
    }

    public URI url() {
      return settings().url();
    }

    public boolean isSelfSigned() {
      return settings().tls().isEmpty();
    }

    public ConsoleFolder store() {
      return new ConsoleFolder(settings().folder());
    }

    /**
     * Issues an invitation, and returns its link. The secret and the ring's hash are in the
     * fragment, which a browser sends to no server.
     *
     * @param device empty for a viewer
     */
    public String invite(URI origin, String person, String device, Instant until) {
      String secret = store().invite(person, device, until);
      return origin.resolve("/") + "#/enrol/" + secret + "/" + config.recordPin().hex();
    }

    private NodeConfig.Console settings() {
      return console()
          .orElseThrow(
              () ->
                  new CommandFailure(
                      ExitCode.LOCAL,
                      "%s has no console: run 'countersign node configure %s --console URL', and restart the node"
                          .formatted(name(), name())));
    }
  }

  public ConsoleNodes(RingOptions options) throws IOException {
    Installer.requireOwn(options.home());
    this.options = options;
    this.installed = new HeldKeyNodes(options);
  }

  /** Returns the agents' nodes that are installed here. */
  public List<Node> all() {
    options.existing();
    return installed.all().stream().map(one -> new Node(one.config())).toList();
  }

  public Node named(String node) {
    return new Node(installed.named(node).config());
  }

  /** Returns the given node, or else all that have a console. */
  public List<Node> serving(Optional<String> node) {
    return node.map(one -> List.of(named(one)))
        .orElseGet(() -> all().stream().filter(one -> one.console().isPresent()).toList());
  }

  /** Returns the newest records that any node here has. */
  public Ring ring() throws IOException {
    Ring newest = null;
    for (NodeConfig config : Installer.nodes(options.existing())) {
      Ring ring = ConfigureCommand.ringOf(config);
      newest = newest == null || ring.sequence() > newest.sequence() ? ring : newest;
    }
    if (newest == null) {
      throw new CommandFailure(
          ExitCode.LOCAL, "this machine has no node of the ring: run this on an agents' node");
    }
    return newest;
  }

  /** Returns true if a supervisor runs the ring here, and so would start a new node. */
  public boolean isLocalRing() throws IOException {
    return new LocalRing(options.folder()).supervisor().isPresent();
  }

  /** Returns a name for a new node that serves only a console. */
  public static String unusedName(Ring ring) {
    return Stream.iterate(1, number -> number + 1)
        .map(number -> "console-" + number)
        .filter(name -> ring.party(name).isEmpty() && ring.agent(name).isEmpty())
        .findFirst()
        .orElseThrow();
  }

  /** Adds an agents' node to a local ring, and returns the exit code. It prints no JSON. */
  public ChangeResult add(String node, ChangeOptions change)
      throws IOException, InterruptedException {
    RingOptions text = RingOptions.of(options.home(), options.ring(), options.isNonInteractive());
    try (RingUpdater updater = change.open(text)) {
      List<JoinRequest> requests =
          List.of(Handover.localRequest(updater.ring(), text.home(), node, Role.AGENTS));
      CommandLine.populateCommand(new Handover(), "--local")
          .prepare(updater, text, requests, List.of(), text.home(), new NodeSettings());
      return updater.apply(
          ring -> PartyChanges.addNodes(ring, requests, List.of()), "the ring has " + node);
    }
  }

  /** Gives a node a console on loopback, which it serves from its next start. */
  public Node switchOn(String node) throws IOException {
    ConfigFile file = new ConfigFile(options.node(node).config());
    int port = PartyFiles.freeAddresses(1).get(0).port();
    ConsoleSettings.put(file, URI.create("https://localhost:" + port));
    file.save();
    return named(node);
  }

  /** Returns a node. In a local ring, switches its console on if necessary, and waits for it. */
  public Node started(String name) throws IOException, InterruptedException {
    Node node = named(name);
    if (ConfigureCommand.isSupervised(options, name)) {
      if (node.console().isEmpty()) {
        node = switchOn(name);
        Console.say(name + " restarts, to serve the console");
        ConfigureCommand.restart(options.node(name));
      }
      await(node);
    }
    return node;
  }

  /** Waits until a node's console listens. */
  public static void await(Node node) throws InterruptedException {
    HeldKeyNodes.await(node.name(), node.settings().listen());
  }
}
