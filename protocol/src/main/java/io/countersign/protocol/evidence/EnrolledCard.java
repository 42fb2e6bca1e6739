package io.countersign.protocol.evidence;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A verified enrolment in a record's policy.
 *
 * @param text its compact JWS
 * @param serial of the card's signature key
 * @param agreement SubjectPublicKeyInfo of the card's agreement key
 */
record EnrolledCard(String text, Enrolment enrolment, String serial, Octets agreement) {

  /**
   * Verifies the enrolments of a policy and returns them by approver.
   *
   * @param known those of the previous record, which are not verified again
   * @throws EvidenceException as {@link Enrolment#verified}
   */
  static Map<String, EnrolledCard> of(AccessPolicy policy, Map<String, EnrolledCard> known) {
    Map<String, String> texts = new LinkedHashMap<>();
    policy.people().forEach(person -> texts.put(person.name(), person.enrolment()));
    policy.machines().stream()
        .filter(machine -> !machine.enrolment().isEmpty())
        .forEach(machine -> texts.put(machine.name(), machine.enrolment()));
    Map<String, EnrolledCard> cards = new LinkedHashMap<>();
    texts.forEach(
        (name, text) -> {
          EnrolledCard old = known.get(name);
          cards.put(name, old != null && old.text.equals(text) ? old : verified(text));
        });
    return cards;
  }

  private static EnrolledCard verified(String text) {
    Enrolment enrolment = Enrolment.verified(text);
    return new EnrolledCard(
        text,
        enrolment,
        Ring.serial(enrolment.publicKey()),
        RecordKeys.agreement(enrolment.name(), enrolment.agreementKey()));
  }
}
