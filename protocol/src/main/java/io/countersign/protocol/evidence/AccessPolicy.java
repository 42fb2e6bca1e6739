package io.countersign.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.internal.form.Index;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The part of a ring's configuration that says who may do what: which approvers are people, the
 * rules of machines, the rights of requesters, and each key's approval settings and limits. Records
 * of version 3 carry it. Anyone and anything without an entry keeps the rights of earlier versions.
 *
 * @param manufacturers if any lists card models, every new card must be of an approved model
 * @param classes the classes of approvers that a device's own quorum may manage
 * @param custody where shares are kept, and where they are to go
 * @param delegations the keys that nodes hold for people, and the roles
 * @param services the domains, nodes and engines of the crypto service
 * @param software the builds that devices and services may run
 */
public record AccessPolicy(
    List<Person> people,
    List<Machine> machines,
    List<Requester> requesters,
    List<Key> keys,
    List<Manufacturer> manufacturers,
    List<LocalClass> classes,
    List<Limits> limits,
    Custody custody,
    Delegations delegations,
    Services services,
    Software software) {

  /** The first version of configuration records that carries a policy and changes membership. */
  public static final int RECORD_VERSION = 3;

  private static final Index<Person> PEOPLE = Index.by(Person::name);
  private static final Index<Machine> MACHINES = Index.by(Machine::name);
  private static final Index<Requester> REQUESTERS = Index.by(Requester::name);
  private static final Index<Key> KEYS = Index.by(Key::name);

  /** The policy of a ring whose records have none. */
  public static final AccessPolicy NONE =
      new AccessPolicy(List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

  public AccessPolicy {
    people = PEOPLE.copyOf(people);
    machines = MACHINES.copyOf(machines);
    requesters = REQUESTERS.copyOf(requesters);
    keys = KEYS.copyOf(keys);
    manufacturers = List.copyOf(manufacturers);
    classes = List.copyOf(classes);
    limits = List.copyOf(limits);
  }

  /** Creates a policy with the default custody, and no delegations, services or builds. */
  public AccessPolicy(
      List<Person> people,
      List<Machine> machines,
      List<Requester> requesters,
      List<Key> keys,
      List<Manufacturer> manufacturers,
      List<LocalClass> classes,
      List<Limits> limits) {
    this(
        people,
        machines,
        requesters,
        keys,
        manufacturers,
        classes,
        limits,
        Custody.NONE,
        Delegations.NONE,
        Services.NONE,
        Software.NONE);
  }

  /** Creates a policy in which no key has limits. */
  public AccessPolicy(
      List<Person> people,
      List<Machine> machines,
      List<Requester> requesters,
      List<Key> keys,
      List<Manufacturer> manufacturers,
      List<LocalClass> classes) {
    this(people, machines, requesters, keys, manufacturers, classes, List.of());
  }

  /**
   * An approver who holds their own card. They have one {@link RingRecord.AgentEntry}, with an
   * empty node, for each device that they serve.
   *
   * @param title free text for other approvers to read; may be empty
   * @param agentClass name of the {@link LocalClass} that manages them, or empty
   * @param enrolment compact JWS of the {@link Enrolment} of their current card
   */
  public record Person(String name, String title, String agentClass, String enrolment) {}

  /**
   * An approver whose card is on an approvers' node, and who approves only what one of its rules
   * allows.
   *
   * @param enrolment compact JWS of its {@link Enrolment}; empty if a ceremony created the card
   */
  public record Machine(String name, List<MachineRule> rules, String enrolment) {
    public Machine {
      rules = List.copyOf(rules);
    }
  }

  /**
   * The rights of a requester.
   *
   * @param person the approver who controls this requester, or empty
   * @param keys the only keys for which it may submit requests
   * @param oidc the CI jobs that act as this requester, whose own keys then count for nothing; or
   *     null
   */
  public record Requester(
      String name,
      String person,
      List<String> keys,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable OidcIdentity oidc) {
    public Requester {
      keys = List.copyOf(keys);
    }

    /** Creates the rights of a requester that signs with its identity key. */
    public Requester(String name, String person, List<String> keys) {
      this(name, person, keys, null);
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Requester of(RequesterForm form) {
      return form.requester();
    }
  }

  /**
   * The approval settings of a key.
   *
   * @param quorums approvals needed, by device; it overrides {@link KeyRecord#quorums}
   * @param selfApproval true if a person counts for the requests of their own requester
   * @param veto true if one person's refusal ends a request
   * @param chained true if each approval at a device must also sign the one before it
   * @param ownerConsent true if the key itself must consent to any change that widens access to it
   */
  public record Key(
      String name,
      Map<String, Integer> quorums,
      boolean selfApproval,
      boolean veto,
      boolean chained,
      boolean ownerConsent) {
    public Key {
      quorums = Map.copyOf(quorums);
    }

    /** Returns a copy that overrides no quorum of the key's metadata. */
    public Key withoutQuorums() {
      return new Key(name, Map.of(), selfApproval, veto, chained, ownerConsent);
    }
  }

  /**
   * The limits on what a key signs, whoever approves. See docs/administer/keys.md.
   *
   * @param name name of the key
   * @param permitted name rules such as {@code dns:example.com}; if there are any, a certificate
   *     may have no other names
   * @param excluded name rules that no name in a certificate may match
   * @param bounds the numeric limits by label, such as {@code max-lifetime}; durations in seconds
   */
  public record Limits(
      String name, List<String> permitted, List<String> excluded, Map<String, Integer> bounds) {
    public Limits {
      permitted = List.copyOf(permitted);
      excluded = List.copyOf(excluded);
      bounds = Map.copyOf(bounds);
    }

    /** Returns true if nothing is limited. A policy has no such entry. */
    @JsonIgnore
    public boolean isEmpty() {
      return permitted.isEmpty() && excluded.isEmpty() && bounds.isEmpty();
    }
  }

  /**
   * An approved manufacturer.
   *
   * @param certificate its certificate, DER in hex
   */
  public record Manufacturer(
      String name, String certificate, List<Model> cards, List<Model> devices) {
    public Manufacturer {
      cards = List.copyOf(cards);
      devices = List.copyOf(devices);
    }
  }

  /**
   * An approved model of card or device.
   *
   * @param standard the security standard that it is certified to, or empty
   * @param certificate the manufacturer's certificate of that standard, DER in hex; or empty
   * @param cardSignature true if a new card's certified key must sign beside the user's key
   */
  public record Model(
      String name,
      String standard,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String certificate,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean cardSignature) {
    /** Creates a model whose standard is only the administrators' statement. */
    public Model(String name, String standard) {
      this(name, standard, "", false);
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Model of(ModelForm form) {
      return form.model();
    }
  }

  /**
   * A class of people at one device, whom that device's people add, replace and revoke without the
   * quorums of other devices.
   *
   * @param quorum how many of the device's people must approve such a change
   * @param keys the only keys for which members may approve; never the admin key
   */
  public record LocalClass(String name, String device, int quorum, List<String> keys) {
    public LocalClass {
      keys = List.copyOf(keys);
    }
  }

  public Optional<Person> person(String name) {
    return PEOPLE.first(people, name);
  }

  public Optional<Machine> machine(String name) {
    return MACHINES.first(machines, name);
  }

  public Optional<Requester> requester(String name) {
    return REQUESTERS.first(requesters, name);
  }

  /** Returns a key's own entry. {@link Ring#settings} supplies the defaults. */
  public Optional<Key> key(String name) {
    return KEYS.first(keys, name);
  }

  /**
   * Returns true if people count for their own requests to a key. By default only the admin key
   * allows it: otherwise one lost card would leave a team of three unable ever to replace it.
   */
  public boolean selfApproval(String key) {
    return key(key).map(Key::selfApproval).orElse(key.equals(RingRecord.SWA));
  }

  /** Returns a key's limits, which are empty if it has no entry. */
  public Limits limits(String key) {
    return limits.stream()
        .filter(entry -> entry.name().equals(key))
        .findFirst()
        .orElseGet(() -> new Limits(key, List.of(), List.of(), Map.of()));
  }

  public Optional<LocalClass> localClass(String name) {
    return classes.stream().filter(entry -> entry.name().equals(name)).findFirst();
  }

  /** Returns an approver's kind. Only a card that the record enrols for a person is a person's. */
  public AgentKind kind(String agent) {
    return person(agent).isPresent() ? AgentKind.PERSON : AgentKind.MACHINE;
  }

  /** Returns a copy in which the entry replaces the one of the same name, or is appended. */
  public AccessPolicy with(Person entry) {
    return edit(draft -> draft.people = put(people, entry, Person::name));
  }

  /** See {@link #with(Person)}. */
  public AccessPolicy with(Machine entry) {
    return edit(draft -> draft.machines = put(machines, entry, Machine::name));
  }

  /** See {@link #with(Person)}. */
  public AccessPolicy with(Requester entry) {
    return edit(draft -> draft.requesters = put(requesters, entry, Requester::name));
  }

  /** See {@link #with(Person)}. */
  public AccessPolicy with(Key entry) {
    return edit(draft -> draft.keys = put(keys, entry, Key::name));
  }

  /** See {@link #with(Person)}. Empty limits remove the key's entry. */
  public AccessPolicy with(Limits entry) {
    List<Limits> entries = put(limits, entry, Limits::name);
    entries.removeIf(Limits::isEmpty);
    return edit(draft -> draft.limits = entries);
  }

  /** Returns a copy with other manufacturers. */
  public AccessPolicy withManufacturers(List<Manufacturer> entries) {
    return edit(draft -> draft.manufacturers = entries);
  }

  /** Returns a copy with other classes. */
  public AccessPolicy withClasses(List<LocalClass> entries) {
    return edit(draft -> draft.classes = entries);
  }

  /** Returns a copy with another custody. */
  public AccessPolicy with(Custody other) {
    return edit(draft -> draft.custody = other);
  }

  /** Returns a copy with a changed custody. */
  public AccessPolicy custody(UnaryOperator<Custody> change) {
    return with(change.apply(custody));
  }

  /** Returns a copy with changed delegations. */
  public AccessPolicy delegations(UnaryOperator<Delegations> change) {
    return edit(draft -> draft.delegations = change.apply(delegations));
  }

  /** Returns a copy with changed services. */
  public AccessPolicy services(UnaryOperator<Services> change) {
    return edit(draft -> draft.services = change.apply(services));
  }

  /** Returns a copy that names other builds. */
  public AccessPolicy with(Software other) {
    return edit(draft -> draft.software = other);
  }

  private AccessPolicy edit(Consumer<Draft> change) {
    Draft draft = new Draft(this);
    change.accept(draft);
    return draft.policy();
  }

  /** A mutable copy, so that each change names only the field that it changes. */
  private static final class Draft {
    List<Person> people;
    List<Machine> machines;
    List<Requester> requesters;
    List<Key> keys;
    List<Manufacturer> manufacturers;
    List<LocalClass> classes;
    List<Limits> limits;
    Custody custody;
    Delegations delegations;
    Services services;
    Software software;

    Draft(AccessPolicy of) {
      people = of.people;
      machines = of.machines;
      requesters = of.requesters;
      keys = of.keys;
      manufacturers = of.manufacturers;
      classes = of.classes;
      limits = of.limits;
      custody = of.custody;
      delegations = of.delegations;
      services = of.services;
      software = of.software;
    }

    AccessPolicy policy() {
      return new AccessPolicy(
          people,
          machines,
          requesters,
          keys,
          manufacturers,
          classes,
          limits,
          custody,
          delegations,
          services,
          software);
    }
  }

  static <T> List<T> put(List<T> list, T entry, Function<T, String> name) {
    List<T> result = new ArrayList<>(list);
    int at = list.stream().map(name).toList().indexOf(name.apply(entry));
    if (at < 0) {
      result.add(entry);
    } else {
      result.set(at, entry);
    }
    return result;
  }
}
