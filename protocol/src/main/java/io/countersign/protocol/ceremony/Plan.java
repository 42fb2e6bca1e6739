package io.countersign.protocol.ceremony;

import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.access.LookAlikes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The plan of a ceremony: a new ring, or keys to add to an existing one. People review it before
 * any key is generated. An instance has passed {@link PlanCheck} and holds no secrets.
 *
 * @param v {@link #NEW_RING} or {@link #VERSION}; stored plans also have the versions between
 * @param ring the ring's name
 * @param nonce 32 random hexadecimal digits, so that two runs of one file are different ceremonies
 * @param issued the configuration record's issue time and the start of its certificates' validity,
 *     in seconds since 1970
 * @param notAfter the expiry of certificates and cards, in seconds since 1970
 * @param lead the device that deals keys by default, and whose software all parties must match
 * @param seats the ring's parties, in the order of its configuration record
 * @param agents the approvers
 * @param keys the keys to deal; a new ring needs the admin key {@code swa}
 * @param guard the heartbeat and satellite requirements of the devices
 * @param manufacturers the approved manufacturers of devices and cards; if there are none, hardware
 *     is not attested and the ceremony's sites must be physically protected
 * @param before the existing ring that gets the keys; {@link RingBefore#NONE} for a new ring
 * @param access the new ring's access policy; {@link PlanAccess#NONE} in version 1
 */
public record Plan(
    int v,
    String ring,
    String nonce,
    long issued,
    long notAfter,
    String lead,
    List<Seat> seats,
    List<Agent> agents,
    List<PlanKey> keys,
    PlanGuard guard,
    List<Manufacturer> manufacturers,
    RingBefore before,
    PlanAccess access) {
  /** The version of a plan without an access policy, which is all that further keys need. */
  public static final int VERSION = 1;

  /** The version of a new ring's plan. */
  public static final int NEW_RING = 4;

  /**
   * The sender name of the table, which relays and coordinates the ceremony. No party may have it.
   */
  public static final String TABLE = "table";

  /**
   * A participant: one party of the ring.
   *
   * @param role as in {@link Role#label()}
   * @param address as in {@link RingRecord.PartyEntry}
   * @param door a second address: a coordinator's API address or a guarded device's heartbeat
   *     address; otherwise empty
   */
  public record Seat(String name, String role, String address, String door) {
    /** Creates a party with one address. */
    public Seat(String name, String role, String address) {
      this(name, role, address, "");
    }

    public Role kind() {
      return Role.ofLabel(role);
    }
  }

  /**
   * An approver (authorizing agent) at one device. A person has one entry for each of their
   * devices.
   *
   * @param device the device at which they are registered
   * @param node the approvers' node that hosts their card; empty for a person
   * @param keys the names of the only keys that they may approve for
   */
  public record Agent(String name, String device, String node, List<String> keys) {
    public Agent {
      keys = List.copyOf(keys);
    }

    /** Returns a copy that may approve for exactly these keys. */
    public Agent mayUse(Collection<PlanKey> keys) {
      return new Agent(name, device, node, keys.stream().map(PlanKey::name).toList());
    }
  }

  /**
   * An approved manufacturer.
   *
   * @param certificate the certificate of its attestation key, DER in hex
   * @param devices approved device models, as its certificates name them
   * @param cards approved card models
   */
  public record Manufacturer(
      String name, String certificate, List<String> devices, List<String> cards) {
    public Manufacturer {
      devices = List.copyOf(devices);
      cards = List.copyOf(cards);
    }
  }

  /**
   * Validates the plan.
   *
   * @throws EvidenceException {@code ceremony:plan}, listing every problem
   */
  public Plan {
    seats = List.copyOf(seats);
    agents = List.copyOf(agents);
    keys = List.copyOf(keys);
    manufacturers = List.copyOf(manufacturers);
    List<String> wrong =
        formProblems(
            v,
            ring,
            nonce,
            issued,
            notAfter,
            lead,
            seats,
            agents,
            keys,
            guard,
            manufacturers,
            before,
            access);
    if (!wrong.isEmpty()) {
      throw new EvidenceException("ceremony:plan", String.join("; ", wrong));
    }
  }

  /** Returns a copy with other access terms. */
  public Plan with(PlanAccess other) {
    return new Plan(
        v,
        ring,
        nonce,
        issued,
        notAfter,
        lead,
        seats,
        agents,
        keys,
        guard,
        manufacturers,
        before,
        other);
  }

  /** Returns the version of record 0 of the ring that a plan of this version creates. */
  static int recordVersion(int v) {
    return switch (v) {
      case 1 -> RingRecord.VERSION;
      case 2 -> AccessPolicy.RECORD_VERSION;
      case 3 -> 5;
      default -> 6;
    };
  }

  /** Returns one sentence for each problem that such a plan would have. */
  public static List<String> problems(
      int v,
      String ring,
      String nonce,
      long issued,
      long notAfter,
      String lead,
      List<Seat> seats,
      List<Agent> agents,
      List<PlanKey> keys,
      PlanGuard guard,
      List<Manufacturer> manufacturers,
      RingBefore before,
      PlanAccess access) {
    List<String> all =
        new ArrayList<>(
            formProblems(
                v,
                ring,
                nonce,
                issued,
                notAfter,
                lead,
                seats,
                agents,
                keys,
                guard,
                manufacturers,
                before,
                access));
    all.addAll(AddressCheck.problems(ring, seats, before));
    return List.copyOf(all);
  }

  /**
   * Rejects a plan whose ring could never run. Parsing does not check this, so that every stored
   * plan can still be read.
   *
   * @throws EvidenceException {@code ceremony:plan}
   */
  public void requireRunnable() {
    List<String> wrong = obstacles();
    if (!wrong.isEmpty()) {
      throw new EvidenceException("ceremony:plan", String.join("; ", wrong));
    }
  }

  /** Returns one sentence for each reason why {@link #requireRunnable} rejects this plan. */
  public List<String> obstacles() {
    List<String> wrong = new ArrayList<>(AddressCheck.problems(ring, seats, before));
    // A ring file of version 1 could always have these weaknesses, and gets a warning instead.
    if (!TrialRules.areImplied(access.policy())) {
      wrong.addAll(PlanSigners.alone(this));
      List<String> names =
          Stream.concat(seats.stream().map(Seat::name), distinctAgents().stream().map(Agent::name))
              .toList();
      LookAlikes.problem(names, names).ifPresent(wrong::add);
    }
    Map<String, Attestation> made = new HashMap<>();
    for (Enrolment card : access.people()) {
      try {
        Members.attest(this, card, made);
      } catch (EvidenceException e) {
        wrong.add(String.valueOf(e.getMessage()));
      }
    }
    return wrong;
  }

  private static List<String> formProblems(
      int v,
      String ring,
      String nonce,
      long issued,
      long notAfter,
      String lead,
      List<Seat> seats,
      List<Agent> agents,
      List<PlanKey> keys,
      PlanGuard guard,
      List<Manufacturer> manufacturers,
      RingBefore before,
      PlanAccess access) {
    PlanCheck check = new PlanCheck(seats, agents, before, access);
    check.frame(v, ring, nonce, issued, notAfter, lead);
    check.seats();
    check.agents();
    check.keys(keys);
    check.adminKey(v, keys);
    check.imports(v, keys);
    check.guard(guard);
    check.manufacturers(manufacturers, issued);
    check.access(v, keys);
    return check.problems();
  }

  /**
   * Parses a plan.
   *
   * @param octets exactly the bytes of {@link #octets()}; any other formatting is rejected, because
   *     the plan's id is their hash
   * @throws EvidenceException {@code ceremony:plan}
   */
  public static Plan read(byte[] octets) {
    Plan plan =
        Json.version("ceremony:plan", octets, NEW_RING) == VERSION
            ? Json.read("ceremony:plan", octets, PlanV1.class).plan()
            : Json.read("ceremony:plan", octets, PlanV2.class).plan();
    if (!Arrays.equals(plan.octets(), octets)) {
      throw new EvidenceException(
          "ceremony:plan", "it was reformatted: use the file as it was written");
    }
    return plan;
  }

  /**
   * Returns a copy for a rehearsal with throwaway keys: without imported keys, manufacturers or the
   * administrator's card.
   *
   * @throws EvidenceException {@code ceremony:plan} if the plan is for an existing ring, whose
   *     parties must use their real keys
   */
  public Plan rehearsed(String otherNonce) {
    if (addsKeys()) {
      throw new EvidenceException(
          "ceremony:plan", "adding keys to an existing ring cannot be rehearsed");
    }
    return new Plan(
        v,
        ring,
        otherNonce,
        issued,
        notAfter,
        lead,
        seats,
        agents,
        keys.stream().map(PlanKey::asNew).toList(),
        guard,
        List.of(),
        before,
        PlanAccess.of(access.policy().withManufacturers(List.of())));
  }

  /** Returns true if the plan adds keys to an existing ring instead of creating one. */
  public boolean addsKeys() {
    return !before.equals(RingBefore.NONE);
  }

  /** Returns the plan's canonical JSON. */
  public byte[] octets() {
    return Json.write(v == VERSION ? PlanV1.of(this) : PlanV2.of(this));
  }

  /** The ceremony's id: SHA-256 of {@link #octets()}, in hex. */
  public String id() {
    return Octets.of(octets()).sha256().hex();
  }

  public Optional<Seat> seat(String name) {
    return seats.stream().filter(seat -> seat.name().equals(name)).findFirst();
  }

  public List<Seat> seats(Role role) {
    return seats.stream().filter(seat -> seat.kind() == role).toList();
  }

  /** The device that deals a key. */
  public String leadOf(PlanKey key) {
    return key.lead().isEmpty() ? lead : key.lead();
  }

  /** All devices that deal, in the order of their first keys. */
  public List<String> leads() {
    return keys.stream().filter(PlanKey::hasDealer).map(this::leadOf).distinct().toList();
  }

  /** The keys that a device deals. */
  public List<PlanKey> dealtBy(String device) {
    return keys.stream().filter(key -> key.hasDealer() && leadOf(key).equals(device)).toList();
  }

  /** The keys without a dealer that a device helps to generate. */
  public List<PlanKey> contributedBy(String device) {
    return keys.stream().filter(key -> !key.hasDealer() && key.devices().contains(device)).toList();
  }

  List<String> contributors() {
    return seats.stream().map(Seat::name).filter(name -> !contributedBy(name).isEmpty()).toList();
  }

  /** Returns the admin key, {@code swa} (system-wide authority). */
  public PlanKey swa() {
    return key(RingRecord.SWA);
  }

  /**
   * @throws IllegalArgumentException if there is none of that name
   */
  public PlanKey key(String name) {
    return keys.stream()
        .filter(key -> key.name().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("the plan has no key " + Name.printable(name)));
  }

  /** Returns the devices' guard policies for the configuration record. */
  List<GuardPolicy> guards() {
    return guard.equals(PlanGuard.NONE)
        ? List.of()
        : seats(Role.DEVICE).stream()
            .map(
                device -> guard.policy(device.name(), names(Role.HEARTBEAT), names(Role.SATELLITE)))
            .toList();
  }

  private List<String> names(Role role) {
    return seats(role).stream().map(Seat::name).toList();
  }

  /** Returns the first entry of each approver, in the plan's order. */
  public List<Agent> distinctAgents() {
    Set<String> names = new HashSet<>();
    return agents.stream().filter(agent -> names.add(agent.name())).toList();
  }

  /** The agents whose cards one approvers' node hosts. */
  public List<Agent> agentsAt(String node) {
    return agents.stream().filter(agent -> agent.node().equals(node)).toList();
  }

  /** The agents registered at a device. */
  public List<Agent> agentsOf(String device) {
    return agents.stream().filter(agent -> agent.device().equals(device)).toList();
  }

  /** Returns the approvers registered at a device who may approve for a key. */
  public List<Agent> agentsOf(String device, String key) {
    return agentsOf(device).stream().filter(agent -> agent.keys().contains(key)).toList();
  }

  /**
   * Grants each approver every key that their device has a share of, as suits a ring with one
   * owner.
   */
  public static List<Agent> ofOneOwner(List<Agent> agents, List<PlanKey> keys) {
    return agents.stream()
        .map(agent ->
            agent.mayUse(
                keys.stream().filter(key -> key.devices().contains(agent.device())).toList()))
        .toList();
  }
}
