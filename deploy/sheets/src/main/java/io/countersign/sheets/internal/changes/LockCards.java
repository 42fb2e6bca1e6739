package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Enrolled cards for a key at one device.
 *
 * @param need how many of them open the device's lock
 */
public record LockCards(int need, Set<Card> all) {
  /** A card. A replacement has the same name and another enrolment. */
  public record Card(String name, String enrolment) {}

  /** Returns the cards in force for a key, by device. */
  public static Map<String, LockCards> of(Configuration content, String key) {
    Map<String, LockCards> byDevice = new LinkedHashMap<>();
    for (Custody.Holder holder : ReshareOrder.holders(content, content.key(key).orElseThrow())) {
      Set<Card> cards =
          holder.approvers().stream()
              .map(name -> new Card(name, enrolment(content.policy(), name)))
              .filter(card -> !card.enrolment().isEmpty())
              .collect(Collectors.toSet());
      byDevice.put(holder.device(), new LockCards(holder.quorum(), cards));
    }
    return byDevice;
  }

  private static String enrolment(AccessPolicy policy, String name) {
    return policy
        .person(name)
        .map(AccessPolicy.Person::enrolment)
        .or(() -> policy.machine(name).map(AccessPolicy.Machine::enrolment))
        .orElse("");
  }
}
