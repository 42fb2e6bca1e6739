package io.countersign.admin.internal.changes;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Versions;
import java.io.IOException;

/**
 * Keeps a change at the ring's own version of records, and refuses one that needs a later version.
 * Besides {@link RingUpgrade}, two kinds of change may write a later one:
 *
 * <ul>
 *   <li>one that an earlier release has begun, because devices may be bound to its record;
 *   <li>a renewal or a restore, because the ring may be unable to sign its upgrade until then.
 * </ul>
 */
final class DraftVersion {
  private final Drafts drafts;
  private final int maxBytes;
  private int neededByCommand = RingRecord.VERSION;
  private int upgradeTarget = RingRecord.VERSION;

  /**
   * @param maxBytes the size of the longest record that can be signed
   */
  DraftVersion(Drafts drafts, int maxBytes) {
    this.maxBytes = maxBytes;
    this.drafts = drafts;
  }

  /** Lets the following changes move the ring to a version. */
  void raiseTo(int version) {
    upgradeTarget = version;
  }

  /** Returns true if a record is due even if it changes nothing but the version. */
  boolean upgrades(Ring ring) {
    return Versions.isUpgrade(ring.formatVersion(), upgradeTarget);
  }

  /** Refuses unless the ring has a version. If a change is begun, {@link #of} decides. */
  void require(Ring ring, int version) throws IOException {
    if (version > ring.formatVersion() && !drafts.hasOpen(ring)) {
      throw needsUpgrade(ring, version);
    }
    neededByCommand = Math.max(neededByCommand, version);
  }

  /**
   * Returns the version in which a change is written.
   *
   * @throws AdminException if the ring must be upgraded first
   */
  int of(Ring ring, Configuration content) throws IOException {
    int stored = drafts.version(ring, content);
    boolean isBegun = stored != 0;
    boolean restores =
        !content.policy().custody().restores().equals(ring.policy().custody().restores());
    int minimum = Math.max(Math.max(neededByCommand, upgradeTarget), stored);
    // In an earlier version, a consent does not prove that the devices voted for it.
    if (ring.formatVersion() < Feature.VOTED_CONSENTS.version()
        && !OwnerConsent.needed(ring, content).isEmpty()) {
      minimum = Math.max(minimum, Feature.VOTED_CONSENTS.version());
    }
    // In an earlier version, new shares would leave a stolen copy of a device useful.
    if (!isBegun && !restores && allowsResharing(ring, content)) {
      minimum = Math.max(minimum, Feature.CONTINUITY_KEYS.version());
    }
    int version = RecordDraft.of(ring, content, minimum, maxBytes).version();
    if (version > Math.max(ring.formatVersion(), upgradeTarget)
        && !(isBegun || restores || Renewal.onlyRenews(ring, content))) {
      throw needsUpgrade(ring, version);
    }
    return version;
  }

  private static boolean allowsResharing(Ring ring, Configuration content) {
    Custody was = ring.policy().custody();
    Custody is = content.policy().custody();
    return !was.reshares().containsAll(is.reshares())
        || is.keys().stream().anyMatch(key -> key.refreshEvery() != 0 && !was.keys().contains(key));
  }

  private static AdminException needsUpgrade(Ring ring, int version) {
    return new AdminException(
        Reason.REFUSED,
        "this change needs records of version %d, and ring %s has version %d: run 'countersign ring upgrade' first"
            .formatted(version, ring.name(), ring.formatVersion()));
  }
}
