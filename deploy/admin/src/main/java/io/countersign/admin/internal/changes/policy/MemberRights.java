package io.countersign.admin.internal.changes.policy;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.session.DelegationIds;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.findings.OrphanFindings;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The operations that set or end what a ring's members may do. */
public final class MemberRights {
  private MemberRights() {}

  /**
   * Revokes a party, or an approver with their requesters. It is done once no key could sign
   * without the revocation.
   */
  public static ChangeResult revoke(RingUpdater updater, String name)
      throws IOException, InterruptedException {
    ChangeResult result =
        updater.apply(
            ring -> updater.linkedRequesters().end(Changes.revoke(ring, name), name::equals),
            validShares(updater.ring(), name),
            name + " is revoked");
    if (result.isDone()) {
      validShares(updater.ring(), name).forEach(updater::progress);
      for (Finding left : OrphanFindings.afterRevoking(updater.ring(), name)) {
        updater.progress("warning: " + left.subject() + " " + left.sentence());
      }
    }
    return result;
  }

  /** Returns a warning if the name is that of a device whose shares a revocation leaves valid. */
  static List<String> validShares(Ring ring, String name) {
    List<String> keys = Names.heldBy(ring, name, Names.activeKeys(ring));
    return keys.isEmpty()
        ? List.of()
        : List.of(
            "warning: a revocation leaves the shares that %1$s has of %2$s valid. To make them useless, run 'countersign device remove %1$s', or 'countersign device replace %1$s --with NEW'"
                .formatted(name, Names.listed(keys)));
  }

  /** Revokes a delegation, named by its id or a unique prefix of it. */
  public static ChangeResult revokeDelegation(RingUpdater updater, String id)
      throws IOException, InterruptedException {
    String whole =
        id.matches("[0-9a-f]{64}")
            ? id
            : DelegationIds.one(id, updater.session().api().delegations(), DelegationView::id).id();
    return updater.apply(
        ring -> RingChange.of(ring).policy(policy -> policy.delegations(all -> all.revoke(whole))),
        "delegation " + whole + " is revoked");
  }

  /** Sets a key's quorum at some of its devices, or at all if none is named. */
  public static ChangeResult setQuorum(
      RingUpdater updater, String key, int quorum, List<String> devices)
      throws IOException, InterruptedException {
    return updater.apply(
        ring -> PolicyChanges.quorum(ring, key, quorum, devices),
        "key %s needs %d approvals at %s"
            .formatted(key, quorum, devices.isEmpty() ? "each device" : Names.listed(devices)));
  }

  /** Returns true for a requester or service, and false for an approver. Any other name fails. */
  public static boolean isRequester(Ring ring, String name) {
    List<String> known = new ArrayList<>(ring.record().cards().keySet());
    ring.submitters().forEach(party -> known.add(party.name()));
    return ring.agent(Names.one(ring, "approver or requester", name, known)).isEmpty();
  }
}
