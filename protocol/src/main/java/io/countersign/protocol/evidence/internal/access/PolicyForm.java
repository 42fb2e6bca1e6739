package io.countersign.protocol.evidence.internal.access;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The form of an {@link AccessPolicy}: its entries are unique and bounded, and refer only to what
 * the ring has. It needs only names, so a ceremony applies it before any key exists.
 */
public final class PolicyForm {
  private static final int MAX_TEXT = 128;
  private static final int MAX_PATTERN = 255;
  private static final int MAX_RULES = 64;
  private static final int MAX_LIST = 256;

  private final AccessPolicy policy;
  private final Scope ring;
  private final List<EvidenceException> problems = new ArrayList<>();

  /**
   * The names to which a policy may refer.
   *
   * @param approvers whether each approver is revoked, by name
   * @param keys the devices of each key, by name
   */
  public record Scope(
      Map<String, Boolean> approvers, Set<String> requesters, Map<String, List<String>> keys) {}

  private PolicyForm(AccessPolicy policy, Scope ring) {
    this.policy = policy;
    this.ring = ring;
  }

  /**
   * Returns the first problem of each entry that has one, with the check code {@code ring-record}.
   */
  public static List<EvidenceException> problems(AccessPolicy policy, Scope ring) {
    return problems(policy, policy.people(), ring);
  }

  /** Like {@link #problems(AccessPolicy, Scope)}, for only some of the policy's people. */
  public static List<EvidenceException> problems(
      AccessPolicy policy, List<AccessPolicy.Person> people, Scope ring) {
    PolicyForm form = new PolicyForm(policy, ring);
    form.each("person", people, AccessPolicy.Person::name, form::person);
    form.each("machine", policy.machines(), AccessPolicy.Machine::name, form::machine);
    form.each("requester", policy.requesters(), AccessPolicy.Requester::name, form::requester);
    form.each("key", policy.keys(), AccessPolicy.Key::name, form::key);
    form.each(
        "manufacturer",
        policy.manufacturers(),
        AccessPolicy.Manufacturer::name,
        PolicyForm::manufacturer);
    form.each("class", policy.classes(), AccessPolicy.LocalClass::name, form::localClass);
    return form.problems;
  }

  private <T> void each(String what, List<T> entries, Function<T, String> name, Consumer<T> check) {
    Set<String> names = new HashSet<>();
    for (T entry : entries) {
      try {
        String named = Name.require(what, name.apply(entry));
        require(names.add(named), () -> "the policy lists the " + what + " " + named + " twice");
        check.accept(entry);
      } catch (EvidenceException e) {
        problems.add(e);
      }
    }
  }

  private void person(AccessPolicy.Person person) {
    requireApprover(person.name());
    boolean revoked = ring.approvers().getOrDefault(person.name(), false);
    text("the title of " + person.name(), person.title(), MAX_TEXT);
    String managed = person.agentClass();
    require(
        managed.isEmpty()
            || (revoked && Name.isValid(managed))
            || policy.localClass(managed).isPresent(),
        () ->
            "%s is in the class '%s', which the ring lacks"
                .formatted(person.name(), Name.printable(managed)));
  }

  private void machine(AccessPolicy.Machine machine) {
    String name = machine.name();
    requireApprover(name);
    require(policy.person(name).isEmpty(), name + " is listed as a person and as a machine");
    require(machine.rules().size() <= MAX_RULES, name + " has more than " + MAX_RULES + " rules");
    String whose = "a rule of " + name;
    for (MachineRule rule : machine.rules()) {
      list(whose, "requester", rule.requesters(), ring.requesters()::contains);
      list(whose, "key", rule.keys(), ring.keys()::containsKey);
      list(
          whose,
          "purpose",
          rule.purposes(),
          purpose -> Purposes.KNOWN.contains(purpose) || purpose.equals(Grant.PURPOSE));
      require(rule.names().size() <= MAX_LIST, whose + " has more than " + MAX_LIST + " patterns");
      rule.names().forEach(pattern -> text("a pattern in " + whose, pattern, MAX_PATTERN));
      require(rule.perHour() >= 0, whose + " has a negative hourly limit");
      require(
          !rule.rebuilt()
              || (Rebuilders.PURPOSES.containsAll(rule.purposes())
                  && !rule.allowsKey(RingRecord.SWA)),
          whose
              + " has 'rebuilt', so it may name only the purposes document, cms and jws, and not the key swa");
    }
  }

  private void requester(AccessPolicy.Requester requester) {
    String whose = "the requester " + requester.name();
    require(ring.requesters().contains(requester.name()), "the ring lacks " + whose);
    require(
        requester.person().isEmpty() || ring.approvers().containsKey(requester.person()),
        "%s is linked to '%s', who is not an approver"
            .formatted(whose, Name.printable(requester.person())));
    list(whose, "key", requester.keys(), ring.keys()::containsKey);
  }

  private void key(AccessPolicy.Key settings) {
    String name = settings.name();
    require(ring.keys().containsKey(name), "the ring lacks the key " + name);
    new TreeMap<>(settings.quorums())
        .forEach((device, quorum) -> {
          requireShare(device, name);
          quorum("key " + name + " at " + device, quorum);
        });
    if (name.equals(RingRecord.SWA)) {
      require(
          !settings.ownerConsent(),
          "the admin key swa signs every change, so it takes no owner consent");
      require(
          !settings.veto(),
          "the admin key swa takes no veto: a stolen card could block its own revocation");
    }
  }

  private static void manufacturer(AccessPolicy.Manufacturer maker) {
    String whose = "the manufacturer " + maker.name();
    require(
        maker.certificate().length() <= Enrolment.MAX_CHARS, whose + " has too long a certificate");
    try {
      var _ = RecordKeys.certificate(maker.name(), maker.certificate());
    } catch (EvidenceException e) {
      throw new EvidenceException(
          "ring-record", "the certificate of " + whose + " is not X.509 in DER");
    }
    require(
        !maker.cards().isEmpty() || !maker.devices().isEmpty(), whose + " has no approved model");
    for (List<AccessPolicy.Model> models : List.of(maker.cards(), maker.devices())) {
      list(
          whose,
          "model",
          models.stream().map(AccessPolicy.Model::name).toList(),
          one -> !one.isEmpty());
      for (AccessPolicy.Model model : models) {
        text("a model of " + whose, model.name(), MAX_TEXT);
        text("a standard of " + whose, model.standard(), MAX_TEXT);
        text("a security certificate of " + whose, model.certificate(), Enrolment.MAX_CHARS);
      }
    }
  }

  private void localClass(AccessPolicy.LocalClass managed) {
    String whose = "the class " + managed.name();
    quorum(whose, managed.quorum());
    require(
        !managed.keys().isEmpty() && !managed.keys().contains(RingRecord.SWA),
        whose + " must have at least one key, and never the admin key swa");
    list(whose, "key", managed.keys(), ring.keys()::containsKey);
    managed.keys().forEach(key -> requireShare(managed.device(), key));
  }

  private void requireApprover(String name) {
    require(
        ring.approvers().containsKey(name),
        () -> "the policy lists " + name + ", who is registered at no device");
  }

  private void requireShare(String device, String key) {
    require(
        ring.keys().getOrDefault(key, List.of()).contains(device),
        "'%s' is not a device of key %s".formatted(Name.printable(device), key));
  }

  private static void quorum(String whose, int quorum) {
    require(
        quorum >= KeyRecord.MIN_QUORUM && quorum <= KeyRecord.MAX_QUORUM,
        "the quorum of %s must be %d to %d, got %d"
            .formatted(whose, KeyRecord.MIN_QUORUM, KeyRecord.MAX_QUORUM, quorum));
  }

  private static void list(
      String whose, String what, List<String> names, Predicate<String> exists) {
    require(
        names.size() <= MAX_LIST,
        () -> "%s names more than %d %ss".formatted(whose, MAX_LIST, what));
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      require(
          exists.test(name),
          () -> "%s names the unknown %s '%s'".formatted(whose, what, Name.printable(name)));
      require(
          seen.add(name),
          () -> "%s names the %s '%s' twice".formatted(whose, what, Name.printable(name)));
    }
  }

  private static void text(String what, String text, int most) {
    require(
        text.length() <= most && text.codePoints().noneMatch(Name::isControl),
        () -> what + " must have at most " + most + " characters, and no control characters");
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("ring-record", detail);
    }
  }

  private static void require(boolean holds, Supplier<String> detail) {
    if (!holds) {
      require(false, detail.get());
    }
  }
}
