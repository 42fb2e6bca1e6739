package io.countersign.assessment.internal.facts;

import io.countersign.assessment.internal.Wording;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.node.DeviceToken;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks, before a change of devices is proposed, that it gives up no key that can still be saved.
 *
 * <p>A device's secrets may be encrypted under a PKCS#11 token (an HSM or TPM). If that token
 * fails, the device still signs from memory, so it looks healthy. But after a restart its share of
 * a key exists only in a backup, and a key is lost with fewer shares than its threshold.
 */
public final class SavedShares {
  private final Ring ring;
  private final Shares shares;
  private final List<CopyState> backups;
  private final List<String> devicesWithFailedToken;

  /** Creates the check. The facts must include the coordinator's reports. */
  public SavedShares(Facts facts) {
    Facts.Reports reports = facts.reports().orElseThrow();
    this.ring = facts.ring();
    this.shares = new Shares(ring, reports.status(), reports.locks());
    this.backups = facts.receipts().isPresent() ? facts.copies() : CopyState.all(ring);
    this.devicesWithFailedToken =
        facts.deviceTokens().stream()
            .filter(TokensAndBackups::hasFailed)
            .map(DeviceToken::device)
            .toList();
  }

  /**
   * Returns the reason against a change that leaves a key too few shares that survive a restart.
   * There is no objection if the key has too few already, because new devices are then its only
   * rescue.
   */
  public Optional<String> objection(Configuration after) {
    List<String> revoked =
        after.record().parties().stream()
            .filter(party -> party.revoked())
            .map(party -> party.name())
            .toList();
    List<Ring.KeySet> endangered =
        shares.living().stream()
            .filter(key -> losesByRevoking(key, revoked) || losesByResharing(key, after))
            .toList();
    return endangered.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the token fails at %s, so this would leave %s with too few shares that outlast a restart"
                .formatted(Wording.list(devicesWithFailedToken), Wording.keys(endangered)));
  }

  /**
   * Returns true if enough shares may survive a restart now, and too few are sure to survive one
   * once these devices are revoked. An unconfirmed backup counts before but not after: it may still
   * be on its host, so it is neither given up nor relied on.
   */
  private boolean losesByRevoking(Ring.KeySet key, List<String> revoked) {
    if (Collections.disjoint(shares.holders(key), devicesWithFailedToken)) {
      return false;
    }
    Set<String> survivingBefore = mayKeepShare(key);
    survivingBefore.removeIf(device -> revoked.contains(device) && isPresumedLost(key, device));
    if (Collections.disjoint(survivingBefore, revoked)) {
      return false; // The change gives up no share that could be saved.
    }
    Set<String> survivingAfter = new HashSet<>(survivingBefore);
    survivingAfter.removeAll(revoked);
    survivingAfter.removeIf(device -> reliesOnUnconfirmedBackup(key, device));
    int threshold = key.record().threshold();
    return survivingBefore.size() >= threshold && survivingAfter.size() < threshold;
  }

  /**
   * Returns true if the change orders new shares, and too few of their devices have a working
   * token. New shares outdate the backups, and a device cannot renew its backup without its token.
   */
  private boolean losesByResharing(Ring.KeySet key, Configuration after) {
    Optional<Custody.Reshare> order = after.policy().custody().reshare(key.name());
    boolean wasOrderedBefore = ring.policy().custody().reshare(key.name()).isPresent();
    if (order.isEmpty() || wasOrderedBefore) {
      return false;
    }
    int survivingBefore = mayKeepShare(key).size();
    long survivingAfter =
        order.get().devices().stream()
            .filter(holder -> !devicesWithFailedToken.contains(holder.device()))
            .count();
    return survivingBefore >= key.record().threshold() && survivingAfter < order.get().threshold();
  }

  /** Returns a new set of the devices whose share may survive a restart, on disk or in a backup. */
  private Set<String> mayKeepShare(Ring.KeySet key) {
    Set<String> devices = new HashSet<>(shares.holders(key));
    List<String> missedLastResharing = KeyEpochs.absent(ring, key.name());
    devices.removeAll(missedLastResharing);
    devices.removeIf(device -> isLostOnDisk(key, device) && !shares.isInBackup(key, device));
    return devices;
  }

  private boolean isLostOnDisk(Ring.KeySet key, String device) {
    return devicesWithFailedToken.contains(device) || shares.of(key, device).isBroken();
  }

  /**
   * Returns true if a device is out of reach and has no backup, so revoking it gives up nothing.
   */
  private boolean isPresumedLost(Ring.KeySet key, String device) {
    return shares.of(key, device) == Share.AWAY && !shares.isInBackup(key, device);
  }

  /** Returns true if a device's token has failed, and no backup of its share is confirmed. */
  private boolean reliesOnUnconfirmedBackup(Ring.KeySet key, String device) {
    return devicesWithFailedToken.contains(device)
        && ring.policy().custody().copiesOf(device).stream()
            .filter(listed -> CopyState.usableKeys(ring, listed).contains(key))
            .flatMap(listed -> backups.stream().filter(backup -> backup.id().equals(listed.id())))
            .noneMatch(CopyState::restorable);
  }
}
