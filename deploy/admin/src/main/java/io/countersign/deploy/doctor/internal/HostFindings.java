package io.countersign.deploy.doctor.internal;

import io.countersign.admin.internal.hosts.FormerCoordinators;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.hosts.site.UnitReport;
import io.countersign.admin.internal.hosts.site.Units;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds problems on a site's host, for {@code doctor}. Checks each node that has files or a unit
 * there, each node that the record places on the same host, and the {@code countersign-serve@}
 * units.
 */
final class HostFindings {
  private final RingFolder folder;
  private final Host host;
  private final Clock clock;
  private final Map<String, Ring> records = new TreeMap<>();
  private final Map<String, NodeConfig> configs = new TreeMap<>();

  HostFindings(RingFolder folder, Host host, Clock clock) {
    this.folder = folder;
    this.host = host;
    this.clock = clock;
  }

  static Path home(RingFolder folder) {
    return folder.path().resolve("../..").normalize();
  }

  List<Finding> find() throws InterruptedException {
    for (String node : folder.nodeNames()) {
      try {
        NodeConfig config = NodeConfigReader.read(folder.node(node).config());
        configs.put(node, config);
        records.put(node, RingHome.ringOf(config));
      } catch (ConfigException | EvidenceException | IOException e) {
        // NodeCheck reports it.
      }
    }
    Optional<Ring> newest = newest();
    List<Finding> found = new ArrayList<>();
    if (host.report().text().isEmpty()) {
      found.add(
          Finding.of(
              FindingCause.UNIT_UNKNOWN,
              "units",
              Units.areAvailable() ? State.UNKNOWN : State.ADVICE,
              "systemd does not answer, so restarts and the cluster are not checked"));
    }
    Set<String> nodes = nodes(newest);
    for (String node : nodes) {
      judge(node, newest.filter(ring -> ring.party(node).isPresent())).ifPresent(found::add);
    }
    if (found.stream()
        .anyMatch(one ->
            one.subject().startsWith("coordinator ")
                && one.state().isFault()
                && !one.has(FindingCause.NODE_OUTSIDE_CLUSTER))) {
      found.removeIf(one -> one.has(FindingCause.NODE_OUTSIDE_CLUSTER));
    }
    List<UnitFindings> servers = servers();
    servers.forEach(
        server -> server.down(host.uptime()).or(server::disabled).ifPresent(found::add));
    if (nodes.isEmpty() && servers.isEmpty() && !folder.hasRequester()) {
      found.add(
          Finding.of(
              FindingCause.NODE_FILES_LOST,
              "this host",
              State.NEEDS_STEP,
              "has no node of this ring; the ring knows whether it should",
              Step.run("status").at("administrator")));
    }
    return found;
  }

  /** Returns the latest records that {@link #find} has read. */
  Optional<Ring> newest() {
    return records.values().stream().max(Comparator.comparingLong(Ring::sequence));
  }

  private List<UnitFindings> servers() {
    List<UnitFindings> servers = new ArrayList<>();
    host.report()
        .units()
        .forEach((name, unit) -> {
          String server = name.replace(UnitReport.SERVER, "");
          if (name.startsWith(UnitReport.SERVER) && (unit.isWanted() || host.configures(server))) {
            servers.add(new UnitFindings("server " + server, unit));
          }
        });
    return servers;
  }

  private Set<String> nodes(Optional<Ring> newest) {
    Set<String> nodes = new TreeSet<>(folder.nodeNames());
    host.report()
        .units()
        .forEach((name, unit) -> {
          String node = name.replace(UnitReport.NODE, "");
          // One that has files elsewhere belongs to another ring.
          if (name.startsWith(UnitReport.NODE)
              && unit.isWanted()
              && !Files.exists(home(folder).resolve(node))) {
            nodes.add(node);
          }
        });
    newest.ifPresent(ring -> {
      List<Ring.Party> here =
          ring.parties().stream()
              .filter(one -> !one.revoked() && nodes.contains(one.name()))
              .filter(one -> !isElsewhere(one, ring))
              .toList();
      ring.parties().stream()
          .filter(other ->
              !other.revoked()
                  && here.stream().anyMatch(one -> RingHosts.areNeighbours(ring, one, other)))
          .forEach(other -> nodes.add(other.name()));
    });
    return nodes;
  }

  /** Returns true for a coordinator whose name is all that it shares with what this host has. */
  private boolean isElsewhere(Ring.Party party, Ring ring) {
    NodeConfig config = configs.get(party.name());
    if (config != null) {
      return FormerCoordinators.includes(config, ring);
    }
    List<String> sites = RingSites.names(ring);
    List<String> hosting =
        sites.stream()
            .filter(site -> RingHosts.areNeighbours(ring, party, ring.party(site).orElseThrow()))
            .toList();
    return party.role() == Role.COORDINATOR
        && sites.stream().anyMatch(configs::containsKey)
        && !hosting.isEmpty()
        && hosting.stream().noneMatch(configs::containsKey);
  }

  private Finding leftOver(Ring.Party party, Ring ring) {
    UnitFindings unit = new UnitFindings("node " + party.name(), host.report().of(party.name()));
    List<Step> cure = List.of(Step.system("systemctl", "disable", "--now", unit.unit().name()));
    if (configs.containsKey(party.name())) {
      Ring own = records.getOrDefault(party.name(), ring);
      List<String> install = new ArrayList<>(List.of("node", "install", ring.name() + ".welcome"));
      own.interimCoordinator().ifPresent(accepted -> install.add("--undo-interim"));
      cure =
          List.of(
              Step.run("node", "welcome").at("administrator"),
              Step.run(install.toArray(String[]::new)).asRoot());
    }
    return unit.fault(
        FindingCause.NODE_REVOKED,
        "is left over, because the ring's coordinator of that name is at " + party.address(),
        cure);
  }

  private Optional<Finding> judge(String node, Optional<Ring> ring) throws InterruptedException {
    if (ring.isPresent() && isElsewhere(ring.get().party(node).orElseThrow(), ring.get())) {
      return Optional.of(leftOver(ring.get().party(node).orElseThrow(), ring.get()));
    }
    if (ring.isPresent()) {
      return new HostedNode(folder, node, ring.get(), host, clock)
          .judge(Optional.ofNullable(records.get(node)));
    }
    UnitFindings unit = new UnitFindings("node " + node, host.report().of(node));
    Optional<Finding> closed = HostedNode.inaccessible(folder.node(node), unit);
    if (closed.isPresent()) {
      return closed;
    }
    return Files.exists(folder.node(node).config())
        ? unit.down(host.uptime()).or(unit::disabled)
        : Optional.of(
            unit.fault(
                FindingCause.NODE_FILES_LOST,
                "its directory is gone, and no record on this host lists it",
                List.of(
                    Step.system("systemctl", "disable", "--now", unit.unit().name()),
                    Step.run("status").at("administrator"))));
  }
}
