package io.countersign.assessment.internal.facts;

import io.countersign.assessment.internal.SignOfLife;
import io.countersign.protocol.evidence.Role;
import java.util.List;

/**
 * The last known state of one unrevoked member of the ring, for {@code status}: a node, a requester
 * or an approver's card.
 *
 * @param role the member's role in the configuration, or one of the constants here
 * @param site the site whose host it is on, or empty
 * @param host that of its address, or of the first node that keeps its card; or empty
 * @param nodes the nodes that keep its card
 * @param state that of a {@link SignOfLife}, or of a device or approver in the status
 * @param evidenceMillis the age of the evidence; -1 if there is none
 */
public record PartyState(
    String name,
    String role,
    String site,
    String host,
    List<String> nodes,
    String state,
    long evidenceMillis,
    String detail) {
  public static final String CARD = "card";
  public static final String HELD_CARD = "held-card";
  public static final String ACCOUNT = "account";
  public static final String MACHINE = "machine";

  public boolean is(String wanted) {
    return state.equals(wanted);
  }

  /** Returns true for a party that runs as a process. */
  public boolean runs() {
    return !List.of(CARD, HELD_CARD, ACCOUNT, MACHINE, Role.REQUESTER.label()).contains(role);
  }
}
