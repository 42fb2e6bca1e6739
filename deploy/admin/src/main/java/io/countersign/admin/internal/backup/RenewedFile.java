package io.countersign.admin.internal.backup;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyEntries;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A verified file of a renewing backup, and its relation to the node's other files. A file's name
 * has its node, ring and record, so a restored node also finds those of its former machine.
 *
 * @param sealedAt the ring at the file's record
 * @param sameSince the first record whose files have the same shares, locks and custodians
 * @param retiredBefore the last record that ended a share, lock or custodian of the node
 */
record RenewedFile(BackupFile file, Ring sealedAt, long sameSince, long retiredBefore) {
  /** A file's name, with the record that it claims. */
  record Name(String text, long record) {}

  static RenewedFile of(BackupFile file) {
    String first = file.records().get(0);
    Ring ring = Ring.pinned(first, KnownRing.fingerprint(first));
    Optional<Custody.Copy> before = Optional.empty();
    long sameSince = 0;
    long retiredBefore = 0;
    for (String record : file.records().subList(1, file.records().size())) {
      ring.take(ring.next(record));
      Optional<Custody.Copy> held = held(ring, file.header().party());
      if (held.isPresent() && !held.equals(before)) {
        sameSince = ring.sequence();
        if (before.filter(was -> retires(held.get(), was)).isPresent()) {
          retiredBefore = sameSince;
        }
        before = held;
      }
    }
    return new RenewedFile(file, ring, sameSince, retiredBefore);
  }

  private static Optional<Custody.Copy> held(Ring ring, String node) {
    return RenewingBackups.of(ring, node).map(copy -> CopyEntries.sealedAt(ring, copy));
  }

  private static boolean retires(Custody.Copy is, Custody.Copy was) {
    return !was.keyIds().isEmpty()
        && !(is.keyIds().containsAll(was.keyIds())
            && is.custodians().containsAll(was.custodians())
            && is.locks().containsAll(was.locks()));
  }

  static String name(BackupHeader header) {
    return "%s-%s-r%s.backup"
        .formatted(
            stem(header.party(), header.fingerprint()), Sealer.time(header), header.record());
  }

  String name() {
    return name(file.header());
  }

  static String stem(String node, String ring) {
    return "%s-%.8s".formatted(node, ring);
  }

  String stem() {
    return stem(file.header().party(), file.header().fingerprint());
  }

  /** Returns those names that are of one node's renewed files, oldest first. */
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
        .filter(one -> one.record() <= sealedAt.sequence() && !one.text().equals(name()))
        .toList();
  }

  /**
   * Returns the predecessors with the same locked shares, oldest first. The first has to stay,
   * because nobody has opened this file's locks.
   */
  List<Name> fallbacks(Collection<String> all) {
    return held(sealedAt, file.header().party()).orElseThrow().locks().isEmpty()
        ? List.of()
        : predecessors(all).stream().filter(one -> one.record() >= sameSince).toList();
  }

  boolean findsOldShares(Collection<String> all) {
    return predecessors(all).stream().anyMatch(one -> one.record() < retiredBefore);
  }
}
