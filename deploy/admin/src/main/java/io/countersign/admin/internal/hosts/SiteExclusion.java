package io.countersign.admin.internal.hosts;

import static io.countersign.admin.internal.Mistakes.mistake;

import io.countersign.admin.AdminException;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.findings.StolenSite;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Carries out {@code member shut-out}: makes this machine's nodes and requesters refuse the nodes
 * of a stolen site, or admit them again. It needs no coordinator and no approval, because the thief
 * may keep the ring from signing a new configuration.
 */
public record SiteExclusion(RingHome here, String site) {

  /**
   * The outcome, which is also the command's JSON.
   *
   * @param nodes the nodes of the stolen site
   * @param parties the parties of this machine that now refuse or admit them
   * @param next the steps that remain to recover from the theft
   */
  public record Result(List<String> nodes, List<String> parties, List<Step> next) {}

  /**
   * Stores the decision for each party here, and restarts the nodes to end their connections.
   *
   * @param undo true to admit the site again
   */
  public Result apply(boolean undo) throws IOException {
    RingHome.requireOwn(here.home());
    List<NodeConfig> nodes = RingHome.nodes(here.existing(), here.listener());
    List<NodeKeys.Sources> parties = new ArrayList<>(requesters());
    nodes.forEach(node -> parties.add(NodeKeys.Sources.of(node)));
    List<String> names = parties.stream().map(NodeKeys.Sources::party).toList();
    StolenSite stolen = new StolenSite(newestRing(parties), site);
    requirePossible(stolen, names);

    List<String> serials = stolen.nodes().stream().map(Ring.Party::serial).toList();
    for (NodeKeys.Sources party : parties) {
      RecordFiles files = new RecordFiles(party.recordFile());
      Set<String> shutOut = new TreeSet<>(files.shutOut());
      if (undo) {
        shutOut.removeAll(serials);
      } else {
        shutOut.addAll(serials);
      }
      files.write(files.shutOutFile(), String.join(" ", shutOut));
    }
    for (NodeConfig node : nodes) {
      if (node.role() != Role.HEARTBEAT) { // It makes no TLS connection.
        restart(node.node());
      }
    }
    return new Result(
        stolen.nodes().stream().map(Ring.Party::name).toList(),
        names,
        undo ? List.of() : next(stolen));
  }

  private List<NodeKeys.Sources> requesters() throws IOException {
    List<NodeKeys.Sources> found = new ArrayList<>();
    try (DirectoryStream<Path> folders =
        Files.newDirectoryStream(here.folder().path(), "{client,client-*}")) {
      for (Path folder : folders) {
        ClientConfig config = NodeConfigReader.readClient(folder.resolve("client.conf"));
        found.add(config.sources());
      }
    }
    return found;
  }

  private Ring newestRing(List<NodeKeys.Sources> parties) throws IOException {
    List<Ring> rings = new ArrayList<>();
    for (NodeKeys.Sources party : parties) {
      rings.add(VerifiedRecords.load(party.recordFile(), party.recordPin()));
    }
    return rings.stream()
        .max(Comparator.comparingLong(Ring::sequence))
        .orElseThrow(
            () -> mistake("this machine has no party of the ring: see 'countersign doctor'"));
  }

  private void requirePossible(StolenSite stolen, List<String> local) {
    List<String> sites = RingSites.names(stolen.ring());
    if (!sites.contains(site)) {
      throw mistake("the ring has no site '%s'; it has %s".formatted(Name.printable(site), sites));
    }
    List<Ring.Party> nodes = stolen.nodes();
    if (nodes.stream().anyMatch(node -> local.contains(node.name()))) {
      throw mistake("this is a host of " + site + ": run the command at the other sites");
    }
    if (nodes.containsAll(stolen.ring().inForce(Role.COORDINATOR))) {
      throw mistake(
          site
              + " has the only coordinator: replace it as docs/operate/theft.md#the-only-coordinator-is-stolen says");
    }
  }

  /** Restarts a node. A failure is only a warning, so that the other nodes still restart. */
  private void restart(String node) {
    try {
      if (here.isSupervised(node)) {
        here.restart(node);
      } else if (!UnitCalls.ask(UnitCalls.Verb.TRY_RESTART, node)) {
        here.listener().progress("if " + node + " runs, restart it NOW, to end its connections");
      }
    } catch (AdminException | IOException e) {
      here.listener().progress("warning: " + e.getMessage());
    }
  }

  /**
   * Returns the steps that contain the theft. The replacement of the site is left to {@code status}
   * on an administrator's machine, which alone knows the HSMs that the new nodes need.
   */
  private static List<Step> next(StolenSite stolen) {
    List<Step> steps = new ArrayList<>(stolen.containment());
    steps.add(Cures.REVIEW);
    return steps;
  }
}
