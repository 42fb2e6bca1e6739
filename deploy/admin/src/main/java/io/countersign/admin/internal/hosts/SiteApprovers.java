package io.countersign.admin.internal.hosts;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.agent.internal.console.ConsoleFolder;
import io.countersign.assessment.internal.Step;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.config.internal.Site;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds, configures and starts the approvers' node of this host's site. The node is dormant until a
 * command gives it work: it does not run, and gets records only from the files of the nodes beside
 * it.
 */
public record SiteApprovers(RingHome here) {
  public static SiteApprovers in(RingFolder folder) {
    return new SiteApprovers(
        new RingHome(
            folder.path().resolve("../..").normalize(),
            String.valueOf(folder.path().getFileName()),
            Listener.SILENT));
  }

  /**
   * Returns the name of the site's approvers' node, if there is one.
   *
   * @throws AdminException if its files are lost
   */
  public Optional<String> node() throws IOException {
    Ring ring = ring();
    List<String> installed = here.folder().nodeNames();
    Optional<String> node =
        RingSites.names(ring).stream()
            .filter(site -> RingSites.source(ring, site).filter(installed::contains).isPresent())
            .flatMap(site -> RingSites.approvers(ring, site).stream())
            .findFirst();
    if (node.isPresent() && !installed.contains(node.get())) {
      throw new AdminException(
          Reason.LOCAL,
          "this host lacks the files of %s: 'sudo countersign doctor' says how to bring it back"
              .formatted(node.get()));
    }
    node.ifPresent(one -> requireInPlace(ring, one));
    return node;
  }

  /**
   * Fails if the site has moved and the node's address has not. A dormant node is easily forgotten
   * in a move.
   */
  private static void requireInPlace(Ring ring, String node) {
    Endpoint at = Endpoint.parse(ring.party(node).orElseThrow().address());
    for (String site : RingSites.names(ring)) {
      if (RingSites.approvers(ring, site).equals(Optional.of(node))) {
        Endpoint now =
            RingSites.source(ring, site).map(source -> Moves.port(ring, source, at)).orElse(at);
        if (!now.equals(at)) {
          throw new AdminException(
              Reason.LOCAL,
              "site %1$s has moved without %2$s: an administrator first runs 'countersign node address %2$s %3$s'"
                  .formatted(site, node, now));
        }
      }
    }
  }

  /** Returns the newest records that any node here has. */
  public Ring ring() throws IOException {
    List<NodeConfig> nodes = RingHome.nodes(here.existing(), here.listener());
    if (nodes.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL, "this machine has no node of the ring: run this on an approvers' node");
    }
    NodeConfig any = nodes.get(0);
    Ring ring = Ring.pinned(TextFile.line(any.recordFile(), Jws.MAX_CHARS), any.recordPin());
    for (NodeConfig node : nodes) {
      ring = later(ring, node);
    }
    advance(ring, nodes, next -> {});
    return ring;
  }

  /**
   * Returns the ring from a node's records if they are intact and newer, and otherwise {@code
   * known}. They are loaded as a whole, because this process may already have verified an equal
   * copy.
   */
  private static Ring later(Ring known, NodeConfig node) {
    try {
      if (next(known, node).isEmpty()) {
        return known;
      }
      Ring whole = VerifiedRecords.load(node.recordFile(), known.genesis());
      return whole.sequence() > known.sequence() && whole.interimCoordinator().isEmpty()
          ? whole
          : known;
    } catch (IOException | EvidenceException damaged) {
      return known;
    }
  }

  /**
   * Applies to the ring the further records that these nodes have. Each is verified, because a
   * node's files may be damaged or hostile.
   */
  private static void advance(Ring ring, List<NodeConfig> nodes, RecordFiles.BeforeApply before)
      throws IOException {
    for (NodeConfig node : nodes) {
      for (Optional<Ring.Next> next = next(ring, node); next.isPresent(); next = next(ring, node)) {
        before.accept(next.get());
        ring.take(next.get());
      }
    }
  }

  private static Optional<Ring.Next> next(Ring ring, NodeConfig node) {
    try {
      return new RecordFiles(node.recordFile()).text(ring.sequence() + 1).map(ring::next);
    } catch (IOException | EvidenceException damaged) {
      return Optional.empty();
    }
  }

  /** Returns true if a node is a site's approvers' node. */
  public boolean is(String node) throws IOException {
    return node.endsWith(RingSites.APPROVERS_SUFFIX) && RingSites.isApprovers(ring(), node);
  }

  /** Returns true if neither the record nor its settings give a node any work. */
  public boolean isDormant(String node) {
    try {
      return node.endsWith(RingSites.APPROVERS_SUFFIX)
          && config(node).part() instanceof NodeConfig.AgentsPart part
          && part.cards().isEmpty()
          && part.heldKeys().isEmpty()
          && part.console().isEmpty()
          && RingSites.isUnused(ring(), node);
    } catch (IOException | ConfigException | EvidenceException damaged) {
      return false;
    }
  }

  private NodeConfig config(String node) {
    return NodeConfigReader.read(here.folder().node(node).config());
  }

  /** Gives the records that it has missed to a site's approvers' node that does not run. */
  public void catchUp(String node) throws IOException {
    if (here.folder().nodeNames().contains(node) && is(node) && !runs(node)) {
      NodeConfig own = config(node);
      advance(
          RingHome.ringOf(own),
          RingHome.nodes(here.folder(), Listener.SILENT),
          RecordFolder.beside(own.recordFile())::keep);
    }
  }

  private boolean runs(String node) throws IOException {
    return new NodeProcess(here.node(node)).find().isPresent();
  }

  /** Keeps root from starting a node that was just installed, if it is dormant. */
  public void leaveOff(String node) throws IOException {
    if (isDormant(node)) {
      var _ = UnitCalls.ask(UnitCalls.Verb.LEAVE_OFF, node);
    }
  }

  /** Gives the node a console at the site's address, unless it has one. Returns true if it did. */
  public boolean addConsole(String node, ConfigFile file) throws IOException {
    if (file.has("console")) {
      return false;
    }
    Ring ring = ring();
    requireInPlace(ring, node);
    Endpoint at = Site.usualConsole(Endpoint.parse(ring.party(node).orElseThrow().address()));
    Map<String, String> apis = new LinkedHashMap<>();
    ring.inForce(Role.COORDINATOR)
        .forEach(
            one -> apis.put(one.name(), Site.usualApi(Endpoint.parse(one.address())).toString()));
    String listen = at.host().startsWith("127.") ? at.toString() : "";
    new ConsoleSettings("https://" + at, listen, apis, null, null).applyTo(file, here.listener());
    PrivateFiles.folder(file.folder().resolve(ConsoleFolder.NAME));
    return true;
  }

  /** Restarts the node with its changed settings. Returns false if the operator must do that. */
  public boolean wake(String node) throws IOException {
    catchUp(node);
    if (here.isSupervised(node)) {
      here.restart(node);
      return true;
    }
    return ask(UnitCalls.Verb.RESTART, node);
  }

  /** As {@link #wake}, but a running node is not restarted. */
  public boolean start(String node) throws IOException {
    catchUp(node);
    return runs(node) || ask(UnitCalls.Verb.START, node);
  }

  private boolean ask(UnitCalls.Verb verb, String node) throws IOException {
    int port = Endpoint.parse(ring().party(node).orElseThrow().address()).port();
    here.listener().progress("the other sites must reach TCP port %d of %s".formatted(port, node));
    boolean done = UnitCalls.ask(verb, node);
    here.listener()
        .progress(
            done
                ? "running, and enabled at boot: " + node
                : "%s it: %s"
                    .formatted(
                        runs(node) ? "Restart" : "Start",
                        SystemPlace.forHome(here.home()).isPresent()
                            ? "sudo systemctl enable countersign@%1$s && sudo systemctl restart countersign@%1$s"
                                .formatted(node)
                            : Step.run("node", "run", "--conf", here.node(node).config().toString())
                                .shell()));
    return done;
  }
}
