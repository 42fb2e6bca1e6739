package io.countersign.assessment.internal.facts;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.unlock.Keepers;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether approvers' cards may lock a key's shares unless the user says otherwise. A share
 * is lost with its lock, and no backup helps, so every device needs a card beyond its quorum.
 */
public final class DefaultLock {
  private DefaultLock() {}

  /**
   * The approvers of a key at one device.
   *
   * @param people how many of them are people with a card
   */
  public record Cards(String device, int people, int quorum) {}

  /** Returns the cards at each device of a key in a configuration, which may be a proposed one. */
  public static List<Cards> cards(Configuration content, KeyRecord key) {
    return ReshareOrder.holders(content, key).stream()
        .map(holder ->
            new Cards(
                holder.device(),
                Math.toIntExact(
                    holder.approvers().stream()
                        .filter(name -> content.policy().person(name).isPresent())
                        .count()),
                holder.quorum()))
        .toList();
  }

  /** Returns true if a key with these devices may be locked by default. */
  public static boolean allows(List<Cards> devices) {
    return obstacle(devices).isEmpty();
  }

  /** Returns, as a clause, why a key with these devices is not locked by default. */
  public static Optional<String> obstacle(List<Cards> devices) {
    for (Cards at : devices) {
      if (at.people() <= at.quorum()) {
        return Optional.of(
            "%s has no spare card (%d for a quorum of %d)"
                .formatted(at.device(), at.people(), at.quorum()));
      }
      if (at.people() > Keepers.MOST) {
        return Optional.of(
            "%s has %d approvers, and a lock takes at most %d"
                .formatted(at.device(), at.people(), Keepers.MOST));
      }
    }
    return Optional.empty();
  }
}
