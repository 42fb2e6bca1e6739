package io.countersign.coordinator.internal.survival;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.countersign.protocol.evidence.RingRecord;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers in memory when cards signed a call or a consent. Such a use proves that a card still
 * exists, which a ring change may be waiting for. Thread-safe.
 */
public final class CardUses implements Extension {
  private static final ExtensionId<CardUses> ID =
      new ExtensionId<>() {
        @Override
        public CardUses createExtension(ActorSystem<?> system) {
          return new CardUses();
        }
      };

  private final Map<String, Instant> calls = new ConcurrentHashMap<>();
  private final Map<String, RingRecord> consents = new ConcurrentHashMap<>();

  public static CardUses get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Notes that a card has signed a call with a fresh challenge. */
  public void called(String name, Instant now) {
    calls.put(name, now);
  }

  /** Notes that a card has approved its key's consent to a proposed record. */
  public void consented(String name, RingRecord proposed) {
    consents.put(name, proposed);
  }

  /**
   * Returns true if a card was used after a record was requested, or consented to the same change.
   */
  public boolean prove(String name, RingRecord proposed, Instant requested) {
    RingRecord agreed = consents.get(name);
    return !calls.getOrDefault(name, Instant.MIN).isBefore(requested)
        || (agreed != null
            && agreed.previous().equals(proposed.previous())
            && agreed.agents().equals(proposed.agents())
            && agreed.parties().equals(proposed.parties()));
  }
}
