package io.countersign.protocol.evidence.internal.change;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.form.Index;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the keys to which a change can give other access. For every other key, approvers, quorums,
 * requesters and settings are the same before and after, so comparing them would find nothing.
 */
public final class AffectedKeys {
  private AffectedKeys() {}

  /**
   * Returns undeleted keys of the later configuration. These are all of them, unless only
   * registrations, people and key entries changed.
   */
  public static List<KeyRecord> of(Configuration before, Configuration after) {
    return find(before, after, true);
  }

  /** Like {@link #of}, for a comparison that does not read when cards expire. */
  public static List<KeyRecord> ignoringExpiry(Configuration before, Configuration after) {
    return find(before, after, false);
  }

  private static List<KeyRecord> find(
      Configuration before, Configuration after, boolean expiryCounts) {
    List<RingRecord.AgentEntry> were = before.record().agents();
    List<RingRecord.AgentEntry> are = after.record().agents();
    AccessPolicy was = before.policy();
    AccessPolicy is = after.policy();
    if (are.size() < were.size()
        || !before.record().parties().equals(after.record().parties())
        || !withoutPeople(was).equals(withoutPeople(is))) {
      return after.keyRecords();
    }
    Set<String> affected = new HashSet<>();
    // A resharing also entitles approvers who have no right yet.
    is.custody().reshares().forEach(order -> affected.add(order.key()));
    Set<String> people =
        ChangedApprovers.differing(was.people(), is.people(), AccessPolicy.Person::name);
    for (int at = 0; at < are.size(); at++) {
      RingRecord.AgentEntry agent = are.get(at);
      RingRecord.AgentEntry old = at < were.size() ? were.get(at) : agent;
      if (at >= were.size()
          || (!Objects.equals(old, agent)
              && (expiryCounts || !old.until(agent.notAfter()).equals(agent)))
          || (people.contains(agent.name()) && was.kind(agent.name()) != is.kind(agent.name()))) {
        if (holdsRole(is, old) || holdsRole(is, agent)) {
          return after.keyRecords();
        }
        affected.addAll(old.keys());
        affected.addAll(agent.keys());
      }
    }
    List<RingRecord.KeyEntry> known = before.record().keys();
    List<RingRecord.KeyEntry> keys = after.record().keys();
    for (int at : Index.differing(known, keys)) {
      affected.add(keys.get(at).metadata().name());
    }
    return after.keyRecords().stream().filter(key -> affected.contains(key.name())).toList();
  }

  private static boolean holdsRole(AccessPolicy policy, RingRecord.AgentEntry agent) {
    return !policy.delegations().rolesOf(agent.name()).isEmpty();
  }

  private static AccessPolicy withoutPeople(AccessPolicy all) {
    return new AccessPolicy(
        List.of(),
        all.machines(),
        all.requesters(),
        all.keys(),
        all.manufacturers(),
        all.classes(),
        all.limits(),
        all.custody(),
        all.delegations(),
        all.services(),
        all.software());
  }
}
