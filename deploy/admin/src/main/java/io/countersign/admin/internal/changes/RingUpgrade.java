package io.countersign.admin.internal.changes;

import io.countersign.admin.AdminException;
import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import io.countersign.protocol.internal.record.SafeDefaults;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Runs {@code ring upgrade}: gives machines explicit rules and requesters their safe settings, and
 * moves the ring to the newest record version.
 *
 * @param operator the person who controls the requester of that name
 * @param bindsKeys true to bind CI tokens to their job's key where the issuer allows
 */
public record RingUpgrade(Optional<String> operator, boolean bindsKeys) {
  /**
   * Requests any new settings, and then the version, because the record that moves the version may
   * change nothing else. In this order, {@code status} advises the upgrade until both are done.
   *
   * @param confirmed nodes that the operator knows to be upgraded, or gone for good
   */
  public ChangeResult apply(RingUpdater updater, List<String> confirmed)
      throws IOException, InterruptedException {
    int from = updater.ring().formatVersion();
    RecordReaders readers = RecordReaders.of(updater.session(), updater.folder());
    readers.confirm(updater.ring(), confirmed);
    if (from < Versions.RECORDS) {
      readers.require(updater.ring());
    }
    // The operator confirms once, so the first summary names the upgrade too.
    updater.summarizeBy(diff -> diff.withVersion(from, Versions.RECORDS));
    if (!settings(updater.ring()).changesNothing()) {
      if (from < Versions.RECORDS) {
        updater.progress("this takes two requests: the members' settings, and then the upgrade");
        updater.laterSteps().expect();
      }
      // The settings may need a key's consent.
      updater.raiseTo(Feature.VOTED_CONSENTS.version());
      ChangeResult first = updater.apply(this::settings, "the members have their new settings");
      if (!first.isDone()) {
        return first;
      }
      updater.laterSteps().neededOnlyIf(false);
    }
    updater.raiseTo(Versions.RECORDS);
    return updater.apply(RingChange::of, outcome(updater.ring()));
  }

  /** Says what the ring has, and still lacks, after the upgrade. */
  static String outcome(Ring ring) {
    List<String> lacks = new ArrayList<>();
    if (SafeDefaults.likelyOperator(ring).isPresent()) {
      lacks.add(
          "whoever uses operator counts for their own request (run this again with --operator PERSON)");
    }
    if (!SafeDefaults.unbound(ring).isEmpty()) {
      lacks.add("a stolen GitHub token can ask (run this again with --oidc-bind-key)");
    }
    return "the ring has records of version %d%s; see 'countersign ring protections'"
        .formatted(
            Versions.RECORDS, lacks.isEmpty() ? "" : ", but " + String.join(", and ", lacks));
  }

  RingChange settings(Ring ring) {
    RingChange change = RingChange.of(ring);
    if (ring.formatVersion() < Versions.RECORDS) {
      change.policy(policy -> withExplicitRules(ring, policy));
    }
    operator.ifPresent(person -> change.policy(policy -> policy.with(linked(ring, person))));
    if (operator.isPresent() && SafeDefaults.hasSpare(ring.configuration())) {
      SafeDefaults.withSelfApproval(change, ring, false);
    }
    if (bindsKeys) {
      SafeDefaults.unbound(ring)
          .forEach(jobs -> change.policy(policy -> policy.with(bound(ring, jobs))));
    }
    return change;
  }

  /** Gives each machine without rules those that allow what it approves now. */
  private static AccessPolicy withExplicitRules(Ring ring, AccessPolicy policy) {
    List<MachineRule> rules = TrialRules.implicit(policy);
    AccessPolicy explicit = policy;
    for (String name : ring.record().cards().keySet()) {
      if (policy.kind(name) == AgentKind.MACHINE
          && policy.machine(name).isEmpty()
          && ring.agent(name).filter(ring::revokes).isEmpty()) {
        explicit = explicit.with(new AccessPolicy.Machine(name, rules, ""));
      }
    }
    return explicit;
  }

  private static AccessPolicy.Requester linked(Ring ring, String person) {
    return ring.policy()
        .requester(SafeDefaults.OPERATOR)
        .filter(rights -> ring.policy().person(person).isPresent())
        .map(rights ->
            new AccessPolicy.Requester(rights.name(), person, rights.keys(), rights.oidc()))
        .orElseThrow(() ->
            new AdminException(
                AdminException.Reason.LOCAL,
                "--operator takes one of the ring's people, and needs a requester named operator: see 'countersign member list'"));
  }

  private static AccessPolicy.Requester bound(Ring ring, AccessPolicy.Requester jobs) {
    OidcIdentity old = Objects.requireNonNull(jobs.oidc());
    Map<String, String> claims = new TreeMap<>(old.claims());
    Map.Entry<String, String> binding = JobCredential.keyBinding(ring.genesis());
    claims.put(binding.getKey(), binding.getValue());
    return new AccessPolicy.Requester(
        jobs.name(),
        jobs.person(),
        jobs.keys(),
        new OidcIdentity(old.issuer(), old.keys(), claims));
  }
}
