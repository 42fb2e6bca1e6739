package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the backups and standbys that a change outdates, drops, or leaves with too few cards. */
final class CopyLoss {
  /**
   * What the copies of one kind can bring back of a party.
   *
   * @param key empty for the party's own keys
   */
  private record Part(String kind, String party, String key) {}

  private final Configuration content;

  private CopyLoss(Configuration content) {
    this.content = content;
  }

  static Optional<Loss> between(Configuration before, Configuration after) {
    Set<Part> had = new CopyLoss(before).parts();
    if (had.isEmpty()) {
      return Optional.empty();
    }
    CopyLoss next = new CopyLoss(after);
    Set<Part> has = next.parts();
    Map<String, Set<String>> parties = new LinkedHashMap<>();
    for (Part whole : had) {
      String party = whole.party();
      if (!whole.key().isEmpty() || !next.stays(party)) {
        continue;
      }
      boolean worse =
          !has.contains(whole)
              || (next.isRekeyed(party, before) && !whole.kind().equals(RenewingBackups.KIND))
              || next.keysOf(party).stream()
                  .map(key -> new Part(whole.kind(), party, key.name()))
                  .filter(part -> had.contains(part) || before.key(part.key()).isEmpty())
                  .anyMatch(part -> !has.contains(part));
      boolean renewed =
          whole.kind().equals(Custody.Copy.BACKUP)
              && has.contains(new Part(RenewingBackups.KIND, party, ""));
      if (worse && !renewed) {
        parties.computeIfAbsent(whole.kind(), _ -> new LinkedHashSet<>()).add(party);
      }
    }
    if (parties.isEmpty()) {
      return Optional.empty();
    }
    String copies =
        parties.entrySet().stream()
            .map(one -> noun(one.getKey()) + " of " + String.join(", ", one.getValue()))
            .collect(Collectors.joining(", and the "));
    return Optional.of(
        new Loss(
            Loss.Kind.COPY,
            List.of(),
            "needs new backups",
            "After this change the %s will no longer restore everything: make new ones with 'countersign backup'."
                .formatted(copies)));
  }

  /** Returns the words for a copy's kind. */
  static String noun(String kind) {
    return kind.replace('-', ' ');
  }

  private Set<Part> parts() {
    Set<Part> parts = new LinkedHashSet<>();
    for (Custody.Copy copy : content.policy().custody().copies()) {
      if (copy.custodians().stream().filter(this::isInForce).count() >= copy.need()) {
        parts.add(new Part(copy.kind(), copy.party(), ""));
        keysOf(copy.party()).stream()
            .filter(key -> RenewingBackups.follows(copy) || holds(copy, key))
            .forEach(key -> parts.add(new Part(copy.kind(), copy.party(), key.name())));
      }
    }
    return parts;
  }

  private boolean holds(Custody.Copy copy, KeyRecord key) {
    return content.policy().custody().reshare(key.name()).isEmpty()
        && copy.keyIds().containsAll(key.families().values())
        && copy.locks().stream()
            .filter(lock -> lock.key().equals(key.name()))
            .allMatch(lock -> opens(lock, copy.party()));
  }

  private boolean opens(Custody.Lock lock, String device) {
    LockCards inForce = LockCards.of(content, lock.key()).get(device);
    return inForce != null
        && inForce.all().stream()
                .map(card ->
                    CopyEntries.card(card.name(), Octets.ofHex(agreement(card.enrolment()))))
                .filter(lock.cards()::contains)
                .count()
            >= lock.need();
  }

  /** The record knows nothing of the cards of custodians who are not approvers. */
  private boolean isInForce(Custody.Custodian custodian) {
    return content.record().agents().stream()
            .noneMatch(agent -> agent.revoked() && agent.name().equals(custodian.name()))
        && content
            .policy()
            .person(custodian.name())
            .map(person -> agreement(person.enrolment()).equalsIgnoreCase(custodian.agreement()))
            .orElse(true);
  }

  private static String agreement(String enrolment) {
    return Enrolment.verified(enrolment).agreementKey();
  }

  private List<KeyRecord> keysOf(String party) {
    return content.record().keys().stream()
        .filter(entry -> !entry.deleted())
        .map(RingRecord.KeyEntry::metadata)
        .filter(key -> key.quorums().containsKey(party))
        .toList();
  }

  private boolean stays(String party) {
    return !entry(content, party).revoked()
        && !content.policy().custody().leaving().contains(party);
  }

  /** Returns true if the keys that a party had are no longer accepted. */
  private boolean isRekeyed(String party, Configuration before) {
    RingRecord.PartyEntry was = entry(before, party);
    RingRecord.PartyEntry is = entry(content, party);
    return !was.equals(is)
        && (!was.identity().equals(is.identity())
            || Stream.of(is.tls(), is.formerTls())
                .filter(tls -> !tls.isEmpty())
                .map(tls -> RecordKeys.certificate(party, tls).getPublicKey())
                .noneMatch(RecordKeys.certificate(party, was.tls()).getPublicKey()::equals));
  }

  private static RingRecord.PartyEntry entry(Configuration of, String party) {
    return of.record().parties().stream()
        .filter(one -> one.name().equals(party))
        .findFirst()
        .orElseThrow();
  }
}
