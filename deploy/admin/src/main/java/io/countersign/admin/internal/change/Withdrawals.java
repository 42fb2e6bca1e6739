package io.countersign.admin.internal.change;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds the records that take access away. A coordinator gains by withholding such a record, so
 * devices must confirm it. The requester stores the hash of the last record up to which nothing is
 * left to confirm.
 */
final class Withdrawals {
  private final Path file;

  Withdrawals(Path directory) {
    this.file = directory.resolve("confirmed");
  }

  /** Returns true if an earlier configuration allowed something that the ring no longer does. */
  static boolean since(Configuration before, Ring ring) {
    AccessPolicy was = before.policy();
    AccessPolicy is = ring.policy();
    return OwnerConsent.widens(ring, before)
        || before.record().parties().stream().anyMatch(party -> hasEnded(party, ring))
        || before.record().agents().stream().anyMatch(card -> hasEnded(card, ring))
        || before.keyRecords().stream().anyMatch(key -> hasLostPurposes(key, ring))
        || is.machines().stream().anyMatch(machine -> getsFirstRules(machine.name(), before))
        || !was.delegations().revoked().containsAll(is.delegations().revoked());
  }

  /** A coordinator with new keys is out of service, and may be the only way to the devices. */
  private static boolean hasEnded(RingRecord.PartyEntry was, Ring ring) {
    boolean coordinator = ring.party(was.name()).orElseThrow().role() == Role.COORDINATOR;
    return !was.revoked()
        && ring.record().parties().stream()
            .filter(is -> is.name().equals(was.name()))
            .anyMatch(
                is -> is.revoked() || (!coordinator && !is.identity().equals(was.identity())));
  }

  private static boolean hasEnded(RingRecord.AgentEntry was, Ring ring) {
    return !was.revoked()
        && ring.record().agents().stream()
            .noneMatch(
                is ->
                    is.name().equals(was.name())
                        && !is.revoked()
                        && is.userKey().equals(was.userKey())
                        && is.notAfter() >= was.notAfter());
  }

  private static boolean hasLostPurposes(KeyRecord was, Ring ring) {
    return ring.key(was.name())
        .filter(
            is ->
                !is.deleted() && is.record().purposes().names().containsAll(was.purposes().names()))
        .isEmpty();
  }

  /** A machine without rules approves everything. */
  private static boolean getsFirstRules(String machine, Configuration before) {
    return before.policy().machine(machine).isEmpty()
        && before.record().cards().containsKey(machine);
  }

  /**
   * Returns true if any record after the last confirmed one takes access away.
   *
   * @param texts all of the ring's records
   */
  boolean areUnconfirmed(Ring ring, List<String> texts) throws IOException {
    String confirmed =
        Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    if (confirmed.equals(ring.hash().hex())) {
      return false;
    }
    Ring earlier = Ring.pinned(texts.get(0), ring.genesis());
    boolean open = false;
    for (String text : texts.subList(1, texts.size())) {
      Configuration before = earlier.configuration();
      earlier.take(earlier.next(text));
      open = !confirmed.equals(earlier.hash().hex()) && (open || since(before, earlier));
    }
    return open;
  }

  /** Notes that nothing is left to confirm up to the ring's current record. */
  void confirmed(Ring ring) throws IOException {
    PrivateFiles.replace(file, ring.hash().hex());
  }
}
