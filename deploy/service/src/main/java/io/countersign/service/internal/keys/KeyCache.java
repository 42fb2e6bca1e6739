package io.countersign.service.internal.keys;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys that engines have loaded. The least recently used key leaves when it is full. */
final class KeyCache {
  private record Slot(Engine engine, String uid) {}

  private record Entry(Engine.Loaded key, Instant at, Duration life, Set<String> callers) {}

  private final Map<Slot, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private final int capacity;
  private final Clock clock;

  KeyCache(int capacity, Clock clock) {
    this.capacity = capacity;
    this.clock = clock;
  }

  /** A clock that was set back does not extend a life. */
  static boolean isFresh(Instant since, Duration life, Instant now) {
    return !now.isBefore(since) && Duration.between(since, now).compareTo(life) < 0;
  }

  synchronized Engine.@Nullable Loaded get(Engine engine, Engines.Demand demand) {
    Slot slot = new Slot(engine, demand.version().uid());
    Entry entry = entries.get(slot);
    if (entry == null || !isFresh(entry.at(), demand.label().cache(), clock.instant())) {
      entries.remove(slot);
      return null;
    }
    entry.callers().add(demand.caller());
    return entry.key();
  }

  synchronized void put(Engine engine, Engines.Demand demand, Engine.Loaded key) {
    Duration life = demand.label().cache();
    if (life.isZero()) {
      return;
    }
    entries.put(
        new Slot(engine, demand.version().uid()),
        new Entry(key, clock.instant(), life, new HashSet<>(Set.of(demand.caller()))));
    if (entries.size() > capacity) {
      entries.remove(entries.keySet().iterator().next());
    }
  }

  synchronized void expire() {
    Instant now = clock.instant();
    entries.values().removeIf(entry -> !isFresh(entry.at(), entry.life(), now));
  }

  synchronized void flush(String caller) {
    entries.values().removeIf(entry -> entry.callers().contains(caller));
  }

  synchronized void flush(Engine engine) {
    entries.keySet().removeIf(slot -> slot.engine().equals(engine));
  }

  synchronized int size() {
    return entries.size();
  }
}
