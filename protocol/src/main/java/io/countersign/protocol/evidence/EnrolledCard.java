package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.form.Overlay;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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
   * @param approvers the only names whose policy entries can differ from that record
   * @throws EvidenceException as {@link Enrolment#verified}
   */
  static Map<String, EnrolledCard> of(
      AccessPolicy policy, Map<String, EnrolledCard> known, Set<String> approvers) {
    Map<String, EnrolledCard> cards = new LinkedHashMap<>();
    Set<String> dropped = new HashSet<>();
    for (String name : approvers) {
      Optional<String> text =
          policy
              .machine(name)
              .map(AccessPolicy.Machine::enrolment)
              .filter(given -> !given.isEmpty())
              .or(() -> policy.person(name).map(AccessPolicy.Person::enrolment));
      EnrolledCard old = known.get(name);
      if (text.isEmpty()) {
        dropped.add(name);
      } else if (old == null || !old.text.equals(text.get())) {
        cards.put(name, verified(text.get()));
      }
    }
    Map<String, EnrolledCard> all = Overlay.of(known, cards);
    if (dropped.stream().anyMatch(known::containsKey)) {
      all = new LinkedHashMap<>(all);
      all.keySet().removeAll(dropped);
    }
    return all;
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
