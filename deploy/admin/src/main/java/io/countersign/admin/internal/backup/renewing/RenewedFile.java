package io.countersign.admin.internal.backup.renewing;

import io.countersign.admin.internal.backup.Sealer;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.backup.format.BackupHeader;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyEntries;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A verified backup file that {@link Renewer} wrote. It works out which older files of the same
 * node must be kept, and which hold retired key shares and so should be deleted.
 *
 * <p>The ring's configuration is a numbered chain of records, and a backup holds the chain up to
 * its own time. A file's name has its node, its ring and the number of its last record, so a
 * restored node also finds the files of its former machine. A share is "locked" if only approvers'
 * cards can decrypt it.
 *
 * @param sealedAt the ring at the file's last record
 * @param lockedSince for each locked key, the number of the first record since which its share, its
 *     lock and the backup's id have not changed
 * @param retiredBefore the number of the last record that retired a share, a lock or a custodian of
 *     the node, or 0. Files of earlier records still have what it retired
 */
public record RenewedFile(
    BackupFile file, Ring sealedAt, Collection<Long> lockedSince, long retiredBefore) {
  /** A file's name, with the record number in it. Nothing has verified that number. */
  record Name(String text, long record) {}

  /** Identifies a locked share within one backup. Files with equal values hold the same share. */
  private record Locked(String copy, Custody.Lock lock, Set<String> sharings) {}

  /** Replays the file's records, to find when the node's shares and locks last changed. */
  static RenewedFile of(BackupFile file) {
    String first = file.records().get(0);
    Ring ring = Ring.pinned(first, BackupHeader.ringFingerprint(first));
    Optional<Custody.Copy> before = Optional.empty();
    Map<Locked, Long> since = new HashMap<>();
    long retiredBefore = 0;
    for (String record : file.records().subList(1, file.records().size())) {
      ring.take(ring.next(record));
      Optional<Custody.Copy> content = contentAt(ring, file.header().party());
      List<Locked> locked = content.map(copy -> lockedShares(ring, copy)).orElse(List.of());
      since.keySet().retainAll(locked);
      locked.forEach(share -> since.putIfAbsent(share, ring.sequence()));
      if (content.isPresent() && !content.equals(before)) {
        if (before.filter(earlier -> retires(content.get(), earlier)).isPresent()) {
          retiredBefore = ring.sequence();
        }
        before = content;
      }
    }
    return new RenewedFile(file, ring, Set.copyOf(since.values()), retiredBefore);
  }

  private static List<Locked> lockedShares(Ring ring, Custody.Copy content) {
    String copy = RenewingBackups.of(ring, content.party()).orElseThrow().id();
    return content.locks().stream()
        .map(lock ->
            new Locked(
                copy,
                lock,
                Set.copyOf(ring.key(lock.key()).orElseThrow().record().families().values())))
        .toList();
  }

  /**
   * Returns the shares, locks and custodians of a node's backup if it is written at this record.
   */
  private static Optional<Custody.Copy> contentAt(Ring ring, String node) {
    return RenewingBackups.of(ring, node).map(copy -> CopyEntries.sealedAt(ring, copy));
  }

  /** Returns true if a backup had shares, and has since lost a share, a custodian or a lock. */
  private static boolean retires(Custody.Copy after, Custody.Copy before) {
    boolean keepsAll =
        after.keyIds().containsAll(before.keyIds())
            && after.custodians().containsAll(before.custodians())
            && after.locks().containsAll(before.locks());
    return !before.keyIds().isEmpty() && !keepsAll;
  }

  /** Returns the name of a backup's file, as {@code NODE-RING-TIME-rRECORD.backup}. */
  public static String name(BackupHeader header) {
    return "%s-%s-r%s.backup"
        .formatted(
            stem(header.party(), header.fingerprint()), Sealer.time(header), header.record());
  }

  String name() {
    return name(file.header());
  }

  /**
   * Returns the start of a node's file names: its name and eight digits of the ring's fingerprint.
   */
  public static String stem(String node, String ring) {
    return "%s-%.8s".formatted(node, ring);
  }

  String stem() {
    return stem(file.header().party(), file.header().fingerprint());
  }

  /** Selects the names that start with a {@link #stem}, and sorts them oldest first. */
  static List<Name> names(String stem, Collection<String> all) {
    Pattern form =
        Pattern.compile(Pattern.quote(stem) + "-[0-9]{8}T[0-9]{9}Z-r([0-9]{1,18})\\.backup");
    return all.stream()
        .map(form::matcher)
        .filter(Matcher::matches)
        .map(name -> new Name(name.group(), Long.parseLong(name.group(1))))
        .sorted(Comparator.comparingLong(Name::record).thenComparing(Name::text))
        .toList();
  }

  /** Returns the node's other files up to this one's record, oldest first. */
  List<Name> predecessors(Collection<String> all) {
    return names(stem(), all).stream()
        .filter(other -> other.record() <= sealedAt.sequence() && !other.text().equals(name()))
        .toList();
  }

  /**
   * Returns the older files that must be kept: for each locked key, the oldest usable file with the
   * same locked share. Writing a backup cannot open a lock, so this file's lock may be damaged
   * unnoticed. A fallback may hold retired shares of other keys, but fewer of those than the key's
   * threshold are harmless, while a lost share cannot be brought back.
   */
  List<Name> fallbacks(Collection<String> all, Predicate<Name> usable) {
    List<Name> earlier = predecessors(all);
    return lockedSince.stream()
        .flatMap(since ->
            earlier.stream().filter(other -> other.record() >= since).filter(usable).limit(1))
        .distinct()
        .toList();
  }

  /**
   * Returns true if an older file has a retired share, or a former custodian's card can open it.
   */
  boolean hasOldShares(Name earlier) {
    return earlier.record() < retiredBefore;
  }

  /** Returns true if one of the node's older files among these names {@link #hasOldShares}. */
  boolean anyHasOldShares(Collection<String> all) {
    return predecessors(all).stream().anyMatch(this::hasOldShares);
  }
}
