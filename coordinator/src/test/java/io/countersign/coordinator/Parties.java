package io.countersign.coordinator;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Things by name, of which none asked for is missing. */
public final class Parties<T> {
  private final Map<String, T> all = new TreeMap<>();

  public void put(String name, T value) {
    all.put(name, value);
  }

  /**
   * @throws IllegalArgumentException if there is none of that name
   */
  public T get(String name) {
    T value = all.get(name);
    if (value == null) {
      throw new IllegalArgumentException("no '" + name + "' among " + all.keySet());
    }
    return value;
  }

  /** In the order of their names. */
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
