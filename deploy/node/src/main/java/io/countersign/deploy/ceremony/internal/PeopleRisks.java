package io.countersign.deploy.ceremony.internal;

import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the lines in which {@code ring init} explains what the loss of a card or of a requester's
 * machine would mean.
 */
public final class PeopleRisks {
  private static final int QUORUM = 2;

  private PeopleRisks() {}

  public static List<String> lines(Plan plan) {
    List<String> people = plan.agents().stream().map(Plan.Agent::name).distinct().toList();
    int left = people.size() - 1;
    boolean selfApproval = plan.access().policy().selfApproval(RingRecord.SWA);
    int needed = selfApproval ? QUORUM : QUORUM + 1;
    List<String> lines = new ArrayList<>();
    lines.add("IF THE CARD, PIN OR MACHINE OF %s IS LOST".formatted(String.join(" OR ", people)));
    lines.add(
        "  cards: left %d, needed %d%s; %s"
            .formatted(
                left,
                needed,
                selfApproval ? "" : ", of which one asks",
                left < QUORUM
                    ? "THE RING ENDS"
                    : "the others approve a new one. %d lost at once END THE RING"
                        .formatted(people.size() - needed + 1)));
    plan.access().policy().requesters().stream()
        .filter(requester -> !requester.person().isEmpty() && left == QUORUM)
        .forEach(requester ->
            lines.add(
                "  %s does not count for the requests of %s, which wait until any other card is replaced: a fourth person avoids that"
                    .formatted(requester.person(), requester.name())));
    for (Plan.Seat requester : plan.seats(Role.REQUESTER)) {
      lines.add("IF THE MACHINE OF THE REQUESTER %s IS LOST".formatted(requester.name()));
      lines.add(
          "  nothing is signed until one of the people runs, and %d approve: countersign node replace %s --local --card CARD --connection %s.connection"
              .formatted(QUORUM, requester.name(), plan.ring()));
    }
    lines.addAll(theft(plan, people.size(), selfApproval));
    if (selfApproval) {
      lines.add(
          "warning: with only %d people, each counts for their own %s. With four, nobody does"
              .formatted(
                  people.size(),
                  left < QUORUM
                      ? "requests"
                      : "changes of the ring, or one lost card would end it"));
    }
    return lines;
  }

  private static List<String> theft(Plan plan, int people, boolean selfApproval) {
    boolean unlinked =
        plan.access().policy().requesters().stream().anyMatch(one -> one.person().isEmpty());
    int left = people - 2;
    int needed = selfApproval || unlinked ? QUORUM : QUORUM + 1;
    String outcome;
    if (left >= needed) {
      outcome =
          unlinked
              ? "they revoke it from the requester's machine, where any two can also sign and change the ring"
              : "they revoke it";
    } else if (left == 0) {
      outcome = "it can NEVER be revoked. Enrol more people";
    } else {
      outcome = "its revocation can have to wait for that person, and it can KEEP THE RING PAUSED";
    }
    List<String> lines = new ArrayList<>();
    lines.add("IF ONE CARD IS STOLEN WHILE ANOTHER PERSON IS AWAY");
    lines.add("  people: left %d, needed %d; %s".formatted(left, needed, outcome));
    if (left == QUORUM && left < needed) {
      lines.add(
          "  to avoid that, repeat this with --force and either a fifth person, or --unlinked-operator, which lets any two sign and change the ring");
    }
    return lines;
  }
}
