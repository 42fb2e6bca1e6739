package io.countersign.admin.internal.changes;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.internal.TrialRules;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the records that take access away. A coordinator gains by withholding such a record, so
 * devices must confirm it. The requester stores the hash of the last record up to which nothing is
 * left to confirm, and on further lines the serials of the keys that were retired by then.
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
        || ring.retiredKeys().stream().anyMatch(key -> isInUse(key, before))
        || before.keyRecords().stream().anyMatch(key -> hasLostPurposes(key, ring))
        || is.machines().stream().anyMatch(machine -> isFirstRestricted(machine, before))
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
            .noneMatch(is ->
                is.name().equals(was.name())
                    && !is.revoked()
                    && is.userKey().equals(was.userKey())
                    && is.notAfter() >= was.notAfter());
  }

  private static boolean isInUse(Ring.KeySet key, Configuration content) {
    return content.key(key.name()).filter(key.record()::equals).isPresent();
  }

  private static boolean hasLostPurposes(KeyRecord was, Ring ring) {
    return ring.key(was.name())
        .filter(is ->
            !is.deleted() && is.record().purposes().names().containsAll(was.purposes().names()))
        .isEmpty();
  }

  /** A machine without rules approves everything. */
  private static boolean isFirstRestricted(AccessPolicy.Machine machine, Configuration before) {
    return before.policy().machine(machine.name()).isEmpty()
        && before.record().cards().containsKey(machine.name())
        && !machine.rules().equals(TrialRules.implicit(before.policy()));
  }

  /**
   * Returns true if any record after the last confirmed one takes access away.
   *
   * @param texts all of the ring's records
   */
  boolean areUnconfirmed(Ring ring, List<String> texts) throws IOException {
    List<String> confirmed = lines();
    if (confirmed.contains(ring.hash().hex())) {
      return false;
    }
    Ring earlier = Ring.pinned(texts.get(0), ring.genesis());
    boolean open = false;
    for (String text : texts.subList(1, texts.size())) {
      Configuration before = earlier.configuration();
      earlier.take(earlier.next(text));
      open = !confirmed.contains(earlier.hash().hex()) && (open || since(before, earlier));
    }
    return open;
  }

  /** A deleted or replaced key still signs at the devices that lack that record. */
  List<Ring.KeySet> keysThatCouldSign(Ring ring) throws IOException {
    List<String> confirmed = lines();
    return Stream.concat(
            ring.retiredKeys().stream().filter(key -> !confirmed.contains(key.serial())),
            ring.keys().stream().filter(key -> !key.deleted()))
        .toList();
  }

  private List<String> lines() throws IOException {
    return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
  }

  /** Notes that nothing is left to confirm up to the ring's current record. */
  void confirmed(Ring ring) throws IOException {
    Stream<String> retired = ring.retiredKeys().stream().map(Ring.KeySet::serial);
    PrivateFiles.replace(
        file,
        Stream.concat(Stream.of(ring.hash().hex()), retired).collect(Collectors.joining("\n")));
  }
}
