package io.countersign.admin.internal.change;

import io.countersign.admin.AdminException;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import io.countersign.protocol.internal.record.Safeguards;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Gives a ring the protections of a new one.
 *
 * @param operator the person who controls the requester of that name
 * @param bindsKeys true to bind CI tokens to their job's key where the issuer allows
 */
public record RingUpgrade(Optional<String> operator, boolean bindsKeys) {
  private static final String REASON = "it upgrades the ring";

  /**
   * The record that moves the version may change nothing else. Settings go first, so that the ring
   * is advised to upgrade until all is done.
   */
  public ChangeResult apply(RingUpdater updater) throws IOException, InterruptedException {
    Ring ring = updater.ring();
    if (!settings(ring).changesNothing()) {
      if (ring.formatVersion() < Versions.DEFAULT_RECORDS) {
        RecordReaders.of(updater.session(), updater.folder())
            .require(ring.record(), Versions.DEFAULT_RECORDS, REASON);
        updater.progress("this takes two requests: the requesters' settings, and then the upgrade");
        updater.laterSteps().expect();
      }
      ChangeResult first = updater.apply(this::settings, "the requesters have their new settings");
      if (!first.isDone()) {
        return first;
      }
      updater.laterSteps().neededOnlyIf(false);
    }
    updater.requireVersion(Versions.DEFAULT_RECORDS, REASON);
    Ring before = updater.ring().snapshot();
    updater.summarizeBy(diff -> diff.withVersion(before.formatVersion(), Versions.DEFAULT_RECORDS));
    return updater.apply(RingChange::of, outcome(before));
  }

  /** Says what the ring has after the upgrade, when {@code status} no longer advises one. */
  static String outcome(Ring ring) {
    List<String> lacks = new ArrayList<>();
    if (Safeguards.likelyOperator(ring).isPresent()) {
      lacks.add(
          "whoever uses operator counts for their own request (run this again with --operator PERSON)");
    }
    if (!Safeguards.unbound(ring).isEmpty()) {
      lacks.add("a stolen GitHub token can ask (run this again with --oidc-bind-key)");
    }
    return lacks.isEmpty()
        ? "the ring has all the protections of a new one"
        : "the ring is upgraded, but " + String.join(", and ", lacks);
  }

  RingChange settings(Ring ring) {
    RingChange change = RingChange.of(ring);
    operator.ifPresent(person -> change.policy(policy -> policy.with(linked(ring, person))));
    if (operator.isPresent() && Safeguards.hasSpare(ring.configuration())) {
      Safeguards.withSelfApproval(change, ring, false);
    }
    if (bindsKeys) {
      Safeguards.unbound(ring)
          .forEach(jobs -> change.policy(policy -> policy.with(bound(ring, jobs))));
    }
    return change;
  }

  private static AccessPolicy.Requester linked(Ring ring, String person) {
    return ring.policy()
        .requester(Safeguards.OPERATOR)
        .filter(rights -> ring.policy().person(person).isPresent())
        .map(
            rights ->
                new AccessPolicy.Requester(rights.name(), person, rights.keys(), rights.oidc()))
        .orElseThrow(
            () ->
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
