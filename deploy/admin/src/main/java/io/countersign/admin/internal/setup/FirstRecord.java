package io.countersign.admin.internal.setup;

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
 * reminders to refresh. It adds only what is missing, so a repeated set-up undoes no later change.
 */
record FirstRecord(SetupBlock setup) {

  /**
   * @param keys those that CI jobs may use
   */
  ChangeResult apply(RingUpdater updater, List<String> keys)
      throws IOException, InterruptedException {
    Ring ring = updater.ring();
    RingChange change = RingChange.of(ring);
    if (setup.ci().isPresent() && ring.party(RecommendedRing.CI_REQUESTER).isEmpty()) {
      requester(setup.ci().get(), keys).addTo(change, ring);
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
    return updater.apply(current -> change, "the ring is set up");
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
  private List<Custody.Copy> backups(Ring ring) throws IOException {
    List<String> nodes =
        ring.parties().stream()
            .filter(party -> !party.revoked())
            .filter(party -> !Set.of(Role.REQUESTER, Role.SATELLITE).contains(party.role()))
            .map(Ring.Party::name)
            .filter(name -> ring.policy().custody().copiesOf(name).isEmpty())
            .toList();
    if (nodes.isEmpty() || setup.custodians().isEmpty()) {
      return List.of();
    }
    // The team has compared the words of outside custodians before the ceremony.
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
