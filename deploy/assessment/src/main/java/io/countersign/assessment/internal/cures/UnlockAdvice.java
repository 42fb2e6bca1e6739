package io.countersign.assessment.internal.cures;

import io.countersign.assessment.internal.facts.SampleRequest;
import io.countersign.coordinator.LocksView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.access.UnlockHint;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import java.util.List;

/**
 * Words the advice for opening one locked share, which is a share that only its approvers' cards
 * decrypt. It adds {@code --card} to the text of {@link UnlockHint} if a person must make the
 * request.
 */
public final class UnlockAdvice {
  private UnlockAdvice() {}

  /** Returns the step for a lock that a device reports. */
  public static String of(Ring ring, LocksView.Share lock) {
    return of(ring, lock.key(), lock.agents(), lock.need());
  }

  private static String of(Ring ring, String key, List<String> cards, int need) {
    String options = needsOwnCard(ring, key, cards, need) ? " --card CARD --connection FILE" : "";
    return UnlockHint.of(ring, key + options, cards, need);
  }

  /** Returns the step for a device's lock, assuming that it is for the cards in force. */
  public static String byRecord(Ring ring, String key, String device) {
    return ReshareOrder.holders(ring.configuration(), ring.key(key).orElseThrow().record()).stream()
        .filter(holder -> holder.device().equals(device))
        .findFirst()
        .map(holder -> of(ring, key, holder.approvers(), holder.quorum()))
        .orElseGet(() -> UnlockHint.of(key));
  }

  /** Returns true if a lock opens only when a person asks, who then counts for the request. */
  static boolean needsOwnCard(Ring ring, String key, List<String> cards, int need) {
    Roster roster = Roster.of(ring.configuration());
    List<SampleRequest> able =
        SampleRequest.ofUnlock(ring, key).stream()
            .filter(one -> one.count(roster, cards, any -> true) >= need)
            .toList();
    return !able.isEmpty()
        && able.stream().allMatch(one -> ring.policy().person(one.requester()).isPresent());
  }
}
