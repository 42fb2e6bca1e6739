package io.countersign.admin.internal.approving.accounts;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.ChangeSettings;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.member.Handover;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.LocalAddresses;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.ConfigFile;
import io.countersign.admin.internal.hosts.ConsoleSettings;
import io.countersign.admin.internal.hosts.HeldKeyNodes;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.hosts.SiteApprovers;
import io.countersign.agent.internal.console.ConsoleFolder;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.internal.CertificateReader;
import io.countersign.deploy.console.internal.ConsoleListener;
import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.web.internal.WebCertificate;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The web consoles of the approvers' nodes on this machine, as their operator reaches them. */
public final class ConsoleNodes {
  private final RingHome here;
  private final HeldKeyNodes installed;
  private final SiteApprovers site;

  /** An approvers' node on this machine. */
  public record Node(NodeConfig config) {
    public String name() {
      return config.node();
    }

    /** Reads the records that the node has. */
    public Ring ring() throws IOException {
      return RingHome.ringOf(config);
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

    /** Returns the SHA-256 of the self-signed certificate, once the node has made it. */
    public Optional<String> fingerprint() throws IOException {
      Path file = settings().folder().resolve(WebCertificate.GENERATED);
      return Files.exists(file)
          ? Optional.of(CertificateReader.read(file).get(0).sha256().hex())
          : Optional.empty();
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
          .orElseThrow(() ->
              new AdminException(
                  Reason.LOCAL,
                  "%s has no console: run 'countersign node configure %s --console URL', and restart the node"
                      .formatted(name(), name())));
    }
  }

  public ConsoleNodes(RingHome here) throws IOException {
    RingHome.requireOwn(here.home());
    this.here = here;
    this.site = new SiteApprovers(here);
    this.installed = new HeldKeyNodes(here);
  }

  /** Returns the approvers' nodes that are installed here. */
  public List<Node> all() {
    here.existing();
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
    return site.ring();
  }

  /** Returns the nodes that have a console, or else this site's, which can get one. */
  List<Node> candidates() throws IOException {
    List<Node> serving = serving(Optional.empty());
    return serving.isEmpty() ? site.node().map(this::named).stream().toList() : serving;
  }

  /** Returns true if a supervisor runs the ring here, and so would start a new node. */
  public boolean isLocalRing() throws IOException {
    return new LocalRing(here.folder()).supervisor().isPresent();
  }

  /**
   * Returns the name of the next node that serves only a console. That is the one of an earlier
   * command, if its record came while no command waited to install it.
   */
  public String nextName(Ring ring) throws IOException {
    for (int number = 1; ; number++) {
      String name = "console-" + number;
      boolean unused = ring.party(name).isEmpty() && ring.agent(name).isEmpty();
      if (unused
          || (!ring.revokes(name)
              && !here.folder().nodeNames().contains(name)
              && Newcomer.of(here.home(), name).isIn(ring))) {
        return name;
      }
    }
  }

  /** Adds an approvers' node to a local ring. */
  public ChangeResult add(String node, ChangeSettings change)
      throws IOException, InterruptedException {

    try (RingUpdater updater = RingUpdater.open(here.existing(), change, here.listener())) {
      List<JoinRequest> requests =
          List.of(Handover.localRequest(updater.ring(), here.home(), node, Role.AGENTS));
      Handover.LOCAL.prepare(
          updater, here.home(), requests, List.of(), here.home(), NodeSettings.NONE);
      return updater.apply(
          ring -> PartyChanges.addNodes(ring, requests, List.of()), "the ring has " + node);
    }
  }

  /** Gives a node a console on loopback, which it serves from its next start. */
  public Node switchOn(String node) throws IOException {
    ConfigFile file = new ConfigFile(here.node(node).config());
    int port = LocalAddresses.free(1, named(node).ring(), here.home()).get(0).port();
    ConsoleSettings.at("https://localhost:" + port).applyTo(file, here.listener());
    file.save();
    return named(node);
  }

  /**
   * Returns a node. At a site or in a local ring, switches its console on if necessary, and waits
   * for it.
   */
  public Node started(String name) throws IOException, InterruptedException {
    Node node = named(name);
    if (site.is(name)) {
      ConfigFile file = new ConfigFile(here.node(name).config());
      boolean runs =
          site.addConsole(name, file) && file.save() ? site.wake(name) : site.start(name);
      node = named(name);
      if (here.isSupervised(name)) {
        await(node);
      } else if (runs) { // A unit is ready only after it has tried to listen.
        Optional<String> problem = ConsoleListener.problem(node.settings());
        if (problem.isPresent()) {
          throw new AdminException(
              Reason.LOCAL, name + " runs without its console: " + problem.get());
        }
      }
    } else if (here.isSupervised(name)) {
      if (node.console().isEmpty()) {
        node = switchOn(name);
        here.listener().progress(name + " restarts, to serve the console");
        here.restart(name);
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
