package io.countersign.admin.internal.backup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.backup.format.BackupHeader;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.form.AttachedConsents;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyState;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Checks backup files against the ring's configuration record, and refuses those that must not be
 * restored. The record lists each backup and standby as a "copy".
 */
public final class Copies {
  private Copies() {}

  /** Returns the line of {@code backup list}. */
  public static String line(CopyState copy) {
    String holders =
        !copy.kind().equals(Custody.Copy.BACKUP)
            ? "on " + copy.custodians().get(0)
            : copy.need() + " of " + String.join(", ", copy.custodians());
    return "%-10s %-7s %s  %s  %s"
        .formatted(copy.party(), copy.kind(), copy.id(), holders, copy.text());
  }

  /** Returns a warning if a scheduled refresh will make a copy of these parties stale. */
  public static Optional<String> nextRefresh(Ring ring, List<String> parties) {
    return parties.stream()
        .flatMap(party -> ring.keysOf(party).stream())
        .flatMap(key -> ReshareOrder.nextRefresh(ring, key).stream())
        .min(Comparator.naturalOrder())
        .map(due ->
            "the refresh that is scheduled for %s outdates these shares: repeat this command then, or daily from a timer, or add --renew"
                .formatted(due));
  }

  /**
   * Returns the record's entry for a verified backup. For a hot standby or a renewing backup, it is
   * that of a cold one with the file's shares.
   *
   * @param partial true to accept one that has the present shares of only some keys
   * @throws AdminException if it must not be restored
   */
  public static Custody.Copy requireRestorable(Ring ring, BackupFile file, boolean partial) {
    return requireCurrent(ring, file, entry(ring, file), partial);
  }

  /** As {@link #requireRestorable}, but the backup may be stale. */
  public static Custody.Copy entry(Ring ring, BackupFile file) {
    BackupHeader header = file.header();
    Custody.Copy copy =
        ring.policy()
            .custody()
            .copy(header.copy())
            .filter(one ->
                one.party().equals(header.party())
                    && one.need() == header.need()
                    && (RenewingBackups.renews(one)
                        || one.custodians().equals(header.custodians())))
            .orElseThrow(() ->
                refused(
                    file,
                    "is not a copy that record %d lists: use a backup of 'countersign backup list'"
                        .formatted(ring.sequence())));
    if (RenewingBackups.renews(copy)) {
      return renewingEntry(file, copy);
    }
    return HotStandbys.isHot(copy) ? standbyEntry(ring, file, copy) : copy;
  }

  /** Returns what a file of a renewing backup holds, according to its own last record. */
  private static Custody.Copy renewingEntry(BackupFile file, Custody.Copy copy) {
    Ring then = KnownRing.sealedAt(file);
    return Optional.of(copy)
        .filter(then.policy().custody().copies()::contains)
        .map(listed -> CopyEntries.sealedAt(then, listed))
        .filter(held -> held.custodians().equals(file.header().custodians()))
        .orElseThrow(() ->
            refused(
                file,
                "is not encrypted to the custodians that its record lists: use another backup"));
  }

  /** Returns what a hot standby's file holds, unless the standby could not take over from it. */
  private static Custody.Copy standbyEntry(Ring ring, BackupFile file, Custody.Copy copy) {
    Ring then = KnownRing.sealedAt(file);
    String device = copy.party();
    if (!then.policy().custody().copies().contains(copy)
        || !HotStandbys.restores(then, device).equals(HotStandbys.restores(ring, device))) {
      throw refused(
          file,
          "is from a former machine of %s: run 'countersign backup seal %s --follow' on its present one"
              .formatted(device, device));
    }
    for (Ring.KeySet key : ring.keysOf(device)) {
      // Without the continuity key, the standby could never get this key's share.
      if (!ring.revokes(device)
          && !KeyEpochs.continuityKey(ring, key.name(), device)
              .equals(KeyEpochs.continuityKey(then, key.name(), device))) {
        throw refused(
            file,
            "is stale, because %s got a new share of key %s since: use a newer file, or replace the device"
                .formatted(device, key.name()));
      }
    }
    return CopyEntries.sealedAt(then, copy);
  }

  private static Custody.Copy requireCurrent(
      Ring ring, BackupFile file, Custody.Copy copy, boolean partial) {
    CopyState view = CopyState.of(ring, copy);
    if (view.state().equals(CopyState.REVOKED)) {
      throw refused(
          file,
          "cannot be restored, because "
              + view.reason()
              + ": add a new member under another name"
              + storeAdvice(ring, file));
    }
    if (view.state().equals(CopyState.STALE)) {
      throw refused(
          file,
          "is stale, because %s: use a newer backup, or replace %s%s"
              .formatted(view.reason(), copy.party(), storeAdvice(ring, file)));
    }
    if (!view.current() && !partial) {
      throw refused(
          file,
          "is partly stale, because %s: use a newer backup, or add --partial to use its other keys"
              .formatted(view.reason()));
    }
    return copy;
  }

  /**
   * Returns a warning for a custodian who is asked to open a copy that is not current.
   *
   * @throws AdminException if its party is revoked, and is no service whose store may be needed
   */
  public static Optional<String> requireRestorable(Ring ring, BackupHeader header) {
    if (ring.revokes(header.party()) && !header.isOfService(ring)) {
      throw new AdminException(
          Reason.REFUSED,
          "%s is revoked, so its backup cannot be restored: release nothing, and tell the ring's administrators"
              .formatted(header.party()));
    }
    Optional<CopyState> listed =
        ring.policy()
            .custody()
            .copy(header.copy())
            .filter(copy -> copy.party().equals(header.party()))
            .map(copy -> CopyState.of(ring, copy));
    if (listed.isEmpty()) {
      return Optional.of("record %d does not list this copy".formatted(ring.sequence()));
    }
    return listed
        .filter(view -> !view.current())
        .map(view -> "this copy is %s, because %s".formatted(view.state(), view.reason()));
  }

  /** Refuses to list a forgotten copy again, for a card, which cannot withdraw its receipts. */
  public static void requireNoneForgotten(
      Ring ring, List<String> records, List<Custody.Copy> copies) {
    for (String record : records) {
      String payload =
          new String(
              Jws.parse(AttachedConsents.strip(record), RingRecord.TYPE, Jws.MAX_CHARS)
                  .payload()
                  .toByteArray(),
              StandardCharsets.UTF_8);
      for (Custody.Copy copy : copies) {
        if (!HotStandbys.isHot(copy)
            && ring.policy().custody().copy(copy.id()).isEmpty()
            && payload.contains(copy.id())) {
          throw new AdminException(
              Reason.REFUSED,
              "the forgotten copy %s of %s had the same custodians, and its receipt would confirm this one: give --custodians in another order, or run this as a requester"
                  .formatted(copy.id(), copy.party()));
        }
      }
    }
  }

  private static AdminException refused(BackupFile file, String why) {
    return new AdminException(Reason.REFUSED, file.path() + " " + why);
  }

  /** Returns what to add to the refusal of a crypto service's backup, or the empty string. */
  private static String storeAdvice(Ring ring, BackupFile file) {
    return file.header().isOfService(ring)
        ? ". 'countersign backup restore --store-only DIR' still gives the service's store"
        : "";
  }
}
