package io.countersign.deploy.ceremony;

import io.countersign.agent.Card;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanAccess;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.engine.RsaKeys;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Throwaway cards that take the place of the people's own in a rehearsal. They exist only in
 * memory.
 *
 * @param plan the plan with their enrolments
 * @param cards by the name of the person
 */
record StandIns(Plan plan, Map<String, Card> cards) {
  static StandIns of(Plan real) {
    AccessPolicy policy = real.access().policy();
    if (policy.people().isEmpty()) {
      return new StandIns(real, Map.of());
    }
    Map<String, Card> cards = new HashMap<>();
    for (AccessPolicy.Person person : policy.people()) {
      Card card = Card.of(person.name(), RsaKeys.generate(Card.MIN_BITS));
      cards.put(person.name(), card);
      policy =
          policy.with(
              new AccessPolicy.Person(
                  person.name(),
                  person.title(),
                  person.agentClass(),
                  enrolment(card, real.issued())));
    }
    return new StandIns(real.with(PlanAccess.of(policy)), cards);
  }

  private static String enrolment(Card card, long created) {
    HexFormat hex = HexFormat.of();
    try (P256KeyPair agreement = P256Keys.generate()) {
      return new Enrolment(
              Enrolment.VERSION,
              card.name(),
              hex.formatHex(card.publicKey().getEncoded()),
              hex.formatHex(agreement.spki()),
              List.of(),
              created)
          .sign(card::sign);
    }
  }
}
