package io.countersign.protocol.evidence.internal.access;

import io.countersign.protocol.evidence.Ring;
import java.util.List;
import java.util.Optional;

/**
 * Builds the advice in messages about a locked share, which only a quorum of approvers can open:
 * run {@code key unlock}, but first give a role another holder if too few people are left.
 */
public final class UnlockHint {
  private UnlockHint() {}

  /** Returns the step for a lock whose cards are not known. */
  public static String of(String key) {
    return "run 'countersign key unlock " + key + "'";
  }

  /** Returns the step for a lock that opens with {@code need} of these cards in force. */
  public static String of(Ring ring, String arguments, List<String> cards, int need) {
    return vacantRole(ring, cards, need)
            .map(role ->
                "give the role " + role + " another holder, as 'countersign status' shows, then ")
            .orElse("")
        + of(arguments);
  }

  /** Returns a role that must get another holder before enough people can open a lock. */
  public static Optional<String> vacantRole(Ring ring, List<String> cards, int need) {
    Roster roster = Roster.of(ring.configuration());
    int people = roster.distinct(cards, holder -> true);
    if (people >= need || cards.size() < need) {
      return Optional.empty();
    }
    return cards.stream()
        .filter(name -> ring.policy().delegations().role(name).isPresent())
        .filter(role ->
            roster.distinct(
                    cards.stream().filter(name -> !name.equals(role)).toList(), holder -> true)
                == people)
        .findFirst();
  }
}
