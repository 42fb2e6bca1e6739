package io.countersign.admin.internal.changes.device;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.join.Installer;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.LocalAddresses;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.MachineCards;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.guard.Destruction;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Creates, installs and removes the nodes of devices in a local ring: the device itself, its
 * message server and its approvers' node. The ring's supervisor starts what is installed.
 */
final class LocalDevices {
  private static final String AGENTS_PREFIX = "agents-";
  private static final int LONGEST_NAME = 32 - AGENTS_PREFIX.length();
  private static final Duration CARD_VALIDITY = Duration.ofDays(825);

  private final Ring ring;
  private final Path home;
  private final RingFolder folder;

  LocalDevices(Ring ring, Path home) {
    this.ring = ring;
    this.home = home;
    this.folder = RingFolder.of(home, ring.name());
  }

  /**
   * Generates the keys and cards of a device. A repeated command gets the same ones.
   *
   * @param model the device whose message server, guard and machine approvers it copies
   * @param withMachines false if only people are to approve at it
   * @param token protects the keys of the device itself
   * @throws AdminException if the ring is not local, or the name does not fit
   */
  public NewDevice create(
      String name, String model, boolean withMachines, FirstToken token, Instant now)
      throws IOException {
    requireLocal();
    requireFree(name);
    JoinRequest device = request(name, Role.DEVICE, ring.guard(model).isPresent(), token, now);
    List<RingRecord.PartyEntry> parties = new ArrayList<>(List.of(device.party()));
    if (ring.messageServerOf(model).isPresent()) {
      parties.add(
          request(
                  name + Ring.MESSAGE_SERVER_SUFFIX,
                  Role.MESSAGE_SERVER,
                  false,
                  FirstToken.NONE,
                  now)
              .party());
    }
    List<Ring.Agent> models =
        ring.agentsOf(model).stream()
            .filter(agent -> withMachines && !agent.node().isEmpty() && !agent.revoked())
            .toList();
    List<NewDevice.Machine> machines = new ArrayList<>();
    if (!models.isEmpty()) {
      parties.add(request(AGENTS_PREFIX + name, Role.AGENTS, false, FirstToken.NONE, now).party());
      for (Ring.Agent like : models) {
        machines.add(machine(name, name + "-" + (machines.size() + 1), like, now));
      }
    }
    return new NewDevice(name, parties, device.api(), machines, List.of());
  }

  private void requireLocal() {
    if (!ring.inForce(Role.COORDINATOR).stream()
        .allMatch(
            one -> one.address().startsWith("127.") && folder.nodeNames().contains(one.name()))) {
      throw new AdminException(
          Reason.LOCAL,
          "ring %s is not a local ring in %s, so a new device cannot be created here: run 'countersign ring join --device NAME' on its machine, and give the file NAME.join instead of the name"
              .formatted(ring.name(), home));
    }
  }

  private void requireFree(String name) {
    if (!Name.isValid(name) || name.length() > LONGEST_NAME) {
      throw new AdminException(
          Reason.LOCAL,
          "a new device's name has 1 to %d of a-z, 0-9 and '-', got '%s'"
              .formatted(LONGEST_NAME, Name.printable(name)));
    }
    for (String taken : List.of(name, name + Ring.MESSAGE_SERVER_SUFFIX, AGENTS_PREFIX + name)) {
      PartyChanges.requireUnused(ring, taken);
    }
  }

  private JoinRequest request(
      String name, Role role, boolean guarded, FirstToken token, Instant now) throws IOException {
    Newcomer newcomer = Newcomer.of(home, name);
    if (!newcomer.exists() || newcomer.request().role() != role) {
      List<Endpoint> free = LocalAddresses.free(2, ring, home);
      newcomer.create(
          role,
          free.get(0).toString(),
          guarded ? free.get(1).toString() : "",
          Optional.empty(),
          token,
          now);
    } else {
      token.requireProtected(newcomer.path(), name, role);
    }
    return newcomer.request();
  }

  private NewDevice.Machine machine(String device, String name, Ring.Agent like, Instant now)
      throws IOException {
    String node = AGENTS_PREFIX + device;
    EnrolmentFile card = new MachineCards(Newcomer.of(home, node).keys()).enrol(name, now);
    long until = now.plus(CARD_VALIDITY).truncatedTo(ChronoUnit.DAYS).getEpochSecond();
    return new NewDevice.Machine(
        new RingRecord.AgentEntry(
            name, device, node, card.enrolment().userKey(), until, false, List.of()),
        new AccessPolicy.Machine(
            name,
            ring.policy()
                .machine(like.name())
                .map(AccessPolicy.Machine::rules)
                .orElse(TrialRules.WITH_GRANTS),
            card.jws()));
  }

  /**
   * Installs the nodes that the ring now lists, and gives the local heartbeat sources their
   * addresses.
   *
   * @return the new directories, by node
   */
  public Map<String, String> install(Session session) throws IOException {
    Map<String, String> installed =
        new Installer(home, Welcome.of(session, folder), ring, session.listener())
            .installNewcomers(NodeSettings.NONE);
    // This welcome is made afterwards, so it has the addresses of the new guards.
    new Installer(home, Welcome.of(session, folder), ring, session.listener())
        .updateParties(Map.of());
    return installed;
  }

  /**
   * Stops the revoked nodes of a device, destroys their keys and shares, and moves the rest, with
   * their audit logs, to the ring's directory {@code removed}.
   *
   * @return the names of those nodes
   */
  public List<String> remove(String device, Listener listener) throws IOException {
    List<String> nodes =
        Stream.concat(
                Stream.of(device, device + Ring.MESSAGE_SERVER_SUFFIX),
                ring.agentsOf(device).stream().map(Ring.Agent::node))
            .distinct()
            .filter(node -> folder.nodeNames().contains(node) && ring.revokes(node))
            .toList();
    for (String name : nodes) {
      RingFolder.NodeFolder node = folder.node(name);
      NodeProcess process = new NodeProcess(node);
      process.hold();
      process.kill();
      Destruction.ofTree(node.path().resolve("shares"));
      Destruction.ofTree(node.keys());
      Path kept = PrivateFiles.folder(folder.path().resolve("removed")).resolve(name);
      if (Files.exists(kept)) {
        Destruction.ofTree(node.path()); // An older copy that somebody put back.
      } else {
        PrivateFiles.move(node.path(), kept);
      }
      listener.progress(
          "%s is stopped and its keys are destroyed; its log is in %s".formatted(name, kept));
    }
    return nodes;
  }
}
