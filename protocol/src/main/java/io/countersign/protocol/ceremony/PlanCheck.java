package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.guard.SatelliteOperators;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.internal.x509.Certificates;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Validates a plan before the ceremony starts. It collects all problems so that they can be fixed
 * in one pass; each says what is wrong, where, and what is expected.
 */
final class PlanCheck {
  private static final Pattern NONCE = Pattern.compile("[0-9a-f]{32}");

  /** The last second of the year 9999, where X.509 ends. */
  private static final long TIME_MAX = 253402300799L;

  /** Names reserved for the table and for the admin key's certificate. */
  private static final Set<String> RESERVED = Set.of(Plan.TABLE, RingRecord.SWA);

  private final List<Plan.Seat> seats;
  private final List<Plan.Agent> agents;
  private final RingBefore before;
  private final PlanAccess access;
  private final boolean isNewRing;
  private final Map<String, Role> roles = new HashMap<>();
  private final List<String> problems = new ArrayList<>();

  PlanCheck(List<Plan.Seat> seats, List<Plan.Agent> agents, RingBefore before, PlanAccess access) {
    this.access = access;
    this.seats = seats;
    this.agents = agents;
    this.before = before;
    this.isNewRing = before.equals(RingBefore.NONE);
    for (Plan.Seat seat : seats) {
      try {
        require(
            roles.put(seat.name(), seat.kind()) == null,
            "party " + Name.printable(seat.name()) + " twice");
      } catch (EvidenceException e) {
        problems.add(Name.printable(seat.name()) + ": " + e.getMessage());
      }
    }
  }

  List<String> problems() {
    return List.copyOf(problems);
  }

  void frame(int v, String ring, String nonce, long issued, long notAfter, String lead) {
    require(
        access.equals(PlanAccess.NONE) ? v == Plan.VERSION : v > Plan.VERSION && v <= Plan.NEW_RING,
        "version " + v + " does not fit its content");
    name("ring", ring);
    require(NONCE.matcher(nonce).matches(), "nonce must be 32 hexadecimal digits");
    require(
        issued > 0 && issued < notAfter && notAfter <= TIME_MAX,
        "certificates begin at " + issued + " and end at " + notAfter + ": want a later end");
    require(
        roles.get(lead) == Role.DEVICE,
        "lead is '" + Name.printable(lead) + "', want the name of a device");
  }

  void seats() {
    Set<String> addresses = new HashSet<>();
    for (Plan.Seat seat : seats) {
      for (String address : List.of(seat.address(), seat.door())) {
        require(
            address.isEmpty() || addresses.add(address),
            "address " + Name.printable(address) + " twice, the second time for " + seat.name());
      }
      name("party", seat.name());
      require(
          roles.get(seat.name()) != Role.SERVICE,
          seat.name() + " is a service, which joins later with 'countersign node add'");
      require(
          !RESERVED.contains(seat.name()),
          "no party can have the name " + Name.printable(seat.name()));
      require(
          roles.get(seat.name()) == Role.REQUESTER || !seat.address().isBlank(),
          seat.name() + " has no address: say where it is reached, as host:port");
      require(
          roles.get(seat.name()) != Role.COORDINATOR || !seat.door().isBlank(),
          seat.name() + " has no address for requesters: give its API address, as host:port");
      if (roles.get(seat.name()) == Role.MESSAGE_SERVER) {
        messageServer(seat.name());
      }
      if (!isNewRing) {
        require(
            before
                .device(seat.name())
                .filter(one -> !one.revoked() && one.address().equals(seat.address()))
                .filter(one -> one.role().equals(seat.role()) && seat.kind() == Role.DEVICE)
                .isPresent(),
            Name.printable(seat.name()) + " is not a current device of the ring at that address");
      }
    }
    require(
        roles.values().stream().filter(role -> role == Role.COORDINATOR).count() != 2,
        "two coordinators: a majority of two is both, so neither may be lost; use one or three");
    for (Role role : List.of(Role.COORDINATOR, Role.REQUESTER)) {
      require(
          roles.containsValue(role) || !isNewRing,
          "no " + role.label() + ": the ring needs at least one to sign anything");
    }
  }

  private void messageServer(String name) {
    String suffix = Ring.MESSAGE_SERVER_SUFFIX;
    require(
        name.endsWith(suffix)
            && roles.get(name.substring(0, name.length() - suffix.length())) == Role.DEVICE,
        "message server " + name + " must have the name of its device and " + suffix);
  }

  void agents() {
    Set<String> names = new HashSet<>();
    for (Plan.Agent agent : agents) {
      name("agent", agent.name());
      boolean isPerson =
          isNewRing ? access.policy().person(agent.name()).isPresent() : agent.node().isEmpty();
      require(
          names.add(isPerson ? agent.name() + " " + agent.device() : agent.name()),
          "agent " + agent.name() + " twice");
      require(!RESERVED.contains(agent.name()), "no agent can have the name " + agent.name());
      require(!roles.containsKey(agent.name()), "party and agent of one name, " + agent.name());
      require(
          roles.get(agent.device()) == Role.DEVICE,
          "agent %s is registered at '%s', which is not a device"
              .formatted(agent.name(), Name.printable(agent.device())));
      if (!isNewRing) {
        require(
            before
                .agent(agent.name(), agent.device())
                .filter(one -> !one.revoked() && one.node().equals(agent.node()))
                .isPresent(),
            Name.printable(agent.name())
                + " is not a current agent of the ring at that device and node");
        continue;
      }
      if (isPerson) {
        require(
            agent.node().isEmpty(),
            agent.name() + " is a person, and also has a card on an approvers' node");
        continue;
      }
      require(
          roles.get(agent.node()) == Role.AGENTS,
          "agent %s has their card at '%s', which is not an approvers' node"
              .formatted(agent.name(), Name.printable(agent.node())));
    }
  }

  void keys(List<PlanKey> keys) {
    PlanKeyCheck each = new PlanKeyCheck(roles, agents, problems::add);
    Set<String> names = new HashSet<>();
    for (PlanKey key : keys) {
      name("key", key.name());
      require(names.add(key.name()), "key " + key.name() + " twice");
      each.key(key);
      require(
          !before.keys().contains(key.name()) || key.name().equals(RingRecord.SWA),
          "the ring has a key " + Name.printable(key.name()) + " already");
    }
    require(names.contains(RingRecord.SWA) || !isNewRing, "no key named " + RingRecord.SWA);
    require(!names.isEmpty(), "no key");
    agents.forEach(agent -> rights(agent, keys));
    require(
        !problems.isEmpty() || DealSize.fits(keys),
        "the shares of all keys are too large for one ceremony: fewer devices, a t nearer to 2 or"
            + " to n, fewer bits, or fewer keys and modes");
  }

  void adminKey(int v, List<PlanKey> keys) {
    require(
        !isNewRing
            || Feature.ED25519_ADMIN_KEY.in(Plan.recordVersion(v))
            || keys.stream()
                .filter(key -> key.name().equals(RingRecord.SWA))
                .allMatch(PlanKey::hasDealer),
        "a plan of version " + v + " cannot have an Ed25519 admin key");
  }

  /** Requires an approver's keys to be distinct, and their device to have a share of each. */
  private void rights(Plan.Agent agent, List<PlanKey> keys) {
    require(
        new HashSet<>(agent.keys()).size() == agent.keys().size(),
        "agent " + agent.name() + " may approve for a key twice");
    for (String name : agent.keys()) {
      require(
          keys.stream()
              .anyMatch(key -> key.name().equals(name) && key.devices().contains(agent.device())),
          "agent %s may approve for '%s', of which their device %s has no share"
              .formatted(agent.name(), Name.printable(name), Name.printable(agent.device())));
    }
  }

  void guard(PlanGuard guard) {
    List<String> sources = names(Role.HEARTBEAT);
    List<String> satellites = names(Role.SATELLITE);
    if (sources.isEmpty()) {
      require(
          guard.equals(PlanGuard.NONE) && satellites.isEmpty(),
          "a guard and satellites need heartbeat sources, and there are none");
      return;
    }
    try {
      new HeartbeatPolicy(
          guard.need(),
          sources,
          Duration.ofMillis(guard.disarmAfterMillis()),
          Duration.ofMillis(guard.eraseAfterMillis()));
      if (!satellites.isEmpty()) {
        new SatelliteOperators(guard.operators(), 1);
        if (guard.needSatellites() > 0 && guard.needSatellites() <= satellites.size()) {
          guard.policy("any", sources, satellites);
        }
      }
    } catch (IllegalArgumentException | EvidenceException e) {
      problems.add("guard: " + e.getMessage());
    }
    require(
        guard.periodMillis() > 0 && 2 * guard.periodMillis() <= guard.disarmAfterMillis(),
        "guard: at least two heartbeats must fit before a device disarms");
    require(
        guard.needSatellites() <= satellites.size()
            && (guard.needSatellites() > 0 || satellites.isEmpty()),
        "guard: it needs %d satellites of %d".formatted(guard.needSatellites(), satellites.size()));
    for (String operator : guard.operators()) {
      require(
          agents.stream().anyMatch(agent -> agent.name().equals(operator)),
          "guard: operator " + Name.printable(operator) + " is not an agent");
    }
    for (Plan.Seat seat : seats) {
      require(
          roles.get(seat.name()) != Role.DEVICE || !seat.door().isBlank(),
          "guard: say where " + Name.printable(seat.name()) + " receives heartbeats, as host:port");
    }
  }

  void manufacturers(List<Plan.Manufacturer> manufacturers, long issued) {
    require(
        isNewRing || manufacturers.isEmpty(),
        "manufacturers can be listed only for a new ring, not when adding keys");
    Set<String> names = new HashSet<>();
    for (Plan.Manufacturer one : manufacturers) {
      String named = "manufacturer " + Name.printable(one.name()) + ": ";
      name("manufacturer", one.name());
      require(names.add(one.name()), named + "twice");
      require(
          !(one.devices().isEmpty() && one.cards().isEmpty()),
          named + "no device or card model is approved");
      try {
        Certificates.read(Octets.ofHex(one.certificate()))
            .checkValidity(Date.from(Instant.ofEpochSecond(issued)));
      } catch (CertificateException | IllegalArgumentException e) {
        problems.add(named + "its certificate: " + Printable.cause(e));
      }
    }
  }

  /**
   * Checks the imports of a new ring. The plan of further keys does not have the ring's version.
   */
  void imports(int v, List<PlanKey> keys) {
    int records = Plan.recordVersion(v);
    require(
        !isNewRing
            || keys.stream()
                .filter(PlanKey::existed)
                .allMatch(key -> key.type().isImportableIn(records)),
        "a plan of version " + v + " cannot import an Ed25519 key");
  }

  void access(int v, List<PlanKey> keys) {
    require(
        !FileLimits.areIn(access.policy()) || Feature.KEY_FORMATS.in(Plan.recordVersion(v)),
        "a plan of version " + v + " cannot limit a key to formats");
    if (!access.equals(PlanAccess.NONE)) {
      require(isNewRing, "only the plan of a new ring can have an access policy");
      new PlanAccessCheck(access, agents, keys, problems::add).check(names(Role.REQUESTER));
    }
  }

  private List<String> names(Role role) {
    return seats.stream()
        .filter(seat -> roles.get(seat.name()) == role)
        .map(Plan.Seat::name)
        .toList();
  }

  private void name(String what, String name) {
    require(
        Name.isValid(name),
        what + " must be 1 to 32 of a-z, 0-9 and '-', got '" + Name.printable(name) + "'");
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      problems.add(otherwise);
    }
  }
}
