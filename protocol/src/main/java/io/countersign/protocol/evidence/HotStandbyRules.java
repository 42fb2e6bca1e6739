package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingSuccession.require;

import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.manufacturer.ManufacturerChain;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;

/** The rules that hot standbys meet besides {@link CopyRules}. */
final class HotStandbyRules {
  private HotStandbyRules() {}

  static void checkNew(RingView ring, Custody.Copy copy) {
    require(
        Feature.HOT_STANDBYS.in(ring.formatVersion), "a hot standby needs a record of version 4");
    require(
        ring.hasRole(copy.party(), Role.DEVICE),
        "only a device has a hot standby, and " + copy.party() + " is not one");
    Enrolment card = Enrolment.verified(copy.enrolment());
    require(
        copy.id().startsWith(HotStandbys.ID_PREFIX)
            && copy.keyIds().isEmpty()
            && copy.locks().isEmpty()
            && copy.custodians()
                .equals(List.of(new Custody.Custodian(card.name(), card.agreementKey()))),
        "a hot standby has an id that starts with hot-, and names only the card of its enrolment");
    require(
        card.heldAt().isEmpty()
            && card.servedBy().isEmpty()
            && !ring.agents.containsKey(card.name()),
        "a hot standby needs a card of its own, not an approver's or one that a node keeps: run 'countersign card new' on its machine");
  }

  /** Any later key may have a threshold of 2, so a hot standby's card opens no second party. */
  static void checkApart(Custody custody) {
    for (Custody.Copy hot : HotStandbys.all(custody)) {
      Custody.Custodian card = hot.custodians().get(0);
      for (Custody.Copy other : custody.copies()) {
        if (other.party().equals(hot.party())) {
          require(
              other.equals(hot) || !HotStandbys.isHot(other),
              "%s has a hot standby already: first run 'countersign backup forget %s'"
                  .formatted(hot.party(), hot.id()));
        } else {
          require(
              other.custodians().stream()
                  .noneMatch(one -> one.agreement().equalsIgnoreCase(card.agreement())),
              "the card of %s would serve both %s and %s: give a hot standby a card of its own"
                  .formatted(card.name(), hot.party(), other.party()));
        }
      }
    }
  }

  /** Requires an approved device model for each new hot standby, and a unit of its own. */
  static void checkModels(RingView before, RingView next, ManufacturerChain chains) {
    Custody custody = next.policy.custody();
    for (Custody.Copy copy : HotStandbys.all(custody)) {
      if (before.policy.custody().copies().contains(copy)) {
        continue;
      }
      Enrolment card = Enrolment.verified(copy.enrolment());
      Octets unit =
          chains
              .verify(card.name(), Octets.of(card.publicKey().getEncoded()), card.chain())
              .keyHash();
      requireFreeUnit(next, card.name(), unit, copy.id());
      for (Custody.Origin origin : custody.origins()) {
        require(
            origin.device().equals(copy.party())
                || next.revokes(origin.device())
                || !ManufacturerChain.claims(origin.chain(), unit),
            origin.device() + " and " + card.name() + " are the same unit");
      }
    }
  }

  /** Refuses a unit that is a hot standby, other than that with the excepted id. */
  static void requireFreeUnit(RingView ring, String name, Octets unit, String except) {
    for (Custody.Copy copy : HotStandbys.all(ring.policy.custody())) {
      require(
          copy.id().equals(except)
              || !ManufacturerChain.claims(Enrolment.verified(copy.enrolment()).chain(), unit),
          "the hot standby of %s and %s are the same unit".formatted(copy.party(), name));
    }
  }
}
