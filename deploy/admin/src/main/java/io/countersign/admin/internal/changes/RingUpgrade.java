package io.countersign.admin.internal.changes;

import io.countersign.admin.AdminException;
import io.countersign.protocol.ceremony.internal.ChosenVersion;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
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
 * Runs {@code ring upgrade}: gives requesters their safe settings, and moves the ring to a newer
 * record version.
 *
 * @param operator the person who controls the requester of that name
 * @param bindsKeys true to bind CI tokens to their job's key where the issuer allows
 */
public record RingUpgrade(Optional<String> operator, boolean bindsKeys) {
  private static final String REASON = "it upgrades the ring";

  /**
   * Requests any new settings, and then the version, because the record that moves the version may
   * change nothing else. In this order, {@code status} advises the upgrade until both are done.
   */
  public ChangeResult apply(RingUpdater updater, ChosenVersion target)
      throws IOException, InterruptedException {
    Ring ring = updater.ring();
    int version = Math.max(target.records(), ring.formatVersion());
    if (!settings(ring).changesNothing()) {
      if (ring.formatVersion() < version) {
        RecordReaders.of(updater.session(), updater.folder())
            .require(ring.record(), version, REASON);
        updater.progress("this takes two requests: the requesters' settings, and then the upgrade");
        updater.laterSteps().expect();
      }
      ChangeResult first = updater.apply(this::settings, "the requesters have their new settings");
      if (!first.isDone()) {
        return first;
      }
      updater.laterSteps().neededOnlyIf(false);
    }
    updater.requireVersion(version, REASON);
    Ring before = updater.ring().snapshot();
    updater.summarizeBy(diff -> diff.withVersion(before.formatVersion(), version));
    return updater.apply(RingChange::of, outcome(before, version));
  }

  /** Says what the ring has, and still lacks, after the upgrade to a record version. */
  static String outcome(Ring ring, int version) {
    List<String> lacks = new ArrayList<>();
    if (SafeDefaults.likelyOperator(ring).isPresent()) {
      lacks.add(
          "whoever uses operator counts for their own request (run this again with --operator PERSON)");
    }
    if (!SafeDefaults.unbound(ring).isEmpty()) {
      lacks.add("a stolen GitHub token can ask (run this again with --oidc-bind-key)");
    }
    String later =
        version < ChosenVersion.LATEST.records()
            ? "; --record-version %d adds more, once all nodes and clients run release %s"
                .formatted(ChosenVersion.LATEST.records(), ChosenVersion.LATEST.release())
            : "";
    return lacks.isEmpty()
        ? "the ring has all the protections of a new one" + later
        : "the ring is upgraded, but " + String.join(", and ", lacks) + later;
  }

  RingChange settings(Ring ring) {
    RingChange change = RingChange.of(ring);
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
