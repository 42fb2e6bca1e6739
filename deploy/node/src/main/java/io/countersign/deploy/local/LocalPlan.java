package io.countersign.deploy.local;

import io.countersign.deploy.local.internal.Ports;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanAccess;
import io.countersign.protocol.ceremony.PlanGuard;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.RingBefore;
import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Builds the ceremony plan of a local ring: the admin key ({@code swa}), one document key, and
 * either people who serve every device or one approvers' node for each device.
 */
public final class LocalPlan {
  /** Maps every party's name to the loopback address. */
  public static final UnaryOperator<String> LOOPBACK = name -> "127.0.0.1";

  /** Name of the document key. */
  public static final String MAIN = "main";

  private static final Duration VALIDITY = Duration.ofDays(825);
  private static final int NONCE_BYTES = 16;

  private final RingPlan shape;
  private final Main admin;
  private final Optional<Main> main;
  private final List<AccessPolicy.Person> people;
  private final Iterator<Integer> ports;
  private final UnaryOperator<String> hosts;
  private final List<Plan.Seat> seats = new ArrayList<>();

  /**
   * The parameters of the document key.
   *
   * @param bits modulus length
   * @param modes allowed signing modes
   */
  public record Main(int bits, List<SigningMode> modes, PlanKey.Existing existing) {
    /** An Ed25519 key, which the devices generate together. */
    public static final Main ED25519 =
        new Main(KeyType.ED25519_BITS, List.of(SigningMode.PARALLEL), PlanKey.Existing.NONE);

    public Main {
      modes = List.copyOf(modes);
    }

    private KeyType type() {
      return KeyType.ofBits(bits);
    }

    /** Returns the parameters of a newly generated key that allows both modes. */
    public static Main fresh(RingPlan shape) {
      return new Main(shape.bits(), List.of(SigningMode.values()), PlanKey.Existing.NONE);
    }
  }

  private LocalPlan(
      RingPlan shape,
      Main admin,
      Optional<Main> main,
      List<AccessPolicy.Person> people,
      Iterator<Integer> ports,
      UnaryOperator<String> hosts) {
    this.people = people;
    this.shape = shape;
    this.admin = admin;
    this.main = main;
    this.ports = ports;
    this.hosts = hosts;
  }

  /**
   * Returns the plan of a new ceremony, with ports that are currently free.
   *
   * @param main the document key; without it the ring cannot sign documents
   * @param people the approvers; if there are none, machines approve everything
   * @param hosts maps a party's name to its host
   * @throws IOException if there are too few free ports
   */
  public static Plan fresh(
      RingPlan shape,
      Optional<Main> main,
      List<AccessPolicy.Person> people,
      Instant now,
      UnaryOperator<String> hosts)
      throws IOException {
    Main admin = new Main(shape.bits(), List.of(SigningMode.PARALLEL), PlanKey.Existing.NONE);
    return of(shape, admin, main, people, now, hosts);
  }

  /**
   * Like {@link #fresh(RingPlan, Optional, List, Instant, UnaryOperator)}, with an Ed25519 admin
   * key.
   */
  public static Plan withoutDealer(
      RingPlan shape,
      Optional<Main> main,
      List<AccessPolicy.Person> people,
      Instant now,
      UnaryOperator<String> hosts)
      throws IOException {
    return of(shape, Main.ED25519, main, people, now, hosts);
  }

  private static Plan of(
      RingPlan shape,
      Main admin,
      Optional<Main> main,
      List<AccessPolicy.Person> people,
      Instant now,
      UnaryOperator<String> hosts)
      throws IOException {
    SecureRandom random = new SecureRandom();
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    return new LocalPlan(
            shape, admin, main, people, Ports.free(addresses(shape), random).iterator(), hosts)
        .plan(HexFormat.of().formatHex(nonce), now.getEpochSecond());
  }

  /**
   * Counts the ports needed: two for each coordinator and guarded device, one for every other node.
   */
  private static int addresses(RingPlan shape) {
    RingPlan.Guarding guarding = shape.guarding();
    int devices = shape.devices().size();
    int guards = isGuarded(shape) ? devices : 0;
    int outside = guarding.sources() + guarding.satellites();
    return 2 * devices
        + guards
        + shape.messageServers().size()
        + 2 * shape.coordinators()
        + outside;
  }

  private static boolean isGuarded(RingPlan shape) {
    return shape.guarding().sources() > 0;
  }

  private Plan plan(String nonce, long issued) {
    List<String> devices = shape.devices();
    devices.forEach(device -> seat(device, Role.DEVICE, isGuarded(shape)));
    shape.messageServers().forEach(server -> seat(server, Role.MESSAGE_SERVER, false));
    List<Plan.Agent> agents = new ArrayList<>();
    for (AccessPolicy.Person person : people) {
      devices.forEach(device -> agents.add(new Plan.Agent(person.name(), device, "", List.of())));
    }
    List<String> withMachines = people.isEmpty() ? devices : List.of();
    for (String device : withMachines) {
      String node = Names.agentsNode(device);
      seat(node, Role.AGENTS, false);
      shape
          .agents(device)
          .forEach(agent -> agents.add(new Plan.Agent(agent, device, node, List.of())));
    }
    shape.coordinatorNames().forEach(name -> seat(name, Role.COORDINATOR, true));
    seats.add(new Plan.Seat(Names.REQUESTER, Role.REQUESTER.label(), ""));
    shape.guarding().names().forEach(source -> seat(source, Role.HEARTBEAT, false));
    shape.guarding().satelliteNames().forEach(one -> seat(one, Role.SATELLITE, false));
    List<PlanKey> keys = keys();
    return new Plan(
        Plan.NEW_RING,
        shape.ring(),
        nonce,
        issued,
        issued + VALIDITY.toSeconds(),
        devices.get(0),
        seats,
        Plan.ofOneOwner(agents, keys),
        keys,
        guard(),
        List.of(),
        RingBefore.NONE,
        PlanAccess.of(policy(keys, agents)));
  }

  private AccessPolicy policy(List<PlanKey> keys, List<Plan.Agent> agents) {
    List<String> names = keys.stream().map(PlanKey::name).toList();
    if (people.isEmpty()) {
      return TrialRules.policy(
          agents.stream().map(Plan.Agent::name).toList(), List.of(Names.REQUESTER), names);
    }
    AccessPolicy policy =
        AccessPolicy.NONE.with(new AccessPolicy.Requester(Names.REQUESTER, "", names));
    for (AccessPolicy.Person person : people) {
      policy = policy.with(person);
    }
    return people.size() > Keepers.MOST
        ? policy
        : policy.custody(custody -> custody.withUnlock(RingRecord.SWA, Custody.Storage.REQUEST));
  }

  private List<String> operators() {
    return people.isEmpty()
        ? shape.operators()
        : people.stream().map(AccessPolicy.Person::name).toList();
  }

  private void seat(String name, Role role, boolean hasDoor) {
    seats.add(new Plan.Seat(name, role.label(), address(name), hasDoor ? address(name) : ""));
  }

  private String address(String name) {
    return hosts.apply(name) + ":" + ports.next();
  }

  private List<PlanKey> keys() {
    List<PlanKey> keys = new ArrayList<>(List.of(key(RingRecord.SWA, "admin", admin)));
    main.ifPresent(what -> keys.add(key(MAIN, "document", what)));
    return keys;
  }

  private PlanKey key(String name, String purpose, Main what) {
    Map<String, List<String>> algorithms = new LinkedHashMap<>();
    KeyType type = what.type();
    what.modes().forEach(mode -> algorithms.put(mode.label(), type.algorithmLabels()));
    Map<String, Integer> quorums = new LinkedHashMap<>();
    shape.devices().forEach(device -> quorums.put(device, RingPlan.QUORUM));
    return new PlanKey(
        name,
        purpose,
        what.bits(),
        shape.threshold().t(),
        algorithms,
        switch (type) {
          case RSA -> "";
          case ED25519 -> Family.FROST.label();
        },
        shape.devices(),
        quorums,
        name.equals(MAIN), // Documents too large to send are signed by their digest.
        "",
        what.existing());
  }

  private PlanGuard guard() {
    RingPlan.Guarding guarding = shape.guarding();
    if (!isGuarded(shape)) {
      return PlanGuard.NONE;
    }
    boolean asks = guarding.satellites() > 0;
    return new PlanGuard(
        guarding.need(),
        asks ? guarding.needSatellites() : 0,
        asks ? operators() : List.of(),
        guarding.period().toMillis(),
        guarding.disarmAfter().toMillis(),
        guarding.eraseAfter().toMillis());
  }
}
