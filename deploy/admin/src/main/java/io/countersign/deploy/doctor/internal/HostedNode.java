package io.countersign.deploy.doctor.internal;

import io.countersign.admin.internal.hosts.SiteApprovers;
import io.countersign.admin.internal.hosts.ring.RolledBackNodes;
import io.countersign.admin.internal.hosts.site.UnitReport.Unit;
import io.countersign.admin.internal.service.PublicHealth;
import io.countersign.admin.internal.session.AccessRepair;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.deploy.node.NodeExit;
import io.countersign.deploy.systemd.internal.Readiness;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the first reason why a node of a site's host does not work.
 *
 * <p>Secrets: the node's identity, agreement and TLS keys, while they are compared with the record.
 */
final class HostedNode {
  private final RingFolder folder;
  private final RingFolder.NodeFolder files;
  private final Ring ring;
  private final Ring.Party party;
  private final Host host;
  private final Clock clock;
  private final Unit unit;
  private final UnitFindings findings;
  private final HostCures cures;

  /**
   * @param ring the newest records on this host
   */
  HostedNode(RingFolder folder, String name, Ring ring, Host host, Clock clock) {
    this.folder = folder;
    this.ring = ring;
    this.host = host;
    this.clock = clock;
    files = folder.node(name);
    party = ring.party(name).orElseThrow();
    unit = host.report().of(name);
    findings = new UnitFindings(Wording.subject(party), unit);
    cures = new HostCures(ring, folder, files.name());
  }

  /**
   * Returns the node's first problem, if it has any.
   *
   * @param own the node's own records, if they can be read
   */
  Optional<Finding> judge(Optional<Ring> own) throws InterruptedException {
    if (party.revoked()) {
      return unit.isWanted()
          ? fault(
              FindingCause.NODE_REVOKED,
              "is revoked, but its unit is still in use",
              List.of(Step.system("systemctl", "disable", "--now", unit.name())))
          : Optional.empty();
    }
    Optional<Finding> closed = inaccessible(files, findings);
    if (closed.isPresent()) {
      return closed;
    }
    if (RingSites.isUnused(ring, party.name())
        && !unit.isWanted()
        && (!Files.exists(files.config()) || SiteApprovers.in(folder).isDormant(party.name()))) {
      return Files.exists(files.config())
          ? Optional.empty()
          : Optional.of(
              new Finding(
                  FindingCause.NODE_FILES_LOST,
                  findings.subject(),
                  State.ADVICE,
                  "its files are gone, and a console or ACME validator here would need them",
                  cures.replaceFiles()));
    }
    if (!Files.exists(files.config())) {
      return fault(
          FindingCause.NODE_FILES_LOST,
          Files.exists(files.path()) ? "its directory has no node.conf" : "its directory is gone",
          cures.replaceFiles());
    }
    try {
      return own.isEmpty() ? down() : judge(NodeConfigReader.read(files.config()), own.get());
    } catch (IOException | ConfigException e) {
      return down().or(() -> Optional.of(findings.unknown("cannot be checked: " + Causes.of(e))));
    }
  }

  private Optional<Finding> judge(NodeConfig config, Ring own)
      throws IOException, InterruptedException {
    boolean behind = own.sequence() < ring.sequence();
    if (behind && hasFormerKeys(config, own)) {
      return fault(
          FindingCause.NODE_OUTDATED,
          "is an old copy, with keys that the ring no longer accepts",
          cures.replaceFiles());
    }
    Optional<Finding> rolledBack = RolledBackNodes.finding(config, ring);
    if (rolledBack.isPresent()) {
      return rolledBack;
    }
    if (!unit.isActive()
        && !unit.isStarting()
        && !unit.isEnding()
        && new NodeProcess(files).find().isPresent()) {
      return Optional.of(
          Finding.of(
              FindingCause.UNIT_UNKNOWN,
              findings.subject(),
              State.ADVICE,
              "runs outside " + unit.name() + ", so only its files are checked"));
    }
    Optional<Finding> found = down();
    if (found.isEmpty()) {
      found = address(Moves.applied(config, own));
    }
    String lag = "has record %d, while this host has %d".formatted(own.sequence(), ring.sequence());
    if (found.isEmpty() && ring.isInCluster(party)) {
      found =
          cluster(
              behind
                  ? "it " + lag
                  : "the coordinators are down or out of reach, or its records are old");
    }
    // With a requester, LocalFindings makes a fuller check of the service.
    if (found.isEmpty()
        && !folder.hasRequester()
        && config.part() instanceof NodeConfig.ServicePart service) {
      found = PublicHealth.of(party, service);
    }
    return found
        .or(findings::disabled)
        .or(this::unreported)
        .or(() ->
            Optional.of(
                    new Finding(
                        FindingCause.NODE_BEHIND,
                        findings.subject(),
                        State.ADVICE,
                        lag,
                        cures.catchUp()))
                .filter(one -> behind));
  }

  /** Returns a finding if this user cannot tell whether a node's files exist. */
  static Optional<Finding> inaccessible(RingFolder.NodeFolder files, UnitFindings unit) {
    return Files.exists(files.config()) || Files.notExists(files.config())
        ? Optional.empty()
        : Optional.of(
            unit.fault(
                FindingCause.UNIT_FAILING,
                "its directory cannot be entered",
                AccessRepair.of(files.path())));
  }

  private Optional<Finding> fault(FindingCause cause, String text, List<Step> cure) {
    return Optional.of(findings.fault(cause, text, cure));
  }

  /**
   * Returns the fault, or "unknown" if the process has only just started. It may still be joining,
   * or be about to halt.
   */
  private Optional<Finding> faultUnlessJustStarted(
      FindingCause cause, String text, List<Step> cure) {
    return findings.isNew(host.uptime())
        ? Optional.of(findings.unsettled("has only just started"))
        : fault(cause, text, cure);
  }

  private Optional<Finding> down() {
    return findings
        .down(host.uptime())
        .map(found -> {
          List<Step> cure = new ArrayList<>(found.cure());
          Path home = HostFindings.home(folder);
          Path link = home.resolve(party.name());
          if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
            cure.add(
                0,
                Step.system(
                    "ln", "-sT", home.relativize(files.path()).toString(), link.toString()));
          }
          if (unit.exit() == NodeExit.INTEGRITY.code() || unit.exit() == NodeExit.ERASED.code()) {
            cures
                .replaceFiles()
                .forEach(step ->
                    cure.add(
                        step.condition().isEmpty()
                            ? step.onlyIf("its files are beyond repair")
                            : step.onlyIf(step.condition() + ", and its files are beyond repair")));
          }
          return found.withCure(cure);
        });
  }

  private boolean hasFormerKeys(NodeConfig config, Ring own) {
    if (own.party(party.name()).filter(then -> !then.serial().equals(party.serial())).isPresent()) {
      return true;
    }
    try (NodeKeys keys = NodeKeys.open(config, clock)) {
      return keys.tls().inForce(own).isPresent() && keys.tls().inForce(ring).isEmpty();
    }
  }

  private Optional<Finding> address(NodeConfig config) throws IOException {
    int port = config.common().bind().port();
    boolean udp = party.role() == Role.HEARTBEAT || party.role() == Role.SATELLITE;
    List<InetAddress> bound = host.listeners(udp ? "udp" : "tcp", port);
    if (bound.isEmpty()) {
      return faultUnlessJustStarted(
          FindingCause.NODE_NOT_LISTENING,
          "runs, but does not listen at port " + port,
          List.of(findings.restart()));
    }
    // A service may stand behind a proxy, and is asked at its public address instead.
    boolean meant =
        party.role() == Role.SERVICE
            || party.address().matches("(127\\.[0-9.]+|(.*\\.)?localhost|\\[::1]):\\d+");
    return meant || !bound.stream().allMatch(InetAddress::isLoopbackAddress)
        ? Optional.empty()
        : fault(
            FindingCause.NODE_ON_LOOPBACK,
            "listens only at %s, so no other host reaches it at %s"
                .formatted(bound.get(0).getHostAddress(), party.address()),
            List.of(
                Step.byHand("set bind.host to \"0.0.0.0\" in " + files.config()),
                findings.restart()));
  }

  private Optional<Finding> cluster(String why) {
    return switch (unit.get("StatusText")) {
      case Readiness.INSIDE -> Optional.empty();
      case Readiness.OUTSIDE ->
          faultUnlessJustStarted(
              FindingCause.NODE_OUTSIDE_CLUSTER,
              "runs, but is outside the cluster: " + why,
              cures.catchUp());
      default ->
          findings.isNew(host.uptime())
              ? Optional.of(findings.unsettled("has only just started"))
              : Optional.empty();
    };
  }

  private Optional<Finding> unreported() {
    return ring.isInCluster(party) && !unit.get("StatusText").equals(Readiness.INSIDE)
        ? Optional.of(
            Finding.of(
                FindingCause.NODE_CLUSTER_UNKNOWN,
                findings.subject(),
                State.UNKNOWN,
                "runs and listens, but has not said whether it is in the cluster",
                Step.run("status").at("administrator")))
        : Optional.empty();
  }
}
