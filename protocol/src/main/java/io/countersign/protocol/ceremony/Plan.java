package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * What a ring shall be, or which keys it shall get (M26), as people reviewed it before anything was
 * made. An instance is whole and consistent: {@link PlanCheck} says what is refused. No secrets.
 *
 * @param v version, 1
 * @param ring name of the ring
 * @param nonce 32 hexadecimal digits, drawn when the plan was made: two runs of one file are two
 *     ceremonies
 * @param issued seconds since 1970: when the ring's record says it was made, and when its
 *     certificates begin
 * @param notAfter seconds since 1970: when certificates and cards expire
 * @param lead name of the device that deals, and to whose software all are held; a key may have
 *     another that deals it
 * @param seats the parties of the ring, in the order of its record
 * @param agents people with cards
 * @param keys to be dealt; one is named {@code swa}
 * @param guard what its devices need to hear in order to go on
 * @param manufacturers whose devices and cards may take part (M20); without any it is not asked who
 *     made them, and the places of the ceremony must be physically protected (M5)
 * @param before the ring that exists and gets the keys; {@link RingBefore#NONE} for a new one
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
    RingBefore before) {
  public static final int VERSION = 1;

  /** The table's name in its messages; no party can have it. */
  public static final String TABLE = "table";

  /**
   * One party of the ring and its seat in the ceremony.
   *
   * @param role as in {@link Role#label()}
   * @param address as in {@link RingRecord.PartyEntry}
   * @param door a second address: of a coordinator, where requesters call; of a device with a
   *     guard, where it hears beats; else empty
   */
  public record Seat(String name, String role, String address, String door) {
    /** A party with one address. */
    public Seat(String name, String role, String address) {
      this(name, role, address, "");
    }

    public Role kind() {
      return Role.ofLabel(role);
    }
  }

  /**
   * @param device where he is registered
   * @param node the agents' node that hosts his card
   * @param keys names of the keys for which he may approve (M19), and of no other
   */
  public record Agent(String name, String device, String node, List<String> keys) {
    public Agent {
      keys = List.copyOf(keys);
    }

    /** The same agent with the keys that are his of a plan's. */
    public Agent mayUse(Collection<PlanKey> his) {
      return new Agent(name, device, node, his.stream().map(PlanKey::name).toList());
    }
  }

  /**
   * A manufacturer and what he makes.
   *
   * @param certificate of the key with which he certifies it, DER in hex
   * @param devices approved models of devices, as his certificates name them
   * @param cards approved models of cards
   */
  public record Manufacturer(
      String name, String certificate, List<String> devices, List<String> cards) {
    public Manufacturer {
      devices = List.copyOf(devices);
      cards = List.copyOf(cards);
    }
  }

  /**
   * @throws EvidenceException check {@code ceremony:plan}, saying all that is wrong and where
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
            before);
    if (!wrong.isEmpty()) {
      throw new EvidenceException("ceremony:plan", String.join("; ", wrong));
    }
  }

  /** A new ring. */
  public Plan(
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
      List<Manufacturer> manufacturers) {
    this(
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
        RingBefore.NONE);
  }

  /** A new ring whose devices have no guard, and may be of any make. */
  public Plan(
      int v,
      String ring,
      String nonce,
      long issued,
      long notAfter,
      String lead,
      List<Seat> seats,
      List<Agent> agents,
      List<PlanKey> keys) {
    this(v, ring, nonce, issued, notAfter, lead, seats, agents, keys, PlanGuard.NONE, List.of());
  }

  /** What would be wrong with such a plan, one sentence each; empty if nothing is. */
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
      RingBefore before) {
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
                before));
    all.addAll(AddressCheck.problems(ring, seats, before));
    return List.copyOf(all);
  }

  /**
   * Refuses a plan whose ring could never run. Reading a plan does not, so that every stored one
   * opens.
   *
   * @throws EvidenceException check {@code ceremony:plan}
   */
  public void requireRunnable() {
    List<String> wrong = AddressCheck.problems(ring, seats, before);
    if (!wrong.isEmpty()) {
      throw new EvidenceException("ceremony:plan", String.join("; ", wrong));
    }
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
      RingBefore before) {
    PlanCheck check = new PlanCheck(seats, agents, before);
    check.frame(v, ring, nonce, issued, notAfter, lead);
    check.seats();
    check.agents();
    check.keys(keys);
    check.guard(guard);
    check.manufacturers(manufacturers, issued);
    return check.problems();
  }

  /**
   * Reads a plan.
   *
   * @param octets as {@link #octets()} gives them; other octets for the same plan are refused, for
   *     its id is their hash
   * @throws EvidenceException check {@code ceremony:plan}
   */
  public static Plan read(byte[] octets) {
    Plan plan = Json.read("ceremony:plan", octets, Plan.class);
    if (!Arrays.equals(plan.octets(), octets)) {
      throw new EvidenceException(
          "ceremony:plan", "it was reformatted: use the file as it was written");
    }
    return plan;
  }

  /**
   * The same for a ceremony with throw-away keys, which no manufacturer made.
   *
   * @throws EvidenceException check {@code ceremony:plan} if it is for a ring that exists: its
   *     parties have their keys
   */
  public Plan rehearsed(String otherNonce) {
    if (addsKeys()) {
      throw new EvidenceException(
          "ceremony:plan", "further keys of a ring that exists cannot be rehearsed");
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
        List.of());
  }

  /** Whether it adds keys to a ring that exists (M26), and makes none. */
  public boolean addsKeys() {
    return !before.equals(RingBefore.NONE);
  }

  /** The plan's one form as octets. */
  public byte[] octets() {
    return Json.write(this);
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
    return keys.stream().map(this::leadOf).distinct().toList();
  }

  /** The keys that a device deals. */
  public List<PlanKey> dealtBy(String device) {
    return keys.stream().filter(key -> leadOf(key).equals(device)).toList();
  }

  /** The key of the system-wide authority. */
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

  /** What the ring's record says of guards. */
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

  /** The agents whose cards one agents' node hosts. */
  public List<Agent> agentsAt(String node) {
    return agents.stream().filter(agent -> agent.node().equals(node)).toList();
  }

  /** The agents registered at a device. */
  public List<Agent> agentsOf(String device) {
    return agents.stream().filter(agent -> agent.device().equals(device)).toList();
  }

  /** Those of them who may approve for a key. */
  public List<Agent> agentsOf(String device, String key) {
    return agentsOf(device).stream().filter(agent -> agent.keys().contains(key)).toList();
  }

  /**
   * The agents of a ring with one owner: each may approve for every key of which his device has a
   * share.
   */
  public static List<Agent> ofOneOwner(List<Agent> agents, List<PlanKey> keys) {
    return agents.stream()
        .map(
            agent ->
                agent.mayUse(
                    keys.stream().filter(key -> key.devices().contains(agent.device())).toList()))
        .toList();
  }
}
