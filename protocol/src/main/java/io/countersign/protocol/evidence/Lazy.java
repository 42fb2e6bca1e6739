package io.countersign.protocol.evidence;

import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A value that is computed at its first use. Thread-safe. */
final class Lazy<T> {
  private final Supplier<T> source;
  private volatile @Nullable T value;

  /**
   * @param source a pure function; concurrent first uses may each call it
   */
  Lazy(Supplier<T> source) {
    this.source = source;
  }

  T get() {
    T known = value;
    if (known == null) {
      known = source.get();
      value = known;
    }
    return known;
  }

  static <E> List<E> list(Supplier<List<E>> source) {
    Lazy<List<E>> list = new Lazy<>(source);
    return new AbstractList<>() {
      @Override
      public E get(int at) {
        return list.get().get(at);
      }

      @Override
      public int size() {
        return list.get().size();
      }
    };
  }

  static <K, V> Map<K, V> map(Supplier<Map<K, V>> source) {
    Lazy<Map<K, V>> map = new Lazy<>(source);
    return new AbstractMap<>() {
      @Override
      public @Nullable V get(Object key) {
        return map.get().get(key);
      }

      @Override
      public boolean containsKey(Object key) {
        return map.get().containsKey(key);
      }

      @Override
      public Set<Map.Entry<K, V>> entrySet() {
        return map.get().entrySet();
      }
    };
  }
}
