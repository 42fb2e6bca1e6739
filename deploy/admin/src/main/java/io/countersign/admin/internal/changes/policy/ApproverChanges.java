package io.countersign.admin.internal.changes.policy;

import io.countersign.admin.AdminException;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.CardSignature;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Builds changes of approvers. Whatever already holds is left out, so a repeated command changes
 * nothing. The rules for records are checked later, by {@link RingChange#configuration}.
 */
public final class ApproverChanges {
  private final Ring ring;
  private final RingChange change;
  private boolean withRights = true;

  /**
   * Where an approver serves.
   *
   * @param keys empty for the default: the keys of the class, of the machine's rules, or all
   * @param machine present if the card is on an approvers' node
   */
  public record Post(
      List<String> devices,
      List<String> keys,
      Optional<String> title,
      Optional<String> localClass,
      Optional<Hosting> machine) {
    /** Returns the post of a person without a title or class. */
    public static Post of(List<String> devices, List<String> keys) {
      return new Post(devices, keys, Optional.empty(), Optional.empty(), Optional.empty());
    }
  }

  /** The node that hosts a machine's card, and the machine's rules. */
  public record Hosting(String node, List<MachineRule> rules) {}

  public ApproverChanges(Ring ring) {
    this.ring = ring;
    this.change = RingChange.of(ring);
  }

  public RingChange change() {
    return change;
  }

  /** Makes {@link #add} register approvers at their devices without giving them any key. */
  public ApproverChanges withoutRights() {
    withRights = false;
    return this;
  }

  boolean givesRights() {
    return withRights;
  }

  /** Returns true if the ring has this card under this name. */
  public static boolean isEnrolled(Ring ring, EnrolmentFile file) {
    return ring.agent(file.name())
            .filter(agent -> agent.userKey().equals(file.enrolment().publicKey()))
            .isPresent()
        && CardSignature.key(ring, file.name()).isPresent() == CardSignature.isIn(file.jws());
  }

  /** Adds approvers, or gives those who are enrolled already further devices and keys. */
  public ApproverChanges add(List<EnrolmentFile> files, Post post, Instant until) {
    Set<String> names = new HashSet<>();
    Map<String, String> holders = new HashMap<>();
    for (EnrolmentFile file : files) {
      if (!names.add(file.name())) {
        throw Names.mistake("two enrolments have the name " + file.name() + ": give only one");
      }
      String other = holders.put(Ring.serial(file.enrolment().publicKey()), file.name());
      if (other != null) {
        throw sameCard(file, other);
      }
      add(file, post, until);
    }
    return this;
  }

  private void add(EnrolmentFile file, Post post, Instant until) {
    String name = file.name();
    requireOwnCard(file);
    Optional<Ring.Agent> known = ring.agent(name).map(agent -> Names.approver(ring, name));
    if (known.isPresent() && !isEnrolled(ring, file)) {
      throw Names.refused(
          name
              + " has another card already: use 'countersign member replace-card', or enrol under"
              + " another name");
    }
    String node =
        post.machine().map(hosting -> Names.party(ring, Role.AGENTS, hosting.node())).orElse("");
    if (known.filter(agent -> !agent.node().equals(node)).isPresent()) {
      throw Names.refused(
          name
              + " is enrolled as a "
              + ring.policy().kind(name).label()
              + " elsewhere, and a card cannot move");
    }
    List<String> devices = devices(post);
    if (post.machine().isPresent() && devices.size() > 1) {
      throw Names.mistake("a machine serves one device: name one with --device");
    }
    List<String> keys =
        post.keys().isEmpty() ? defaultKeys(name, post) : Names.keys(ring, post.keys());
    requireHeld(post.keys().isEmpty() ? List.of() : keys, devices);
    long end = known.map(Ring.Agent::notAfter).orElse(until.getEpochSecond());
    for (String device : devices) {
      Set<String> rights = new HashSet<>(withRights ? keys : List.of());
      ring.agent(name, device).ifPresent(before -> rights.addAll(before.keys()));
      register(
          new RingRecord.AgentEntry(
              name,
              device,
              node,
              file.enrolment().userKey(),
              end,
              false,
              Names.heldBy(ring, device, rights)));
    }
    if (known.isEmpty()) {
      place(file, post.machine().isEmpty());
    }
    if (post.machine().isPresent()) {
      List<MachineRule> rules = PolicyChanges.checked(ring, post.machine().get().rules());
      String enrolment =
          ring.policy().machine(name).map(AccessPolicy.Machine::enrolment).orElse(file.jws());
      change.policy(policy -> policy.with(new AccessPolicy.Machine(name, rules, enrolment)));
    } else {
      describe(
          ring.policy().person(name).orElse(new AccessPolicy.Person(name, "", "", file.jws())),
          post.title(),
          post.localClass());
    }
  }

  /** Records the node that holds or serves a new card's keys, or that none does. */
  private void place(EnrolmentFile file, boolean isPerson) {
    String node = file.enrolment().heldAt() + file.enrolment().servedBy();
    if (!node.isEmpty()) {
      Names.party(ring, Role.AGENTS, node);
      if (!isPerson) {
        throw Names.mistake(
            "a server-held card or a key in a browser is for a person: a machine needs a card file");
      }
    }
    change.policy(policy -> policy.delegations(held -> held.enrolled(file.enrolment())));
  }

  private List<String> devices(Post post) {
    if (!post.devices().isEmpty()) {
      return Names.devices(ring, post.devices());
    }
    return post.localClass()
        .map(name -> List.of(Names.localClass(ring, name).device()))
        .orElseThrow(
            () -> Names.mistake("name the devices to serve with --device, or give --device all"));
  }

  private List<String> defaultKeys(String name, Post post) {
    if (post.localClass().isPresent()) {
      return Names.localClass(ring, post.localClass().get()).keys();
    }
    if (ring.agent(name).isPresent()) {
      return keysOf(ring, name);
    }
    return Names.activeKeys(ring).stream()
        .filter(key ->
            post.machine()
                .map(m -> m.rules().stream().anyMatch(rule -> rule.allowsKey(key)))
                .orElse(true))
        .toList();
  }

  private void requireHeld(List<String> keys, List<String> devices) {
    for (String key : keys) {
      if (devices.stream().allMatch(device -> Names.heldBy(ring, device, List.of(key)).isEmpty())) {
        throw Names.mistake(
            "key %s has no share at %s: name one of its devices"
                .formatted(key, Names.listed(devices)));
      }
    }
  }

  private void requireOwnCard(EnrolmentFile file) {
    String serial = Ring.serial(file.enrolment().publicKey());
    for (RingRecord.AgentEntry other : ring.record().agents()) {
      if (!other.name().equals(file.name())
          && ring.agent(other.name()).orElseThrow().serial().equals(serial)) {
        throw sameCard(file, other.name());
      }
    }
  }

  private static AdminException sameCard(EnrolmentFile file, String other) {
    return Names.refused(
        "%s and %s have the same card, and one card counts once: %s needs their own, from 'countersign card new'"
            .formatted(file.name(), other, file.name()));
  }

  /** Stores a registration, unless it is there with the same active keys. */
  private void register(RingRecord.AgentEntry entry) {
    List<String> before =
        ring.agent(entry.name(), entry.device())
            .map(old -> Names.heldBy(ring, entry.device(), old.keys()))
            .orElse(List.of());
    boolean isNew = ring.agent(entry.name(), entry.device()).isEmpty();
    if (!before.equals(entry.keys()) || (isNew && !withRights)) {
      change.put(entry);
    } else if (isNew) {
      throw Names.mistake(
          "%s would approve for no key at %s: leave out that device, name one of its keys, or use 'countersign member add --no-key'"
              .formatted(entry.name(), entry.device()));
    }
  }

  private void describe(
      AccessPolicy.Person person, Optional<String> title, Optional<String> localClass) {
    String managed =
        localClass
            .map(name -> name.isEmpty() ? name : Names.localClass(ring, name).name())
            .orElse(person.agentClass());
    change.policy(policy ->
        policy.with(
            new AccessPolicy.Person(
                person.name(), title.orElse(person.title()), managed, person.enrolment())));
  }

  /** Returns the active keys for which an approver may approve at any device. */
  static List<String> keysOf(Ring ring, String name) {
    return Names.activeKeys(ring).stream()
        .filter(key -> ring.registrations(name).stream().anyMatch(at -> at.keys().contains(key)))
        .toList();
  }

  /** Returns the devices at which an approver has a right. */
  static List<String> devicesOf(Ring ring, String name) {
    return ring.registrations(name).stream()
        .filter(at -> !at.keys().isEmpty())
        .map(Ring.Agent::device)
        .toList();
  }

  public ApproverChanges revoke(Collection<String> names) {
    names.stream()
        .distinct()
        .filter(name -> ring.agent(name).filter(Ring.Agent::revoked).isEmpty())
        .forEach(name -> change.revoke(Names.approver(ring, name).name()));
    return this;
  }

  /** Returns the machines that are not revoked. */
  public static List<String> machines(Ring ring) {
    return ring.record().cards().keySet().stream()
        .filter(name -> ring.policy().kind(name) == AgentKind.MACHINE)
        .toList();
  }

  /** Gives an approver another card, with the same devices and keys. */
  public ApproverChanges replaceCard(EnrolmentFile file, Instant until) {
    String name = Names.approver(ring, file.name()).name();
    if (isEnrolled(ring, file)) {
      return this;
    }
    requireOwnCard(file);
    Optional<AccessPolicy.Person> person = ring.policy().person(name);
    place(file, person.isPresent());
    if (person.isPresent()) {
      change.policy(policy ->
          policy.with(
              new AccessPolicy.Person(
                  name, person.get().title(), person.get().agentClass(), file.jws())));
    } else {
      List<MachineRule> rules =
          ring.policy()
              .machine(name)
              .orElseThrow(() ->
                  Names.refused(
                      name
                          + " is a machine without rules: give it rules with 'countersign member"
                          + " rules', or add a person with 'countersign member add"
                          + " --revoke "
                          + name
                          + "'"))
              .rules();
      change.policy(policy -> policy.with(new AccessPolicy.Machine(name, rules, file.jws())));
    }
    for (RingRecord.AgentEntry old : entries(name)) {
      change.put(
          new RingRecord.AgentEntry(
              name,
              old.device(),
              old.node(),
              file.enrolment().userKey(),
              until.getEpochSecond(),
              false,
              old.keys()));
    }
    return this;
  }

  /**
   * Sets an approver's devices, keys, title and class. What the post leaves empty stays as it is.
   */
  public ApproverChanges rights(String name, Post post) {
    Names.approver(ring, name);
    List<String> devices =
        post.devices().isEmpty() ? devicesOf(ring, name) : Names.devices(ring, post.devices());
    List<String> keys = Names.keys(ring, post.keys());
    requireHeld(keys, devices);
    Optional<AccessPolicy.Person> person = ring.policy().person(name);
    RingRecord.AgentEntry first = entries(name).get(0);
    if (person.isPresent()) {
      describe(person.get(), post.title(), post.localClass());
    } else if (post.title().isPresent()
        || post.localClass().isPresent()
        || !devices.equals(List.of(first.device()))) {
      throw Names.mistake(
          name + " is a machine: it stays at " + first.device() + " and has no title or class");
    }
    Set<String> all = new LinkedHashSet<>(devicesOf(ring, name));
    all.addAll(devices);
    for (String device : all) {
      Collection<String> kept =
          ring.agent(name, device)
              .<Collection<String>>map(Ring.Agent::keys)
              .filter(had -> !had.isEmpty())
              .orElse(keysOf(ring, name));
      List<String> rights =
          devices.contains(device)
              ? Names.heldBy(ring, device, keys.isEmpty() ? kept : keys)
              : List.of();
      register(
          new RingRecord.AgentEntry(
              name, device, first.node(), first.userKey(), first.notAfter(), false, rights));
    }
    return this;
  }

  private List<RingRecord.AgentEntry> entries(String name) {
    return ring.record().agents().stream().filter(entry -> entry.name().equals(name)).toList();
  }
}
