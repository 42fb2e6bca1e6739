package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.Restoring;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.DueRefresh;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reports for {@code status} the keys that need a refresh, because one is scheduled or their shares
 * may have leaked. A refresh replaces a key's shares and keeps its public key, so that the earlier
 * shares become useless.
 */
public final class RefreshFindings {
  private RefreshFindings() {}

  /**
   * Returns the finding for scheduled refreshes that are due. There is none once all are ordered,
   * because other findings then show their progress.
   */
  public static Optional<Finding> of(Ring ring, Instant now) {
    return DueRefresh.of(ring, now)
        .filter(due ->
            due.keys().stream().anyMatch(key -> ReshareOrder.pending(ring, key, now).isEmpty()))
        .map(due ->
            Finding.of(
                FindingCause.REFRESH_DUE,
                "refresh",
                Finding.State.ADVICE,
                "is due for " + due.text(),
                Cures.refresh(List.of("--all"), "--card", "CARD")));
  }

  /**
   * Finds the keys whose present shares are also on a lost disk, or in files that a former card
   * opens.
   */
  public static Optional<Finding> exposed(Shares shares) {
    Ring ring = shares.ring();
    Set<String> reasons = new LinkedHashSet<>();
    List<String> keys = new ArrayList<>();
    for (Ring.KeySet key : shares.living()) {
      List<String> places =
          shares.holders(key).stream()
              .flatMap(device -> ring.policy().custody().copiesOf(device).stream())
              .flatMap(copy -> exposures(shares.tokensAndBackups(), key, copy).stream())
              .toList();
      boolean isBeingRefreshed = ring.policy().custody().reshare(key.name()).isPresent();
      // A refresh starts from the shares of the parallel mode.
      boolean canBeRefreshed = key.sharing(SigningMode.PARALLEL).isPresent();
      if (!places.isEmpty() && !isBeingRefreshed && canBeRefreshed) {
        reasons.addAll(places);
        keys.add(key.name());
      }
    }
    // Without the admin key, nobody can order a refresh.
    boolean isAdminKeyLost = shares.loss(ring.swa()).isPresent();
    return keys.isEmpty() || isAdminKeyLost
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                FindingCause.SHARES_EXPOSED,
                Wording.of("key", keys),
                Finding.State.ADVICE,
                "the present shares are also " + String.join(", and ", reasons),
                Cures.refresh(keys)));
  }

  /** Returns the places outside its device where a backup has left the present share of a key. */
  private static List<String> exposures(
      TokensAndBackups tokensAndBackups, Ring.KeySet key, Custody.Copy backup) {
    Ring ring = tokensAndBackups.ring();
    List<String> places = new ArrayList<>();
    if (Restoring.postponesRefresh(tokensAndBackups)
        && wasRestoredSinceRefresh(ring, key, backup)) {
      places.add("in the files that %s had before its restore".formatted(backup.party()));
    }
    // The backup must have its new custodians first, so that the new shares are sealed to them.
    CopyState state = CopyState.of(ring, backup);
    boolean isSuperseded = RenewingBackups.renews(backup) && !state.current();
    if (isSuperseded && hasFileWithPresentShare(tokensAndBackups, key, backup)) {
      for (String custodian : state.formerCards()) {
        places.add("in backups that the former card of %s helps to open".formatted(custodian));
      }
    }
    return places;
  }

  /**
   * Returns true if the record lists a restore from this backup that brought back the present
   * share.
   */
  private static boolean wasRestoredSinceRefresh(Ring ring, Ring.KeySet key, Custody.Copy backup) {
    return ring.policy().custody().restores().stream()
        .filter(restore -> restore.copy().equals(backup.id()))
        .anyMatch(restore ->
            RenewingBackups.renews(backup)
                ? restore.id().startsWith(RenewingBackups.restorePrefix(ring, backup.party()))
                : backup.keyIds().containsAll(key.record().families().values()));
  }

  /** Returns true if the backup was last renewed after the key got its present shares. */
  private static boolean hasFileWithPresentShare(
      TokensAndBackups tokensAndBackups, Ring.KeySet key, Custody.Copy backup) {
    return tokensAndBackups
        .receipts()
        .flatMap(receipts -> receipts.lastRenewed(backup))
        .filter(renewed -> !renewed.isBefore(KeyEpochs.since(tokensAndBackups.ring(), key)))
        .isPresent();
  }
}
