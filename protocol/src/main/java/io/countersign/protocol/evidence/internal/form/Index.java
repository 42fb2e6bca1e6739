package io.countersign.protocol.evidence.internal.form;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds a configuration's entries by name without scanning them. A list from {@link #copyOf} builds
 * its table at the first look-up, and keeps it through all records that leave the list unchanged.
 * Thread-safe.
 */
public final class Index<T> {
  private final Function<T, List<String>> names;

  private Index(Function<T, List<String>> names) {
    this.names = names;
  }

  /** Returns an index for entries that have one name. */
  public static <T> Index<T> by(Function<T, String> name) {
    return new Index<>(entry -> List.of(name.apply(entry)));
  }

  /** Returns an index for entries that are found under several names. */
  public static <T> Index<T> byEach(Function<T, List<String>> names) {
    return new Index<>(names);
  }

  /** Returns an immutable copy that can be searched quickly, or the list itself if it is one. */
  public List<T> copyOf(List<T> entries) {
    return indexed(entries);
  }

  /**
   * Returns the later of two lists, with as much of the earlier one's table as still holds. No
   * object may be at two positions, in one list or across both.
   */
  public static <T> List<T> edited(List<T> before, List<T> after) {
    return before instanceof Indexed<T> known ? known.editedTo(after) : after;
  }

  /** Returns the positions at which the later list has a new or another entry, ascending. */
  public static <T> List<Integer> differing(List<T> before, List<T> after) {
    Object[] were = before.toArray();
    Object[] are = after.toArray();
    List<Integer> positions = new ArrayList<>();
    for (int at = 0; at < are.length; at++) {
      if (at >= were.length || !Objects.equals(were[at], are[at])) {
        positions.add(at);
      }
    }
    return positions;
  }

  /** Returns the entries with a name, in their order. */
  public List<T> all(List<T> entries, String name) {
    List<T> found = indexed(entries).table().get(name);
    return found == null ? List.of() : Collections.unmodifiableList(found);
  }

  /** Returns the first entry with a name. */
  public Optional<T> first(List<T> entries, String name) {
    List<T> found = indexed(entries).table().get(name);
    return found == null ? Optional.empty() : Optional.of(found.get(0));
  }

  private Indexed<T> indexed(List<T> entries) {
    return entries instanceof Indexed<T> known && known.index == this
        ? known
        : new Indexed<>(this, List.copyOf(entries));
  }

  private static final class Indexed<T> extends AbstractList<T> implements RandomAccess {
    /** Beyond this, building a new table is cheaper than editing one. */
    private static final int MOST_EDITS = 16;

    private final Index<T> index;
    private final List<T> entries;
    private volatile @Nullable Map<String, List<T>> table;

    Indexed(Index<T> index, List<T> entries) {
      this.index = index;
      this.entries = entries;
    }

    @SuppressWarnings("ReferenceEquality") // An entry that repeats a name is listed once.
    Map<String, List<T>> table() {
      Map<String, List<T>> known = table;
      if (known == null) {
        known = new HashMap<>();
        for (T entry : entries) {
          for (String name : index.names.apply(entry)) {
            List<T> named = known.computeIfAbsent(name, _ -> new ArrayList<>(1));
            if (named.isEmpty() || named.get(named.size() - 1) != entry) {
              named.add(entry);
            }
          }
        }
        table = known;
      }
      return known;
    }

    /** Keeps the table if entries are only appended, or replaced under the same names. */
    @SuppressWarnings("ReferenceEquality") // Equal entries at two positions are two entries.
    Indexed<T> editedTo(List<T> after) {
      Indexed<T> next = new Indexed<>(index, List.copyOf(after));
      Map<String, List<T>> known = table;
      if (known == null || after.size() < size()) {
        return next;
      }
      Map<String, List<T>> edited = new HashMap<>();
      int edits = 0;
      for (int at = 0; at < after.size(); at++) {
        T is = after.get(at);
        T was = at < size() ? get(at) : null;
        if (is == was) {
          continue;
        }
        List<String> names = index.names.apply(is);
        if (++edits > MOST_EDITS || (was != null && !names.equals(index.names.apply(was)))) {
          return next;
        }
        for (String name : Set.copyOf(names)) {
          List<T> named =
              new ArrayList<>(edited.getOrDefault(name, known.getOrDefault(name, List.of())));
          if (was == null) {
            named.add(is);
          } else {
            named.replaceAll(entry -> entry == was ? is : entry);
          }
          edited.put(name, named);
        }
      }
      next.table = Overlay.of(known, edited);
      return next;
    }

    @Override
    public T get(int at) {
      return entries.get(at);
    }

    @Override
    public int size() {
      return entries.size();
    }

    @Override
    public Object[] toArray() {
      return entries.toArray();
    }
  }
}
