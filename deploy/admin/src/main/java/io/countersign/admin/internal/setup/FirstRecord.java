package io.countersign.admin.internal.setup;

import static io.countersign.assessment.internal.facts.RecommendedRing.CI_REQUESTER;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.BackupPlan;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.member.OidcRequester;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.internal.text.Printable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Drafts the first change to a new recommended ring. It adds what the key ceremony's configuration
 * (record 0) lacks: the requester for CI jobs, self-renewing backups, and reminders to refresh the
 * key shares.
 *
 * <p>It proposes only what the ring has never had. So a repeated set-up follows a corrected ring
 * file, and does not undo the team's later changes. The exception is the CI repository, which is
 * always corrected, because a wrong one's jobs may be a stranger's.
 *
 * @param earlier the access policy of each configuration record so far
 */
record FirstRecord(SetupBlock setup, List<AccessPolicy> earlier) {

  static FirstRecord of(SetupBlock setup, Session session)
      throws IOException, InterruptedException {
    List<String> texts = RecordSync.texts(session);
    Ring ring = Ring.pinned(texts.get(0), session.ring().genesis());
    List<AccessPolicy> policies = new ArrayList<>(List.of(ring.policy()));
    for (String text : texts.subList(1, texts.size())) {
      ring.take(ring.next(text));
      policies.add(ring.policy());
    }
    return new FirstRecord(setup, policies);
  }

  private Stream<AccessPolicy> history(Ring ring) {
    return Stream.concat(earlier.stream(), Stream.of(ring.policy()));
  }

  /** Checks the parts that will be proposed, since the ring file may have been edited. */
  void review(Ring ring, List<String> keys, Listener listener) throws InterruptedException {
    if (ciRequesterToPropose(ring, keys).isPresent()) {
      SetupBlock.Ci ci = setup.ci().orElseThrow();
      ciIdentity(ring)
          .filter(old -> !acceptsRepository(old, ci))
          .ifPresent(old ->
              listener.progress(
                  "requester %s accepts %s until this change is approved: it gets the id %s in their place"
                      .formatted(CI_REQUESTER, describeJobs(old), ci.id())));
      new CiLookup(listener).check(ci);
    }
    if (neverBackedUp(ring).isEmpty()) {
      requireCustodians(ring);
    } else {
      SetupReview.outsiders(setup, ring.policy()).forEach(listener::progress);
    }
  }

  /** Returns a line for each part in which the ring stays different from the set-up. */
  List<String> differences(Ring ring, List<String> keys) {
    List<String> lines = new ArrayList<>();
    Optional<OidcIdentity> ciRequester = ciIdentity(ring);
    if (setup.ci().isEmpty()) {
      ciRequester.ifPresent(old ->
          lines.add(
              "the set-up names no repository, but requester %s still accepts %s. To end that: countersign member revoke %1$s"
                  .formatted(CI_REQUESTER, describeJobs(old))));
    } else if (ciRequester.isEmpty()) {
      lines.add(
          "%s is revoked or is no CI requester, so the repository's jobs cannot ask: see docs/reference/ci-jobs.md"
              .formatted(CI_REQUESTER));
    } else if (!allowedKeys(ring.policy()).containsAll(keys)) {
      lines.add(
          "a release key was taken from requester %s: see 'countersign member rights %1$s'"
              .formatted(CI_REQUESTER));
    }
    List<String> withoutBackup = nodesWithoutBackup(ring);
    if (!setup.custodians().isEmpty() && !withoutBackup.isEmpty()) {
      lines.add(
          "the backups of %s were removed: 'countersign backup --renew' adds them again"
              .formatted(String.join(", ", withoutBackup)));
    }
    List<String> rescheduled =
        liveKeys(ring)
            .filter(key -> refreshSeconds(ring.policy(), key) != setup.refresh().toSeconds())
            .toList();
    if (!rescheduled.isEmpty()) {
      lines.add(
          "the reminders to refresh %s were changed or removed: 'countersign key refresh --every' sets them"
              .formatted(String.join(", ", rescheduled)));
    }
    return lines;
  }

  /**
   * Has the change approved and applied.
   *
   * @param keys the keys that CI jobs may use
   */
  ChangeResult apply(RingUpdater updater, List<String> keys)
      throws IOException, InterruptedException {
    RingChange change = change(updater.ring(), keys);
    return updater.apply(current -> change, "the ring is set up");
  }

  RingChange change(Ring ring, List<String> keys) throws IOException, InterruptedException {
    RingChange change = RingChange.of(ring);
    Optional<OidcRequester> ciRequester = ciRequesterToPropose(ring, keys);
    if (ciRequester.isPresent()) {
      ciRequester.get().addTo(change, ring);
    }
    backups(ring).forEach(copy -> change.custody(custody -> custody.with(copy)));
    long every = setup.refresh().toSeconds();
    for (String key : liveKeys(ring).toList()) {
      // The set-up's own keys get its interval once. Any other key keeps one that it has ever had.
      boolean isSetupKey = key.equals(RingRecord.SWA) || keys.contains(key);
      boolean wasScheduled =
          history(ring)
              .mapToLong(policy -> refreshSeconds(policy, key))
              .anyMatch(seconds -> isSetupKey ? seconds == every : seconds != 0);
      if (!wasScheduled) {
        change.custody(all -> all.with(new Custody.Storage(key, all.unlock(key), every)));
      }
    }
    return change;
  }

  private static Stream<String> liveKeys(Ring ring) {
    return ring.keys().stream().filter(key -> !key.deleted()).map(Ring.KeySet::name);
  }

  private static long refreshSeconds(AccessPolicy policy, String key) {
    return policy.custody().storage(key).refreshEvery();
  }

  /** Returns the CI requester to propose, if it is missing or differs. A revoked one stays so. */
  Optional<OidcRequester> ciRequesterToPropose(Ring ring, List<String> keys) {
    if (setup.ci().isEmpty()) {
      return Optional.empty();
    }
    SetupBlock.Ci ci = setup.ci().get();
    if (ring.party(CI_REQUESTER).isEmpty()) {
      return Optional.of(requester(ci, keys));
    }
    List<String> added =
        keys.stream()
            .filter(key -> history(ring).noneMatch(policy -> allowedKeys(policy).contains(key)))
            .toList();
    List<String> all = Stream.concat(allowedKeys(ring.policy()).stream(), added.stream()).toList();
    return ciIdentity(ring)
        .filter(old -> !acceptsRepository(old, ci) || !added.isEmpty())
        .map(old -> corrected(old, ci, all));
  }

  /**
   * Returns the CI requester with the right repository. It keeps the claims that the team has
   * added, unless the issuer or the CI system has changed.
   */
  private static OidcRequester corrected(OidcIdentity old, SetupBlock.Ci ci, List<String> keys) {
    if (!old.issuer().equals(ci.issuer()) || !old.claims().containsKey(idClaim(ci))) {
      return requester(ci, keys);
    }
    Map<String, String> claims = new TreeMap<>(old.claims());
    claims.put(idClaim(ci), ci.id());
    return new OidcRequester(
        CI_REQUESTER,
        ci.issuer(),
        Optional.empty(),
        Optional.empty(),
        claims.entrySet().stream().map(claim -> claim.getKey() + "=" + claim.getValue()).toList(),
        Optional.empty(),
        "",
        keys);
  }

  private static Optional<OidcIdentity> ciIdentity(Ring ring) {
    return JobRequests.identity(ring.policy(), CI_REQUESTER)
        .filter(any -> !ring.revokes(CI_REQUESTER));
  }

  private static List<String> allowedKeys(AccessPolicy policy) {
    return policy.requester(CI_REQUESTER).map(AccessPolicy.Requester::keys).orElse(List.of());
  }

  private static boolean acceptsRepository(OidcIdentity identity, SetupBlock.Ci ci) {
    return identity.issuer().equals(ci.issuer())
        && ci.id().equals(identity.claims().get(idClaim(ci)));
  }

  private static String idClaim(SetupBlock.Ci ci) {
    return switch (ci.system()) {
      case GITHUB -> "repository_id";
      case GITLAB -> "project_id";
    };
  }

  private static String describeJobs(OidcIdentity identity) {
    return Printable.of("tokens of " + identity.issuer() + " with " + identity.claims());
  }

  static OidcRequester requester(SetupBlock.Ci ci, List<String> keys) {
    List<String> claims =
        switch (ci.system()) {
          case GITHUB -> List.of(idClaim(ci) + "=" + ci.id(), "ref=refs/tags/*");
          case GITLAB -> List.of(idClaim(ci) + "=" + ci.id(), "ref_type=tag", "ref_protected=true");
        };
    return new OidcRequester(
        CI_REQUESTER,
        ci.issuer(),
        Optional.empty(),
        Optional.empty(),
        claims,
        Optional.of(ci.system() == SetupBlock.CiSystem.GITHUB),
        "",
        keys);
  }

  /**
   * Returns the nodes for which the ring lists no backup. Requesters need none, because any
   * person's card can replace one.
   */
  static List<String> nodesWithoutBackup(Ring ring) {
    return ring.parties().stream()
        .filter(party -> !party.revoked())
        .filter(party -> !Set.of(Role.REQUESTER, Role.SATELLITE).contains(party.role()))
        .map(Ring.Party::name)
        .filter(name -> ring.policy().custody().copiesOf(name).isEmpty())
        .toList();
  }

  private List<String> neverBackedUp(Ring ring) {
    return nodesWithoutBackup(ring).stream()
        .filter(node -> history(ring).allMatch(policy -> policy.custody().copiesOf(node).isEmpty()))
        .toList();
  }

  /**
   * Refuses custodians who were corrected after the backups were approved. A new backup alone would
   * hide that the earlier custodians can still open the files that exist.
   */
  private void requireCustodians(Ring ring) {
    // The enrolment file of an outsider may be gone by the time that a finished set-up is repeated.
    if (setup.custodians().isEmpty()
        || setup.custodians().stream()
            .anyMatch(
                custodian -> !Name.isValid(custodian) && Files.notExists(Path.of(custodian)))) {
      return;
    }
    Set<String> wanted = new TreeSet<>();
    setup
        .custodians()
        .forEach(custodian ->
            wanted.add(
                Name.isValid(custodian)
                    ? custodian
                    : SetupBlock.card(custodian, ring.policy()).name()));
    List<Set<String>> approved =
        history(ring)
            .flatMap(policy -> policy.custody().copies().stream())
            .filter(RenewingBackups::renews)
            .<Set<String>>map(copy ->
                new TreeSet<>(copy.custodians().stream().map(Custody.Custodian::name).toList()))
            .toList();
    if (!approved.isEmpty() && !approved.contains(wanted)) {
      throw new AdminException(
          Reason.LOCAL,
          "the ring's backups were approved for the custodians %s, but setup.custodians names %s. Correct the ring file, or name the new ones with 'countersign backup --all --renew --custodians', end the old backups with 'countersign backup forget', and repeat this command"
              .formatted(
                  String.join(", ", approved.get(approved.size() - 1)), String.join(", ", wanted)));
    }
  }

  private List<Custody.Copy> backups(Ring ring) throws IOException {
    List<String> nodes = neverBackedUp(ring);
    if (nodes.isEmpty() || setup.custodians().isEmpty()) {
      return List.of();
    }
    // The review has already shown the fingerprints of the outside custodians' cards.
    return new BackupPlan(
            nodes,
            setup.custodians(),
            Optional.of(RecommendedRing.CUSTODIANS_NEEDED),
            Optional.empty(),
            /* hot= */ false,
            /* renew= */ true)
        .copies(ring, BackupPlan.WordsCheck.NONE);
  }
}
