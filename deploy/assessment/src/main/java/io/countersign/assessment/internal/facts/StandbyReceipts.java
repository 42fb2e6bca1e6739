package io.countersign.assessment.internal.facts;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import java.time.Duration;
import java.time.Instant;

/**
 * Tells from their signed receipts whether hot standbys are current. A hot standby is a spare host
 * that keeps a copy of a signing device, and confirms that every minute.
 */
public record StandbyReceipts(Ring ring, CopyReceipts receipts, Instant now) {
  private static final Duration STALE_AFTER = Duration.ofMinutes(5);

  /**
   * Returns a hot standby as current or stale, by the age of its last receipt. Returns anything
   * else unchanged: a backup, and a standby that is already outdated or has never reported.
   */
  public CopyState judge(CopyState copy) {
    return ring.policy()
        .custody()
        .copy(copy.id())
        .filter(one -> HotStandbys.isHot(one) && copy.current())
        .flatMap(receipts::lastRenewed)
        .map(last ->
            last.isBefore(now.minus(STALE_AFTER))
                ? copy.with(CopyState.STALE, "has not confirmed a current copy since " + last)
                : copy.with(CopyState.CURRENT, ""))
        .orElse(copy);
  }
}
