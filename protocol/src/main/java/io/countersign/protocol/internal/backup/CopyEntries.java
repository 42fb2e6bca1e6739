package io.countersign.protocol.internal.backup;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Drafts the entries by which a record lists copies. */
public final class CopyEntries {
  private static final int ID_DIGITS = 16;

  private CopyEntries() {}

  /** Drafts a copy of a party as it is now. The same wish gives the same entry. */
  public static Custody.Copy draft(
      Ring ring, Ring.Party party, String kind, int need, List<Custody.Custodian> custodians) {
    List<Custody.Lock> locks =
        ring.keysOf(party.name()).stream()
            .map(Ring.KeySet::name)
            .filter(ring.policy().custody()::isLocked)
            .map(key -> lock(key, Keepers.of(ring, key, party.name())))
            .toList();
    Custody.Copy content =
        new Custody.Copy(
            "", party.name(), kind, need, custodians, KeyEpochs.keyIds(ring, party.name()), locks);
    return identified(party, content);
  }

  private static Custody.Copy identified(Ring.Party party, Custody.Copy content) {
    return new Custody.Copy(
        id(content, party, party.tls()),
        party.name(),
        content.kind(),
        content.need(),
        content.custodians(),
        content.keyIds(),
        content.locks());
  }

  /** Drafts a hot standby, or returns the listed one of that enrolment. */
  public static Custody.Copy hot(Ring ring, String device, String enrolment) {
    Enrolment card = Enrolment.verified(enrolment);
    Enc all =
        new Enc()
            .text("countersign/hot-standby")
            .text(device)
            .text(enrolment)
            .number(HotStandbys.restores(ring, device).size());
    Custody.Copy drafted =
        new Custody.Copy(
            HotStandbys.ID_PREFIX + all.sha256().hex().substring(0, ID_DIGITS),
            device,
            Custody.Copy.HOT_STANDBY,
            1,
            List.of(new Custody.Custodian(card.name(), card.agreementKey())),
            List.of(),
            List.of(),
            enrolment);
    return HotStandbys.of(ring, device)
        .filter(one -> one.enrolment().equals(enrolment))
        .orElse(drafted);
  }

  /** Drafts a renewing backup, or returns the node's present one if that has these custodians. */
  public static Custody.Copy renewing(
      Ring ring, String node, int need, List<Custody.Custodian> custodians) {
    Enc all =
        new Enc()
            .text("countersign/renewing-backup")
            .text(Long.toString(ring.sequence()))
            .text(node)
            .number(need);
    custodians.forEach(one -> all.text(one.name()).text(one.agreement()));
    String id = RenewingBackups.ID_PREFIX + all.sha256().hex().substring(0, ID_DIGITS);
    return RenewingBackups.of(ring, node)
        .filter(one -> one.need() == need && one.custodians().equals(custodians))
        .orElseGet(
            () -> new Custody.Copy(id, node, RenewingBackups.KIND, need, custodians, List.of()));
  }

  /**
   * Returns the tag that a receipt appends to the fingerprint of a renewing backup's file. The tag
   * changes with the node's keys, shares, locks, custodians and restores.
   */
  public static String contentTag(Ring sealedAt, Custody.Copy copy) {
    return tag(sealedAt, sealedAt(sealedAt, copy));
  }

  /**
   * Returns the tag for a receipt of an earlier file. It is the present tag while the file still
   * restores the node, as after a change of cards that leaves enough of them.
   */
  public static String contentTag(Ring now, Ring sealedAt, Custody.Copy copy) {
    boolean restores =
        CopyState.of(now, sealedAt(sealedAt, copy)).restorable()
            && HotStandbys.restores(now, copy.party())
                .equals(HotStandbys.restores(sealedAt, copy.party()));
    return contentTag(restores ? now : sealedAt, copy);
  }

  private static String tag(Ring ring, Custody.Copy held) {
    return "/" + held.id() + "/" + HotStandbys.restores(ring, held.party()).size();
  }

  /**
   * Returns the present tag, and then those of files that still restore the node, from before one
   * person or all of them left. A host that is down cannot confirm its file again.
   */
  static Stream<String> restoringTags(Ring ring, Custody.Copy copy) {
    Custody.Copy held = sealedAt(ring, copy);
    List<String> left =
        Stream.concat(
                copy.custodians().stream()
                    .filter(one -> CopyState.hasLeft(ring, one))
                    .map(Custody.Custodian::name),
                ring.agentsOf(copy.party()).stream().filter(ring::revokes).map(Ring.Agent::name))
            .distinct()
            .toList();
    Stream<Custody.Copy> earlier =
        Stream.concat(left.stream().map(List::of), Stream.of(left))
            .map(names -> beforeLeaving(ring, copy, held, names))
            .filter(was -> CopyState.of(ring, was).restorable());
    return Stream.concat(Stream.of(held), earlier).map(one -> tag(ring, one));
  }

  private static Custody.Copy beforeLeaving(
      Ring ring, Custody.Copy copy, Custody.Copy held, List<String> names) {
    return identified(
        ring.party(copy.party()).orElseThrow(),
        new Custody.Copy(
            "",
            copy.party(),
            held.kind(),
            held.need(),
            copy.custodians().stream()
                .filter(one -> held.custodians().contains(one) || names.contains(one.name()))
                .toList(),
            held.keyIds(),
            held.locks().stream()
                .map(lock -> lockWith(ring, lock.key(), copy.party(), names))
                .toList()));
  }

  private static Custody.Lock lockWith(Ring ring, String key, String device, List<String> names) {
    Keepers present = Keepers.of(ring, key, device);
    Stream<Keepers.Keeper> former =
        ring.agentsOf(device, key).stream()
            .map(Ring.Agent::name)
            .filter(names::contains)
            .flatMap(name -> ring.policy().person(name).stream())
            .map(person ->
                new Keepers.Keeper(
                    person.name(),
                    Octets.ofHex(Enrolment.verified(person.enrolment()).agreementKey())));
    return lock(
        key,
        new Keepers(
            present.need(),
            Stream.concat(present.cards().stream(), former)
                .distinct()
                .sorted(Comparator.comparing(Keepers.Keeper::name))
                .toList()));
  }

  /** Returns what a file of a copy holds if it is sealed at this record, as a cold copy's entry. */
  public static Custody.Copy sealedAt(Ring ring, Custody.Copy copy) {
    if (RenewingBackups.renews(copy)) {
      return draft(
          ring,
          ring.party(copy.party()).orElseThrow(),
          Custody.Copy.BACKUP,
          copy.need(),
          copy.custodians().stream().filter(one -> !CopyState.hasLeft(ring, one)).toList());
    }
    return HotStandbys.isHot(copy)
        ? draft(
            ring,
            ring.party(copy.party()).orElseThrow(),
            Custody.Copy.STANDBY,
            1,
            copy.custodians())
        : copy;
  }

  public static Custody.Lock lock(String key, Keepers keepers) {
    return new Custody.Lock(
        key,
        keepers.need(),
        keepers.cards().stream().map(card -> card(card.name(), card.agreement())).toList());
  }

  /** Returns a card as a {@link Custody.Lock} names it. */
  public static String card(String name, Octets agreement) {
    return name + ":" + agreement.sha256().hex().substring(0, ID_DIGITS);
  }

  /** The id also covers the party's identity and TLS keys, so it shows when those were replaced. */
  static String id(Custody.Copy copy, Ring.Party party, X509Certificate tls) {
    Enc all =
        new Enc()
            .text("countersign/copy")
            .text(party.serial())
            .octets(tls.getPublicKey().getEncoded())
            .text(copy.kind())
            .number(copy.need())
            .text(String.join(",", copy.keyIds()));
    copy.custodians().forEach(one -> all.text(one.name()).text(one.agreement()));
    copy.locks()
        .forEach(
            lock -> all.text(lock.key()).number(lock.need()).text(String.join(",", lock.cards())));
    return all.sha256().hex().substring(0, ID_DIGITS);
  }
}
