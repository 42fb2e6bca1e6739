package io.countersign.agent;

import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * A map in insertion order with an index by expiry, so that removing the expired values does not
 * visit the others. Not thread-safe.
 */
final class ExpiringMap<K, V> {
  private final ToLongFunction<V> lastSecond;
  private final Map<K, V> values = new LinkedHashMap<>();
  private final NavigableMap<Long, Set<K>> byLastSecond = new TreeMap<>();

  /**
   * @param lastSecond the last epoch second in which a value is valid
   */
  ExpiringMap(ToLongFunction<V> lastSecond) {
    this.lastSecond = lastSecond;
  }

  /** Returns a read-only view, oldest first. */
  Map<K, V> asMap() {
    return Collections.unmodifiableMap(values);
  }

  /** Adds a value, or replaces one in its place. */
  void put(K key, V value) {
    V replaced = values.put(key, value);
    if (replaced != null) {
      unindex(key, replaced);
    }
    byLastSecond.computeIfAbsent(lastSecond.applyAsLong(value), second -> new HashSet<>()).add(key);
  }

  void removeExpired(long nowSeconds) {
    Map<Long, Set<K>> expired = byLastSecond.headMap(nowSeconds);
    expired.values().forEach(keys -> keys.forEach(values::remove));
    expired.clear();
  }

  /** If there are more than {@code most} values, removes all expired ones and then the oldest. */
  void trim(int most, long nowSeconds) {
    if (values.size() > most) {
      removeExpired(nowSeconds);
    }
    var entries = values.entrySet().iterator();
    while (values.size() > most) {
      Map.Entry<K, V> oldest = entries.next();
      unindex(oldest.getKey(), oldest.getValue());
      entries.remove();
    }
  }

  private void unindex(K key, V value) {
    byLastSecond.computeIfPresent(
        lastSecond.applyAsLong(value),
        (second, keys) -> {
          keys.remove(key);
          return keys.isEmpty() ? null : keys;
        });
  }
}
