package io.countersign.protocol.evidence.internal.change;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.form.Index;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The approvers whom a change can concern. Every other approver has the same registrations and
 * policy entry as before, among the same parties, classes and delegations. A rule that reads only
 * these gives the same result as in the record before.
 */
public final class ChangedApprovers {
  private ChangedApprovers() {}

  /** Returns the names, including those that only one of the configurations has. */
  public static Set<String> between(Configuration before, Configuration after) {
    AccessPolicy was = before.policy();
    AccessPolicy is = after.policy();
    if (!before.record().parties().equals(after.record().parties())
        || !was.classes().equals(is.classes())
        || !was.delegations().equals(is.delegations())) {
      Set<String> names = all(after);
      names.addAll(all(before));
      return names;
    }
    Set<String> names =
        differing(before.record().agents(), after.record().agents(), RingRecord.AgentEntry::name);
    names.addAll(differing(was.people(), is.people(), AccessPolicy.Person::name));
    names.addAll(differing(was.machines(), is.machines(), AccessPolicy.Machine::name));
    return names;
  }

  /** Returns every name that has a registration or an approver's policy entry. */
  public static Set<String> all(Configuration content) {
    Set<String> names = new LinkedHashSet<>();
    content.record().agents().forEach(agent -> names.add(agent.name()));
    content.policy().people().forEach(person -> names.add(person.name()));
    content.policy().machines().forEach(machine -> names.add(machine.name()));
    return names;
  }

  /** Returns the names at all positions where two lists differ. */
  static <T> Set<String> differing(List<T> before, List<T> after, Function<T, String> name) {
    Set<String> names = new LinkedHashSet<>();
    for (int at : Index.differing(before, after)) {
      names.add(name.apply(after.get(at)));
      if (at < before.size()) {
        names.add(name.apply(before.get(at)));
      }
    }
    before
        .subList(Math.min(before.size(), after.size()), before.size())
        .forEach(entry -> names.add(name.apply(entry)));
    return names;
  }
}
