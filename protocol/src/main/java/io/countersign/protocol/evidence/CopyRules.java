package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.CustodyRules.requireDistinct;
import static io.countersign.protocol.evidence.RingSuccession.require;

import io.countersign.protocol.evidence.Custody.Copy;
import io.countersign.protocol.evidence.Custody.Custodian;
import io.countersign.protocol.evidence.Custody.Restore;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.regex.Pattern;

/** The rules for copies and restorations. A copy may be dropped, and neither is ever changed. */
final class CopyRules {
  private static final int MAX_CUSTODIANS = 32;
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  private CopyRules() {}

  static void check(RingView before, RingView next) {
    Custody was = before.policy.custody();
    Custody is = next.policy.custody();
    requireDistinct("the copy", is.copies(), Copy::id);
    for (Copy copy : is.copies()) {
      if (!was.copies().contains(copy)) {
        requireId("copy", copy.id());
        require(was.copy(copy.id()).isEmpty(), "it changes the copy " + copy.id());
        checkCopy(next, copy);
      }
    }
    HotStandbyRules.checkApart(is);
    requireDistinct("the restoration", is.restores(), Restore::id);
    for (Restore restore : CustodyRules.appended("restoration", was.restores(), is.restores())) {
      requireId("restoration", restore.id());
      requireParty(next, restore.party());
      require(
          is.copy(restore.copy()).filter(HotStandbys::isHot).isEmpty(),
          "a hot standby takes over once, so the record must drop its copy");
      require(
          was.copy(restore.copy()).filter(copy -> copy.party().equals(restore.party())).isPresent(),
          "the record lists no copy '%s' of %s"
              .formatted(Name.printable(restore.copy()), restore.party()));
    }
  }

  private static void checkCopy(RingView ring, Copy copy) {
    requireParty(ring, copy.party());
    require(
        List.of(Copy.BACKUP, Copy.STANDBY, Copy.HOT_STANDBY, RenewingBackups.KIND)
            .contains(copy.kind()),
        "a copy is a backup or a standby, got '" + Name.printable(copy.kind()) + "'");
    int count = copy.custodians().size();
    require(
        count <= MAX_CUSTODIANS,
        "a copy has at most %d custodians, got %d".formatted(MAX_CUSTODIANS, count));
    int least =
        copy.kind().equals(Copy.BACKUP) || RenewingBackups.renews(copy) ? KeyRecord.MIN_QUORUM : 1;
    require(
        copy.need() >= least && copy.need() <= count,
        "a %s must need at least %d custodians and no more than it has, got %d of %d"
            .formatted(copy.kind(), least, copy.need(), count));
    requireDistinct("the custodian", copy.custodians(), Custodian::name);
    require(
        copy.custodians().stream().map(one -> agreement(ring, one)).distinct().count() == count,
        "two custodians of the copy " + copy.id() + " have the same card");
    if (HotStandbys.isHot(copy)) {
      HotStandbyRules.checkNew(ring, copy);
      return;
    }
    require(copy.enrolment().isEmpty(), "only a hot standby has an enrolment");
    if (RenewingBackups.renews(copy)) {
      require(
          Feature.RENEWING_BACKUPS.in(ring.formatVersion),
          "a renewing backup needs records of version 6: run 'countersign ring upgrade' first");
      require(
          copy.id().startsWith(RenewingBackups.ID_PREFIX)
              && copy.keyIds().isEmpty()
              && copy.locks().isEmpty(),
          "a renewing backup has an id that starts with auto-, and names no sharing or lock");
      return;
    }
    require(
        copy.keyIds().stream()
            .sorted()
            .toList()
            .equals(KeyEpochs.keyIds(new Ring(ring), copy.party())),
        "the copy %s does not name the shares that %s holds now: run the command again"
            .formatted(copy.id(), copy.party()));
  }

  /** Returns a custodian's key. Approvers read only the name, so it must be that of the card. */
  private static Octets agreement(RingView ring, Custodian custodian) {
    String name = Name.require("custodian", custodian.name());
    Octets key = RecordKeys.agreement(name, custodian.agreement());
    Ring.Agent agent = ring.agents.get(name);
    EnrolledCard card = ring.enrolments.get(name);
    require(
        agent == null || (card != null && card.agreement().equals(key) && !ring.revokes(agent)),
        "the custodian %s must have the current, unrevoked card of the approver of that name"
            .formatted(name));
    String owner = ring.past.keyOwners().getOrDefault(key, name);
    require(owner.equals(name), "the custodian %s has the key of %s".formatted(name, owner));
    return key;
  }

  private static void requireParty(RingView ring, String name) {
    require(
        ring.parties.containsKey(name) && !ring.revokes(name),
        "'" + Name.printable(name) + "' is not an unrevoked party of the ring");
  }

  private static void requireId(String what, String id) {
    require(
        ID.matcher(id).matches(),
        "the id of a %s has 1 to 64 letters, digits, dots, hyphens or underscores, got '%s'"
            .formatted(what, Name.printable(id)));
  }
}
