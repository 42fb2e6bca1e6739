package io.countersign.protocol.evidence.internal.access;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import java.util.ArrayList;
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

  /** Returns the steps after which programs can sign with a key that needs people now. */
  public static String unattended(Ring ring, String key) {
    List<String> steps = new ArrayList<>();
    if (ring.policy().custody().unlock(key).equals(Custody.Storage.REQUEST)) {
      steps.add("settings " + key + " --unlock file");
    }
    FileLimits.of(ring.policy().limits(key))
        .filter(limits -> limits.compare() == FileLimits.Compare.ALWAYS)
        .ifPresent(limits -> steps.add("limits " + key + " --compare digests"));
    return "for unattended use, add another key with --unattended, or run 'countersign key %s'"
        .formatted(String.join("' and 'countersign key ", steps));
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
