package io.countersign.coordinator;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A map by party name that fails on a missing name. */
public final class Parties<T> {
  private final Map<String, T> all = new TreeMap<>();

  public void put(String name, T value) {
    all.put(name, value);
  }

  /**
   * Returns the value for a name.
   *
   * @throws IllegalArgumentException if there is none of that name
   */
  public T get(String name) {
    T value = all.get(name);
    if (value == null) {
      throw new IllegalArgumentException("no '" + name + "' among " + all.keySet());
    }
    return value;
  }

  /** Returns the values sorted by name. */
  public Collection<T> values() {
    return all.values();
  }

  public Collection<String> names() {
    return all.keySet();
  }

  public void forEachName(Consumer<String> action) {
    all.keySet().forEach(action);
  }

  public Map<String, T> asMap() {
    return Map.copyOf(all);
  }
}
