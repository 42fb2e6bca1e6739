package io.countersign.deploy.doctor.internal;

import io.countersign.admin.internal.hosts.RunningCommand;
import io.countersign.assessment.internal.facts.TooOldNodes;
import io.countersign.assessment.internal.findings.ExpiryFindings;
import io.countersign.coordinator.shared.NotOurDatabase;
import io.countersign.deploy.audit.LogAudit;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.ValidatorFile;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.ErasingNotice;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.deploy.membership.internal.OwnHost;
import io.countersign.deploy.node.StartCheck;
import io.countersign.deploy.node.internal.rebuilder.RebuilderFile;
import io.countersign.deploy.tls.TlsException;
import io.countersign.deploy.tls.TlsIdentity;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import io.countersign.protocol.internal.net.MeetingHosts;
import io.countersign.protocol.internal.net.Network;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.LogArchive;
import io.countersign.protocol.log.LogVerification.Damaged;
import io.countersign.protocol.log.NodeIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks one node's configuration, keys, shares or cards, audit log, process and address. It makes
 * the checks of the node's own startup, in the same order, because later ones depend on earlier
 * ones.
 *
 * <p>Secrets: the node's identity, agreement and TLS keys, during the check.
 */
final class NodeCheck {

  private final RingFolder.NodeFolder folder;
  private final VerifiedRecords records;
  private final Clock clock;
  private final List<Diagnosis> parts = new ArrayList<>();

  /** The configuration with the addresses of the current record, once that is read. */
  private Optional<NodeConfig> moved = Optional.empty();

  private NodeCheck(RingFolder.NodeFolder folder, VerifiedRecords records, Clock clock) {
    this.records = records;
    this.folder = folder;
    this.clock = clock;
  }

  static Diagnosis of(RingFolder.NodeFolder folder, VerifiedRecords records, Clock clock) {
    NodeCheck check = new NodeCheck(folder, records, clock);
    check.look();
    return Diagnoses.group(folder.name(), check.parts);
  }

  private void look() {
    Optional<NodeConfig> config = configuration();
    TokenCheck.files(folder.path()).ifPresent(parts::add);
    config.ifPresent(this::keys);
    config.ifPresent(this::disks);
    validator();
    boolean runs = process();
    if (config.isPresent() && !runs) {
      parts.add(address(moved.orElse(config.get())));
    }
  }

  private Optional<NodeConfig> configuration() {
    try {
      NodeConfig config = NodeConfigReader.read(folder.config());
      parts.add(
          StartCheck.objection(folder.config())
              .map(objection -> Diagnoses.wrong("configuration", objection))
              .orElse(
                  Diagnoses.good("configuration", config.role().label() + " " + config.node())));
      return Optional.of(config);
    } catch (ConfigException e) {
      problems("configuration", e);
      return Optional.empty();
    }
  }

  /**
   * Reports the node's disks that lack room. Its log and its journal may be on other disks than the
   * ring's directory.
   */
  private void disks(NodeConfig config) {
    List<Path> written = new ArrayList<>(List.of(config.log()));
    if (config.part() instanceof NodeConfig.CoordinatorPart coordinator) {
      written.add(coordinator.journal());
    }
    written.stream()
        .filter(Files::isDirectory)
        .map(MachineCheck::disk)
        .filter(disk -> disk.verdict() == Verdict.WRONG)
        .forEach(parts::add);
  }

  private void validator() {
    Path file = folder.path().resolve(ValidatorFile.NAME);
    try {
      if (Files.exists(file)) {
        parts.add(
            Diagnoses.good(
                ValidatorFile.NAME,
                ValidatorFile.read(file)
                    .resolver()
                    .map(at -> "asks the resolver " + at)
                    .orElse(
                        "names no resolver, so only IP addresses and names under localhost pass")));
      }
    } catch (ConfigException e) {
      problems(ValidatorFile.NAME, e);
    }
  }

  private void builds(AccessPolicy policy, List<Ring.Agent> machines) {
    boolean needed =
        machines.stream()
            .anyMatch(one ->
                !one.revoked()
                    && one.keys().stream()
                        .anyMatch(key -> Rebuilders.isRebuilder(policy, one.name(), key)));
    try {
      if (needed) {
        parts.add(
            Diagnoses.good("builds", "it looks in " + RebuilderFile.read(folder.path()).builds()));
      }
    } catch (IOException e) {
      parts.add(Diagnoses.wrong("builds", String.valueOf(e.getMessage())));
    }
  }

  private void problems(String subject, ConfigException found) {
    found.problems().forEach(problem -> parts.add(Diagnoses.wrong(subject, problem)));
  }

  private void keys(NodeConfig config) {
    try (NodeKeys keys = NodeKeys.open(config, records, clock)) {
      Ring ring = keys.ring();
      moved = Optional.of(Moves.applied(config, ring));
      if (ring.revokes(config.node())) {
        parts.add(
            Diagnoses.wrong(
                "keys",
                "configuration record "
                    + ring.sequence()
                    + " revokes this node, so all others ignore it: remove its directory"));
        return;
      }
      parts.add(
          keys.tls()
              .inForce(ring)
              .map(own -> certificate(own, ring.party(config.node()).orElseThrow()))
              .orElseGet(() -> Diagnoses.good("keys", "they match the configuration record")));
      parts.addAll(
          SharesAndCardsCheck.of(config, ring, clock.instant().plus(ExpiryFindings.AHEAD)));
      ErasingNotice.lines(ring, config)
          .forEach(line -> parts.add(Diagnoses.of("guard", Verdict.NOTE, line)));
      if (config.part() instanceof NodeConfig.CoordinatorPart coordinator) {
        PeerCheck peers = new PeerCheck(new Network());
        parts.addAll(peers.proxies(ring, coordinator.proxies()));
        coordinator
            .database()
            .ifPresentOrElse(
                part -> parts.add(database(part, ring)),
                () -> parts.addAll(peers.of(ring, config.node(), coordinator.peers())));
      }
      if (config.part() instanceof NodeConfig.AgentsPart agents) {
        ConsoleCheck.of(config.node(), agents.console(), ring).ifPresent(parts::add);
        builds(ring.policy(), ring.agentsAt(config.node()));
      }
      parts.add(log(config, ring));
    } catch (ConfigException e) {
      problems("keys", e);
    }
  }

  private static Diagnosis database(NodeConfig.DatabasePart part, Ring ring) {
    try {
      part.open().check(ring.genesis());
      return Diagnoses.good("database", "answers, and belongs to this ring");
    } catch (SQLException | NotOurDatabase | TlsException e) {
      return Diagnoses.wrong(
          "database",
          e.getMessage()
              + ": no coordinator can serve without the database; check coordinator.database in"
              + " node.conf");
    }
  }

  private Diagnosis certificate(TlsIdentity own, Ring.Party party) {
    if (!own.certificate().equals(party.tls())) {
      return Diagnoses.wrong(
          "keys",
          "it does not hold the TLS key that the configuration record pins, and the next renewal"
              + " drops its former key: run 'countersign node new-certificate' here, then"
              + " 'countersign ring renew "
              + party.name()
              + " --certificate FILE'");
    }
    Instant end = own.certificate().getNotAfter().toInstant();
    if (clock.instant().isAfter(end)) {
      return Diagnoses.wrong(
          "keys", "the TLS certificate expired at " + end + ": " + Diagnoses.RENEW);
    }
    if (clock.instant().plus(ExpiryFindings.AHEAD).isBefore(end)) {
      return Diagnoses.good("keys", "they match the configuration record, valid until " + end);
    }
    return Diagnoses.of(
        "keys", Verdict.NOTE, "the TLS certificate is valid until " + end + ": " + Diagnoses.RENEW);
  }

  private Diagnosis log(NodeConfig config, Ring ring) {
    try {
      LogAudit.Finding finding = new LogAudit(ring).auditLive(config.log(), config.node());
      if (finding.result() instanceof Damaged damaged) {
        return Diagnoses.wrong(
            "log",
            damaged.file()
                + (damaged.line() == 0 ? ": " : " line " + damaged.line() + ": ")
                + damaged.reason()
                + ". The node will not act. Keep the directory and find out who changed it"
                + " (countersign audit verify). Restore a copy made after the node last ran, or"
                + " else run countersign member revoke "
                + config.node());
      }
      return archive(config, ring.party(config.node()).orElseThrow());
    } catch (IllegalArgumentException | IOException e) {
      return Diagnoses.wrong("log", Causes.of(e));
    }
  }

  private Diagnosis archive(NodeConfig config, Ring.Party party) throws IOException {
    Path log = config.log();
    // A service's operator archives its log, to a directory that is not known here.
    if (party.role() != Role.SERVICE) {
      NodeIdentity identity = new NodeIdentity(party.name(), party.serial());
      Duration overdue = config.retention().plusDays(1);
      if (LogArchive.due(log, identity, party::verify, clock.instant(), overdue) > 0) {
        return Diagnoses.of(
            "log",
            Verdict.NOTE,
            "it is intact, but has files that are overdue for its archive: start the node, or see its output for the cause");
      }
      List<Path> absent = LogArchive.absent(log);
      if (!absent.isEmpty()) {
        return Diagnoses.of(
            "log",
            Verdict.NOTE,
            "it is intact, but archived files are not here (%d, from %s on): if they were moved, check them with countersign audit verify --archive"
                .formatted(absent.size(), absent.get(0)));
      }
    }
    return Diagnoses.good(
        "log",
        LogArchive.marked(log) == 0
            ? "all entries and seals are intact"
            : "the entries that are not archived are intact; countersign audit verify checks the others");
  }

  /** Reports the state of the node's process, and returns true if it is running. */
  private boolean process() {
    NodeProcess node = new NodeProcess(folder);
    try {
      Optional<ProcessHandle> alive = node.find();
      Optional<String> givenUp = node.whyGivenUp();
      if (alive.map(RunningCommand::of).filter(RunningCommand::isTooOld).isPresent()) {
        parts.add(
            Diagnoses.wrong(
                "process", TooOldNodes.describe(List.of(node.name())) + "; " + TooOldNodes.CURE));
      } else if (alive.isPresent()) {
        parts.add(Diagnoses.good("process", "runs with pid " + alive.get().pid()));
      } else if (node.held()) {
        parts.add(
            Diagnoses.of(
                "process",
                Verdict.NOTE,
                "is held down on purpose: countersign node start " + node.name()));
      } else if (givenUp.isPresent()) {
        parts.add(
            Diagnoses.wrong(
                "process",
                "was given up ("
                    + givenUp.get()
                    + "): fix the problem reported here or at the end of "
                    + folder.run().resolve("node.log")
                    + ", then run countersign node start "
                    + node.name()));
      } else {
        parts.add(Diagnoses.of("process", Verdict.NOTE, "does not run"));
      }
      return alive.isPresent();
    } catch (IOException e) {
      parts.add(Diagnoses.wrong("process", folder.run() + " cannot be read: " + Causes.of(e)));
      return false;
    }
  }

  /** Checks that a stopped node could bind its address. */
  private static Diagnosis address(NodeConfig config) {
    Endpoint listen = config.common().bind();
    if (config.role() == Role.HEARTBEAT || config.role() == Role.SATELLITE) {
      return Diagnoses.good("address", listen + " is a UDP address, which is not checked");
    }
    // A laptop's name has an address only during a meeting, in which its nodes bind all addresses.
    String host =
        MeetingHosts.covers(listen.host())
            ? OwnHost.WILDCARD
            : new OwnHost(new Network()).bound(listen.host());
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getByName(host), listen.port()), 1);
      return Diagnoses.good("address", listen + " is free");
    } catch (IOException e) {
      return Diagnoses.wrong(
          "address",
          listen
              + " cannot be used ("
              + Causes.of(e)
              + "): find the program that holds it with 'ss -ltnp' and stop it, or bring the"
              + " address up on this machine, or add bind { host = \"0.0.0.0\" } to node.conf if"
              + " others reach it through NAT");
    }
  }
}
