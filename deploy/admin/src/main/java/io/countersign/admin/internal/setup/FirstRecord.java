package io.countersign.admin.internal.setup;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.BackupPlan;
import io.countersign.admin.internal.change.ChangeResult;
import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.member.OidcRequester;
import io.countersign.coordinator.internal.assessment.RecommendedRing;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The one record with all that record 0 cannot hold: the CI requester, renewing backups and
 * reminders to refresh. It adds only what is missing, and never a requester that was revoked.
 */
record FirstRecord(SetupBlock setup) {

  /** Checks the parts that the ring still lacks, since the ring file may have been edited. */
  void review(Ring ring, Listener listener) throws InterruptedException {
    if (addsRequester(ring)) {
      new CiLookup(listener).check(setup.ci().orElseThrow());
    }
    if (!unsaved(ring).isEmpty()) {
      SetupReview.outsiders(setup, ring.policy()).forEach(listener::progress);
    }
  }

  private boolean addsRequester(Ring ring) {
    return setup.ci().isPresent() && ring.party(RecommendedRing.CI_REQUESTER).isEmpty();
  }

  /**
   * @param keys those that CI jobs may use
   */
  ChangeResult apply(RingUpdater updater, List<String> keys)
      throws IOException, InterruptedException {
    RingChange change = change(updater.ring(), keys);
    return updater.apply(current -> change, "the ring is set up");
  }

  RingChange change(Ring ring, List<String> keys) throws IOException, InterruptedException {
    RingChange change = RingChange.of(ring);
    if (addsRequester(ring)) {
      requester(setup.ci().orElseThrow(), keys).addTo(change, ring);
    }
    backups(ring).forEach(copy -> change.custody(custody -> custody.with(copy)));
    for (Ring.KeySet key : ring.keys()) {
      if (!key.deleted() && ReshareOrder.nextRefresh(ring, key).isEmpty()) {
        change.custody(
            all ->
                all.with(
                    new Custody.Storage(
                        key.name(), all.unlock(key.name()), setup.refresh().toSeconds())));
      }
    }
    return change;
  }

  static OidcRequester requester(SetupBlock.Ci ci, List<String> keys) {
    List<String> claims =
        switch (ci.system()) {
          case GITHUB -> List.of("repository_id=" + ci.id(), "ref=refs/tags/*");
          case GITLAB -> List.of("project_id=" + ci.id(), "ref_type=tag", "ref_protected=true");
        };
    return new OidcRequester(
        RecommendedRing.CI_REQUESTER,
        ci.issuer(),
        Optional.empty(),
        Optional.empty(),
        claims,
        Optional.of(ci.system() == SetupBlock.CiSystem.GITHUB),
        "",
        keys);
  }

  /** Requesters get no backup, because any person's card can replace one. */
  private static List<String> unsaved(Ring ring) {
    return ring.parties().stream()
        .filter(party -> !party.revoked())
        .filter(party -> !Set.of(Role.REQUESTER, Role.SATELLITE).contains(party.role()))
        .map(Ring.Party::name)
        .filter(name -> ring.policy().custody().copiesOf(name).isEmpty())
        .toList();
  }

  private List<Custody.Copy> backups(Ring ring) throws IOException {
    List<String> nodes = unsaved(ring);
    if (nodes.isEmpty() || setup.custodians().isEmpty()) {
      return List.of();
    }
    // The review has shown the words of outside custodians.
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
