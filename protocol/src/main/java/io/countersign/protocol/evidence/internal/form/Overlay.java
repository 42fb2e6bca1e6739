package io.countersign.protocol.evidence.internal.form;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map that shares most entries with an earlier one, so that a record need not copy the
 * indexes of its predecessor. Keys keep the order in which they first came. Thread-safe.
 */
public final class Overlay<K, V> extends AbstractMap<K, V> {
  private final Map<K, V> shared;
  private final Map<K, V> recent;
  private volatile @Nullable Map<K, V> whole;

  private Overlay(Map<K, V> shared, Map<K, V> recent) {
    this.shared = shared;
    this.recent = recent;
  }

  /** Returns a map with entries added or replaced. The earlier map must never change. */
  public static <K, V> Map<K, V> of(Map<K, V> earlier, Map<K, V> changes) {
    if (changes.isEmpty()) {
      return earlier;
    }
    Overlay<K, V> last =
        earlier instanceof Overlay<K, V> known ? known : new Overlay<>(earlier, Map.of());
    Map<K, V> recent = merged(last.recent, changes);
    // The square root balances the small copy for each change against the rare large one.
    return recent.size() > Math.sqrt(last.shared.size())
        ? merged(last.shared, recent)
        : new Overlay<>(last.shared, recent);
  }

  private static <K, V> Map<K, V> merged(Map<K, V> earlier, Map<K, V> later) {
    Map<K, V> all = new LinkedHashMap<>(earlier);
    all.putAll(later);
    return all;
  }

  @Override
  public @Nullable V get(Object key) {
    V value = recent.get(key);
    return value == null ? shared.get(key) : value;
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    Map<K, V> all = whole;
    if (all == null) {
      all = Collections.unmodifiableMap(merged(shared, recent));
      whole = all;
    }
    return all.entrySet();
  }
}
