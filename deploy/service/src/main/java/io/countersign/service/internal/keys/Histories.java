package io.countersign.service.internal.keys;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.service.internal.storage.Storage;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads and changes the rows of labels, and refuses a row that has lost what it once held. */
final class Histories {
  private static final int ATTEMPTS = 100;

  /** A history with the time of its reading, and its stored row if that was read. */
  private record Seen(long rowVersion, History history, Instant at, Storage.@Nullable Row row) {}

  private final SealedRows rows;
  private final Clock clock;
  private final Map<String, Seen> seen = new ConcurrentHashMap<>();

  Histories(SealedRows rows, Clock clock) {
    this.rows = rows;
    this.clock = clock;
  }

  /** Returns the history as last read, if the label's cache time allows that. */
  History recent(Label label) {
    Seen last = seen.get(label.name());
    return last != null && KeyCache.isFresh(last.at(), label.cache(), clock.instant())
        ? last.history()
        : read(label.name());
  }

  History read(String label) {
    return fetch(label).history();
  }

  Set<String> labels() {
    return rows.stored().keySet();
  }

  /** Confirms the unchanged rows that this server has read, and returns the labels of the rest. */
  List<String> changed() {
    Map<String, Seen> before = Map.copyOf(seen);
    Map<String, Storage.Row> stored = rows.stored();
    List<String> changed = new ArrayList<>();
    before.forEach((label, last) -> {
      if (last.row() != null && last.row().equals(stored.get(label))) {
        remember(label, new Seen(last.rowVersion(), last.history(), clock.instant(), last.row()));
      } else {
        changed.add(label);
      }
    });
    return changed;
  }

  /** Applies a change, again if another server wrote first, and returns the stored result. */
  History update(String label, UnaryOperator<History> change) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Seen before = fetch(label);
      History after = change.apply(before.history());
      if (after.equals(before.history())) {
        return after;
      }
      if (rows.put(label, before.rowVersion(), Json.write(after))) {
        remember(label, new Seen(before.rowVersion() + 1, after, clock.instant(), null));
        return after;
      }
    }
    throw KeyException.unavailable("other servers keep changing label " + label + ": try again");
  }

  private Seen fetch(String label) {
    Seen last = seen.get(label);
    Instant now = clock.instant();
    Seen found =
        rows.stored(label)
            .map(row -> new Seen(row.version(), parse(rows.open(label, row)), now, row))
            .orElse(new Seen(0, History.EMPTY, now, null));
    if (last != null && !continues(found, last)) {
      // Stops the use of the remembered history: the store may have lost its current key.
      seen.put(label, new Seen(last.rowVersion(), last.history(), Instant.EPOCH, null));
      throw KeyException.damaged("the row of label " + label + " was deleted or rolled back");
    }
    if (found.rowVersion() > 0) {
      remember(label, found);
    }
    return found;
  }

  private static boolean continues(Seen found, Seen last) {
    History known = last.history();
    return found.rowVersion() >= last.rowVersion()
        && known.newestFirst().limit(1).allMatch(v -> found.history().withUid(v.uid()).isPresent());
  }

  private void remember(String label, Seen found) {
    seen.merge(label, found, (last, next) -> next.rowVersion() < last.rowVersion() ? last : next);
  }

  static History parse(Storage.Row row) {
    byte[] bytes = row.value().toByteArray();
    try {
      Json.version("keys", bytes, History.FORMAT);
      return Json.read("keys", bytes, History.class);
    } catch (EvidenceException e) {
      throw new KeyException(
          KeyException.Kind.DAMAGED, "label " + row.name() + ": " + e.getMessage(), e);
    }
  }
}
