package io.countersign.deploy.config;

import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanAccess;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.LimitTerms;
import io.countersign.protocol.evidence.internal.limits.LimitText;
import io.countersign.protocol.internal.record.SafeDefaults;
import io.countersign.protocol.internal.unlock.Keepers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the parts of a version 2 ring file that become the ring's access policy: people, the rules
 * of machines, the rights of requesters, classes, approval settings, and the temporary
 * administrator.
 */
final class AccessFields {
  private static final Duration TEMPORARY = Duration.ofHours(12);
  private static final String EVERYTHING = "approve-everything";
  private static final String CONSENT = "owner-consent";
  private static final String UNLOCK = "unlock";

  /** The settings of the file, and then those of a key, that version 1 lacks. */
  private static final List<String> OF_FILE =
      List.of("people", "machines", "classes", "administrator");

  private static final List<String> OF_KEY =
      List.of("veto", "chained", "self-approval", CONSENT, "limits", UNLOCK);

  private final ProblemList problems;
  private final List<AccessPolicy.Person> people = new ArrayList<>();
  private final List<AccessPolicy.LocalClass> classes = new ArrayList<>();
  private final Map<String, AccessPolicy.Machine> machines = new LinkedHashMap<>();
  private final List<Requester> requesters = new ArrayList<>();
  private final List<Settings> settings = new ArrayList<>();
  private final List<AccessPolicy.Limits> limits = new ArrayList<>();
  private final Map<String, String> unlockModes = new LinkedHashMap<>();
  private String administrator = "";
  private Duration temporary = Duration.ofSeconds(PlanAccess.NONE.temporarySeconds());

  /** A requester as written; without a list of keys it may use all. */
  private record Requester(String name, String person, Optional<List<String>> keys) {}

  /** A key's settings as written. */
  private record Settings(
      Optional<Boolean> selfApproval, boolean veto, boolean chained, Optional<Boolean> consent) {}

  AccessFields(ProblemList problems) {
    this.problems = problems;
  }

  /** Points a version 1 file that uses later settings to version 2. */
  static void refuseIn(HoconFields file, List<HoconFields> keys, ProblemList problems) {
    Stream.concat(
            OF_FILE.stream().filter(file::has),
            OF_KEY.stream().filter(name -> keys.stream().anyMatch(key -> key.has(name))))
        .forEach(name -> problems.add(name + " needs 'version = 2' at the top of the file"));
  }

  /**
   * Reads people, machines, classes and the administrator.
   *
   * @param hosted the approvers whose cards are on approvers' nodes
   * @param firstAdministers whether the first person is the administrator by default
   * @return one entry for each person and each device that they serve
   */
  List<Plan.Agent> approvers(
      HoconFields file, List<String> devices, List<Plan.Agent> hosted, boolean firstAdministers) {
    optional(file, "classes").forEach(this::localClass);
    optional(file, "machines").forEach(one -> machine(one, hosted));
    List<Plan.Agent> entries = new ArrayList<>();
    optional(file, "people").forEach(one -> entries.addAll(person(one, devices)));
    boolean hasDefault = firstAdministers && !people.isEmpty();
    if (file.has("administrator") || hasDefault) {
      HoconFields fields =
          file.has("administrator") ? file.object("administrator") : file.another(Map.of());
      administrator =
          hasDefault && !fields.has("enrolment")
              ? people.get(0).enrolment()
              : enrolment("administrator", fields);
      temporary =
          fields.duration("valid-for", TEMPORARY, Duration.ofHours(1), Duration.ofHours(72));
      fields.close();
    } else if (!people.isEmpty()) {
      problems.add(
          "administrator is missing: name the enrolment of the card that signs the temporary"
              + " certificates, as administrator { enrolment = NAME.enrol }. It may be one of the"
              + " people's");
    }
    return entries;
  }

  private static List<HoconFields> optional(HoconFields file, String key) {
    return file.has(key) ? file.objects(key) : List.of();
  }

  private void localClass(HoconFields fields) {
    classes.add(
        new AccessPolicy.LocalClass(
            fields.text("name"),
            fields.text("device"),
            fields.number("quorum"),
            fields.texts("keys")));
    fields.close();
  }

  private List<Plan.Agent> person(HoconFields fields, List<String> devices) {
    String name = fields.text("name");
    String named = "person " + Name.printable(name);
    String agentClass = fields.text("class", "");
    String title = fields.text("title", "");
    List<String> served =
        fields.has("devices")
            ? fields.texts("devices")
            : classOf(agentClass).map(one -> List.of(one.device())).orElse(devices);
    boolean isNew = people.stream().noneMatch(one -> one.name().equals(name));
    people.add(new AccessPolicy.Person(name, title, agentClass, enrolment(named, fields)));
    fields.close();
    if (served.isEmpty()) {
      problems.add(named + " serves no device: leave out devices for all");
    }
    if (!isNew) {
      problems.add(named + " is listed twice: list all their devices in one entry");
    }
    return served.stream().map(device -> new Plan.Agent(name, device, "", List.of())).toList();
  }

  private Optional<AccessPolicy.LocalClass> classOf(String name) {
    return classes.stream().filter(one -> one.name().equals(name)).findFirst();
  }

  private String enrolment(String named, HoconFields fields) {
    Path file = fields.path("enrolment");
    try {
      return fields.has("enrolment") ? EnrolmentFile.read(file).jws() : "";
    } catch (ConfigException | EvidenceException e) {
      problems.add(named + ": " + e.getMessage());
      return "";
    }
  }

  /** Reads the rules of one machine, or of all whose cards one node hosts. */
  private void machine(HoconFields fields, List<Plan.Agent> hosted) {
    String name = fields.text("name");
    String named = "machine " + Name.printable(name);
    boolean everything = fields.flag(EVERYTHING, false);
    if (everything == fields.has("rules")) {
      problems.add(named + ": give it either rules or " + EVERYTHING + " = true");
    }
    List<MachineRule> rules =
        fields.has("rules") ? MachineRulesReader.read(fields, problems) : TrialRules.EVERYTHING;
    fields.close();
    List<String> meant =
        hosted.stream()
            .filter(one -> one.name().equals(name) || one.node().equals(name))
            .map(Plan.Agent::name)
            .distinct()
            .toList();
    if (meant.isEmpty()) {
      problems.add(named + " is neither an approvers' node nor a card on one");
    }
    for (String machine : meant) {
      if (machines.put(machine, new AccessPolicy.Machine(machine, rules, "")) != null) {
        problems.add("machine " + Name.printable(machine) + " is given rules twice");
      }
    }
  }

  /** Reads a list of names, or of objects with rights, and returns the names. */
  List<String> requesters(HoconFields file) {
    if (file.hasObjects("requesters")) {
      for (HoconFields one : file.objects("requesters")) {
        requesters.add(
            new Requester(
                one.text("name"),
                one.text("person", ""),
                one.has("keys") ? Optional.of(one.texts("keys")) : Optional.empty()));
        one.close();
      }
    } else {
      file.texts("requesters")
          .forEach(name -> requesters.add(new Requester(name, "", Optional.empty())));
    }
    return requesters.stream().map(Requester::name).toList();
  }

  /** Reads the approval settings and the limits of the next key. */
  void key(HoconFields key) {
    if (key.has(UNLOCK)) {
      unlock(key.text("name", ""), key.text(UNLOCK));
    }
    if (key.has("limits")) {
      limits(key.text("name", ""), key.object("limits"));
    }
    settings.add(
        new Settings(
            key.has("self-approval")
                ? Optional.of(key.flag("self-approval", false))
                : Optional.empty(),
            key.flag("veto", false),
            key.flag("chained", false),
            key.has(CONSENT) ? Optional.of(key.flag(CONSENT, false)) : Optional.empty()));
  }

  private void unlock(String key, String mode) {
    if (Custody.Storage.MODES.contains(mode)) {
      unlockModes.put(key, mode);
    } else {
      problems.add(
          "key %s: unlock is '%s': use file, arming or request"
              .formatted(Name.printable(key), Name.printable(mode)));
    }
  }

  private void limits(String key, HoconFields fields) {
    Map<String, Integer> bounds = new LinkedHashMap<>();
    for (Bound bound : Bound.values()) {
      if (fields.has(bound.label())) {
        parsed(key, () -> bound.parse(fields.text(bound.label())))
            .ifPresent(value -> bounds.put(bound.label(), value));
      }
    }
    AccessPolicy.Limits read =
        new AccessPolicy.Limits(
            key,
            nameRules(key, fields, LimitTerms.PERMIT),
            nameRules(key, fields, LimitTerms.EXCLUDE),
            bounds);
    fields.close();
    if (!read.isEmpty()) {
      limits.add(read);
    }
  }

  private List<String> nameRules(String key, HoconFields fields, String list) {
    if (!fields.has(list)) {
      return List.of();
    }
    List<String> typed = fields.texts(list);
    if (typed.isEmpty() && list.equals(LimitTerms.PERMIT)) {
      problems.add(
          "the limits of key %s: permit is empty: list names, or leave it out to permit all"
              .formatted(Name.printable(key)));
    }
    return parsed(key, () -> LimitText.normalized(typed)).orElse(List.of());
  }

  private <T> Optional<T> parsed(String key, Supplier<T> parser) {
    try {
      return Optional.of(parser.get());
    } catch (IllegalArgumentException e) {
      problems.add("the limits of key " + Name.printable(key) + ": " + e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Narrows the keys of machines to those that their rules cover, and gives the members of a class
   * its keys.
   */
  List<Plan.Agent> limited(List<Plan.Agent> agents, List<PlanKey> keys) {
    return agents.stream()
        .map(agent -> agent.mayUse(keys.stream().filter(key -> mayUse(agent, key)).toList()))
        .toList();
  }

  private boolean mayUse(Plan.Agent agent, PlanKey key) {
    Optional<AccessPolicy.LocalClass> own =
        people.stream()
            .filter(one -> one.name().equals(agent.name()))
            .findFirst()
            .flatMap(one -> classOf(one.agentClass()));
    if (own.isPresent()) {
      return own.get().keys().contains(key.name()) && key.devices().contains(agent.device());
    }
    AccessPolicy.Machine machine = machines.get(agent.name());
    return agent.keys().contains(key.name())
        && (machine == null
            || machine.rules().stream().anyMatch(rule -> rule.allowsKey(key.name())));
  }

  /**
   * Returns all that was read.
   *
   * @param keys in the order in which {@link #key} read their settings
   * @param strict true if the admin key has no self-approval by default, given enough people
   */
  PlanAccess access(
      List<Plan.Agent> agents, List<PlanKey> keys, List<Plan.Manufacturer> makers, boolean strict) {
    List<String> names = keys.stream().map(PlanKey::name).toList();
    List<AccessPolicy.Key> entries = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      PlanKey key = keys.get(i);
      Settings one = settings.get(i);
      entries.add(
          new AccessPolicy.Key(
              key.name(),
              Map.of(),
              one.selfApproval()
                  .orElse(
                      AccessPolicy.NONE.selfApproval(key.name())
                          && !(strict && hasSpare(key, agents))),
              one.veto(),
              one.chained(),
              one.consent().orElseGet(() -> isSetApart(key, agents))));
    }
    AccessPolicy policy =
        new AccessPolicy(
            people,
            List.copyOf(machines.values()),
            requesters.stream()
                .map(one ->
                    new AccessPolicy.Requester(one.name(), one.person(), one.keys().orElse(names)))
                .toList(),
            entries,
            makers.stream().map(AccessFields::manufacturer).toList(),
            classes,
            limits);
    if (peopleCanLockAdminKey(agents)) {
      unlockModes.putIfAbsent(RingRecord.SWA, Custody.Storage.REQUEST);
    }
    for (Map.Entry<String, String> mode : unlockModes.entrySet()) {
      policy = policy.custody(custody -> custody.withUnlock(mode.getKey(), mode.getValue()));
    }
    return new PlanAccess(policy, administrator, temporary.toSeconds(), null);
  }

  private static boolean hasSpare(PlanKey key, List<Plan.Agent> agents) {
    return key.quorums().entrySet().stream()
        .allMatch(quorum ->
            agents.stream()
                    .filter(one ->
                        one.device().equals(quorum.getKey()) && one.keys().contains(key.name()))
                    .count()
                >= quorum.getValue() + SafeDefaults.SPARE);
  }

  /** Returns true if only people approve for the admin key, and nothing rules out a lock. */
  private boolean peopleCanLockAdminKey(List<Plan.Agent> agents) {
    List<Plan.Agent> admins =
        agents.stream().filter(agent -> agent.keys().contains(RingRecord.SWA)).toList();
    return classes.isEmpty()
        && !admins.isEmpty()
        && admins.stream().allMatch(agent -> agent.node().isEmpty())
        && admins.stream().collect(Collectors.groupingBy(Plan.Agent::device)).values().stream()
            .allMatch(at -> at.size() <= Keepers.MOST);
  }

  /** Returns true if the key's approvers differ from the admin key's. */
  private static boolean isSetApart(PlanKey key, List<Plan.Agent> agents) {
    return !approversOf(key.name(), agents).equals(approversOf(RingRecord.SWA, agents));
  }

  private static Set<String> approversOf(String key, List<Plan.Agent> agents) {
    return agents.stream()
        .filter(agent -> agent.keys().contains(key))
        .map(Plan.Agent::name)
        .collect(Collectors.toSet());
  }

  static AccessPolicy.Manufacturer manufacturer(Plan.Manufacturer one) {
    return new AccessPolicy.Manufacturer(
        one.name(), one.certificate(), models(one.cards()), models(one.devices()));
  }

  private static List<AccessPolicy.Model> models(List<String> names) {
    return names.stream().map(name -> new AccessPolicy.Model(name, "")).toList();
  }
}
