package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.form.CardSignature;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.manufacturer.ManufacturerChain;
import io.countersign.protocol.evidence.internal.manufacturer.SecurityCertificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The rules for models' security certificates and for card signatures. */
final class ModelRules {
  private ModelRules() {}

  /** Returns true if a change brings something that release 0.2.0 cannot read. */
  static boolean needVersion4(AccessPolicy before, AccessPolicy next) {
    return hasTerms(next)
        || next.people().stream()
            .filter(person -> CardSignature.isIn(person.enrolment()))
            .anyMatch(person ->
                before
                    .person(person.name())
                    .filter(was -> was.enrolment().equals(person.enrolment()))
                    .isEmpty());
  }

  private static boolean hasTerms(AccessPolicy policy) {
    return policy.manufacturers().stream()
        .flatMap(ModelRules::models)
        .anyMatch(model -> model.cardSignature() || !model.certificate().isEmpty());
  }

  private static Stream<AccessPolicy.Model> models(AccessPolicy.Manufacturer maker) {
    return Stream.concat(maker.cards().stream(), maker.devices().stream());
  }

  /** Record 0 is never proposed, so nothing would verify a model's terms in it. */
  static void checkFirst(RingView first) {
    require(
        !hasTerms(first.policy),
        "security certificates and required card signatures need a record of version 4");
  }

  /** Checks a record before it is signed. */
  static void checkProposal(RingView before, RingView next) {
    require(
        Feature.MODEL_TERMS.in(next.formatVersion) || !needVersion4(before.policy, next.policy),
        "security certificates and card signatures need a record of version 4");
    Instant at = Instant.ofEpochSecond(Math.min(next.record.issued(), SigningRequest.LAST_SECOND));
    for (AccessPolicy.Manufacturer maker : next.policy.manufacturers()) {
      if (!before.policy.manufacturers().contains(maker)) {
        models(maker)
            .filter(model -> !model.certificate().isEmpty())
            .forEach(model -> SecurityCertificate.verify(maker, model, at));
      }
    }
    next.enrolments.forEach((name, card) -> {
      if (CardSignature.isIn(card.text())) {
        require(
            next.policy.person(name).isPresent() && card.enrolment().v() == Enrolment.VERSION,
            "only a person's own card gives card signatures: enrol "
                + name
                + " without --card-signature");
      }
    });
  }

  /** Requires a card signature in a new enrolment if its model does. */
  static void checkNewCard(AccessPolicy policy, EnrolledCard card, ManufacturerChain.Unit unit) {
    boolean required =
        policy.manufacturers().stream()
            .filter(maker -> maker.name().equals(unit.manufacturer()))
            .flatMap(maker -> maker.cards().stream())
            .anyMatch(model ->
                model.cardSignature()
                    && ManufacturerChain.isApproved(unit.model(), List.of(model.name())));
    require(
        !required || CardSignature.isIn(card.text()),
        "a card of model '%s' must sign with its certified key too: have %s run 'countersign card enrol --card-signature'"
            .formatted(Name.printable(unit.model()), card.enrolment().name()));
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("ring-record:manufacturer", detail);
    }
  }
}
