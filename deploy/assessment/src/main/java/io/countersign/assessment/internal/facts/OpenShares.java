package io.countersign.assessment.internal.facts;

import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.wire.LockState;
import java.util.List;

/**
 * Tells from the devices' reports which shares are open, and which are locked: encrypted until
 * enough approvers' cards open them.
 */
public final class OpenShares {
  private OpenShares() {}

  /** Returns true if too few of a lock's cards are in force to open it. */
  public static boolean isLost(LocksView.Share share) {
    return share.state().equals(LockState.LOCKED) && share.agents().size() < share.need();
  }

  /**
   * Returns a share as a signing request finds it. With {@code unlock = arming}, a share that is
   * held open only for a resharing is still locked.
   */
  public static LocksView.Share forSigning(Ring ring, LocksView.Share share) {
    return share.state().equals(LockState.HELD)
            && ring.policy().custody().unlock(share.key()).equals(Custody.Storage.ARMING)
        ? new LocksView.Share(
            share.key(),
            share.device(),
            LockState.LOCKED,
            share.need(),
            share.agents(),
            share.problem())
        : share;
  }

  /** Returns true if a key is locked, and too few of its shares are open to sign. */
  public static boolean areTooFew(Ring ring, LocksView locks, String key) {
    List<String> states =
        locks.shares().stream()
            .filter(share -> share.key().equals(key))
            .map(LocksView.Share::state)
            .toList();
    long open = states.stream().filter(List.of(LockState.HELD, LockState.ARMED)::contains).count();
    return states.contains(LockState.LOCKED)
        && open < ring.key(key).orElseThrow().record().threshold();
  }

  /**
   * Returns the devices that an unlock request for a key must name. A share that is held open for
   * one order is still locked for a later one, which only that order's waits show.
   */
  public static List<String> toUnlock(LocksView locks, List<CustodyView.Order> orders, String key) {
    List<String> awaited =
        orders.stream()
            .filter(
                order -> order.key().equals(key) && !order.phase().equals(CustodyView.COMMITTING))
            .flatMap(order -> order.waitingFor().stream())
            .filter(wait -> wait.reason().equals("locked"))
            .map(CustodyView.Wait::device)
            .toList();
    return locks.shares().stream()
        .filter(share -> share.key().equals(key) && !isLost(share))
        .filter(share ->
            share.state().equals(LockState.LOCKED)
                || (share.state().equals(LockState.HELD) && awaited.contains(share.device())))
        .map(LocksView.Share::device)
        .toList();
  }

  /** Like {@link #areTooFew} for the admin key, among the devices that sign automatic records. */
  public static boolean areTooFewToCommit(Ring ring, LocksView locks) {
    List<String> signers = AutomaticRecord.signers(ring);
    return areTooFew(
        ring,
        new LocksView(
            locks.shares().stream().filter(share -> signers.contains(share.device())).toList()),
        RingRecord.SWA);
  }
}
