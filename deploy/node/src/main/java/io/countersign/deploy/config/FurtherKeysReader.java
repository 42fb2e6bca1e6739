package io.countersign.deploy.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.countersign.deploy.config.internal.Hocon;
import io.countersign.deploy.config.internal.HoconFields;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanAccess;
import io.countersign.protocol.ceremony.PlanGuard;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.PlanSigners;
import io.countersign.protocol.ceremony.RingBefore;
import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.key.KeyType;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the file that describes keys to add to a ring. It has {@code version}, {@code ring}, {@code
 * lead} and {@code keys} as in a ring file; everything else comes from the configuration record.
 * See {@code docs/administer/keys.md}.
 */
public final class FurtherKeysReader {
  /** Validity of the ceremony's plan. The keys last as long as the ring. */
  private static final Duration VALIDITY = Duration.ofDays(30);

  private static final int LATEST_VERSION = 2;

  private final Ring ring;
  private final ProblemList problems = new ProblemList();

  private FurtherKeysReader(Ring ring) {
    this.ring = ring;
  }

  /**
   * Reads the file into a ceremony plan.
   *
   * @param ring the ring at its current configuration record
   * @param nonce 32 hexadecimal digits, fresh for each ceremony
   * @param issued the ceremony's start time
   * @throws ConfigException listing all problems of the file
   */
  public static Plan read(Path file, Ring ring, String nonce, Instant issued) {
    return new FurtherKeysReader(ring).plan(file, nonce, issued);
  }

  private Plan plan(Path file, String nonce, Instant issued) {
    String heading = "No keys can be added to ring " + ring.name() + " with " + file;
    Config config = ConfigFactory.empty();
    if (problems.trusted("file of new keys", file)) {
      config = Hocon.parseUtf8(file, problems::add);
    }
    ConfigException.throwIfAny(heading, problems);
    HoconFields fields =
        new HoconFields(config, "", file.toAbsolutePath().resolveSibling(""), problems);
    int version = fields.number("version");
    String name = fields.text("ring");
    String lead = fields.text("lead");
    List<String> devices = ring.inForce(Role.DEVICE).stream().map(Ring.Party::name).toList();
    KeyFields keyFields = new KeyFields(version, devices, problems);
    List<PlanKey> keys = fields.objects("keys").stream().map(keyFields::read).toList();
    fields.close();
    if (version < 1 || version > LATEST_VERSION) {
      problems.add(
          "version " + version + " is not supported: this program reads 1 to " + LATEST_VERSION);
    }
    if (!name.equals(ring.name())) {
      problems.add("ring: the file is not for ring " + ring.name());
    }
    keys.stream()
        .filter(key -> key.name().equals(RingRecord.SWA) && !key.existed())
        .forEach(this::checkSuccessor);
    if ((hasSeveralOwners() || hasOutsiders()) && !keyFields.namesAgents()) {
      problems.add(
          "keys: agents is missing: this ring's keys have different approvers, so list"
              + " who may approve for the new ones as agents = [NAME, ...] in this file, and give it to 'countersign key add'");
    }
    List<Plan.Agent> entitled =
        keyFields.entitled(agents(), keys).stream()
            .map(agent -> byRules(agent, keys))
            .filter(a -> !a.keys().isEmpty())
            .toList();
    Set<String> taking =
        keys.stream()
            .flatMap(key -> Stream.concat(key.devices().stream(), Stream.of(lead, key.lead())))
            .collect(Collectors.toSet());
    RingBefore before = before(taking, entitled);
    List<Plan.Seat> seats =
        before.devices().stream()
            .map(one -> new Plan.Seat(one.name(), one.role(), one.address()))
            .toList();
    long from = issued.getEpochSecond();
    long to = from + VALIDITY.toSeconds();
    PlanGuard none = PlanGuard.NONE;
    if (problems.isEmpty()) {
      Plan.problems(
              Plan.VERSION,
              name,
              nonce,
              from,
              to,
              lead,
              seats,
              entitled,
              keys,
              none,
              List.of(),
              before,
              PlanAccess.NONE)
          .forEach(problems::add);
    }
    ConfigException.throwIfAny(heading, problems);
    Plan plan =
        new Plan(
            Plan.VERSION,
            name,
            nonce,
            from,
            to,
            lead,
            seats,
            entitled,
            keys,
            none,
            List.of(),
            before,
            PlanAccess.NONE);
    if (Feature.POLICY.in(ring.formatVersion())) {
      PlanSigners.alone(plan).forEach(problems::add);
      ConfigException.throwIfAny(heading, problems);
    }
    return plan;
  }

  /** Devices would refuse the record too, but only after the ceremony. */
  private void checkSuccessor(PlanKey key) {
    Optional<String> problem =
        switch (KeyType.of(ring.swa())) {
          case RSA ->
              key.hasDealer()
                  ? Optional.empty()
                  : Optional.of(
                      "this ring's admin key stays RSA: give it 'bits' in place of 'type', or make a new ring with --no-dealer");
          case ED25519 ->
              key.hasDealer()
                  ? Optional.of(
                      "this ring's admin key has no dealer, and an RSA key would have one: give it 'type = ed25519' in place of 'bits'")
                  : Optional.empty();
        };
    problem.ifPresent(text -> problems.add("key swa: " + text));
  }

  /** Returns true if some agent may not approve for a key of which their device holds a share. */
  private boolean hasSeveralOwners() {
    return ring.keys().stream()
        .filter(key -> !key.deleted())
        .anyMatch(key ->
            key.record().devices().stream()
                .flatMap(device -> ring.agentsOf(device.name()).stream())
                .filter(agent -> ring.policy().equals(AccessPolicy.NONE) || couldOwn(agent))
                .anyMatch(agent -> !agent.keys().contains(key.name())));
  }

  /** Returns true if some person has no say in the admin key, as a tenant's people have none. */
  private boolean hasOutsiders() {
    return ring.policy().people().stream()
        .map(person -> ring.registrations(person.name()))
        .anyMatch(all ->
            all.stream().allMatch(one -> couldOwn(one) && !one.keys().contains(RingRecord.SWA)));
  }

  /** Returns false for those whose keys are limited for another reason than ownership. */
  private boolean couldOwn(Ring.Agent agent) {
    return !ring.revokes(agent)
        && !isInClass(agent.name())
        && ring.policy()
            .machine(agent.name())
            .map(machine -> machine.rules().containsAll(TrialRules.EVERYTHING))
            .orElse(true);
  }

  /** Members of a class approve only for the keys of their class, so never for a new one. */
  private boolean isInClass(String agent) {
    return ring.policy().person(agent).filter(one -> !one.agentClass().isEmpty()).isPresent();
  }

  /** Narrows a machine's keys to those that its rules cover. */
  private Plan.Agent byRules(Plan.Agent agent, List<PlanKey> keys) {
    Optional<AccessPolicy.Machine> machine = ring.policy().machine(agent.name());
    return agent.mayUse(
        keys.stream()
            .filter(key -> agent.keys().contains(key.name()))
            .filter(key ->
                machine.isEmpty()
                    || machine.get().rules().stream().anyMatch(rule -> rule.allowsKey(key.name())))
            .toList());
  }

  private List<Plan.Agent> agents() {
    return ring.record().agents().stream()
        .filter(agent -> ring.agent(agent.name()).filter(one -> !ring.revokes(one)).isPresent())
        .filter(agent -> !isInClass(agent.name()))
        .map(agent -> new Plan.Agent(agent.name(), agent.device(), agent.node(), List.of()))
        .toList();
  }

  private RingBefore before(Set<String> taking, List<Plan.Agent> entitled) {
    RingRecord record = ring.record();
    Set<String> people = entitled.stream().map(Plan.Agent::name).collect(Collectors.toSet());
    return new RingBefore(
        ring.sequence(),
        ring.hash().hex(),
        record.parties().stream()
            .filter(one -> one.role().equals(Role.DEVICE.label()) && taking.contains(one.name()))
            .toList(),
        record.agents().stream().filter(one -> people.contains(one.name())).toList(),
        ring.keys().stream().map(Ring.KeySet::name).toList());
  }
}
