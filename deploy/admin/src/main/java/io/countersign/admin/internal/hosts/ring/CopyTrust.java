package io.countersign.admin.internal.hosts.ring;

import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A backup whose state somebody other than its owner has reported. Any requester can confirm or
 * withdraw a backup, and a coordinator can withhold the signed confirmations, so {@code status}
 * names whom it had to believe. The components are fields of its JSON.
 *
 * @param copy the backup's id
 * @param party the party whose backup it is
 * @param trusts the requester who is believed, or {@link #COORDINATOR}
 */
public record CopyTrust(String copy, String party, String trusts) {

  /**
   * Stands for whichever coordinator answered, since the name that it reports is not verified. The
   * space keeps it apart from all parties' names.
   */
  public static final String COORDINATOR = "the coordinator";

  /**
   * Returns whom the state of each backup depends on, for the backups that the ring's configuration
   * lists as restorable.
   */
  public static List<CopyTrust> of(Facts facts) {
    Ring ring = facts.ring();
    CopyReceipts receipts = facts.receipts().orElse(CopyReceipts.NONE);
    List<CopyTrust> all = new ArrayList<>();
    for (CopyState shown : facts.copies()) {
      Custody.Copy copy = ring.policy().custody().copy(shown.id()).orElseThrow();
      if (CopyState.of(ring, copy).restorable()) {
        receipts
            .decidedBy(ring, copy)
            .filter(signer -> !signer.equals(copy.party()))
            .ifPresent(signer -> all.add(new CopyTrust(copy.id(), copy.party(), signer)));
        if (!shown.current()) {
          all.add(new CopyTrust(copy.id(), copy.party(), COORDINATOR));
        }
      }
    }
    return all;
  }

  /** Returns a line for each trusted party. */
  public static List<String> lines(List<CopyTrust> all) {
    Map<String, Set<String>> parties = new TreeMap<>();
    all.forEach(backup ->
        parties.computeIfAbsent(backup.trusts, name -> new TreeSet<>()).add(backup.party));
    return parties.entrySet().stream()
        .map(entry ->
            "on the word of %s: %s".formatted(entry.getKey(), Wording.list(entry.getValue())))
        .toList();
  }
}
