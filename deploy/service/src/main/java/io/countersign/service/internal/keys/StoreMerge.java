package io.countersign.service.internal.keys;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.storage.Storage;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Adds to a store the data keys that only another store of its domain has. It changes no row, so it
 * loses nothing and can be repeated after a crash.
 */
final class StoreMerge {
  private final Roots roots;
  private final Domain domain;
  private final Storage other;
  private final Histories histories;
  private final Rollover source;
  private boolean whole = true;

  StoreMerge(Roots roots, Domain domain, Storage other, Clock clock) {
    this.roots = roots;
    this.domain = domain;
    this.other = other;
    histories = new Histories(rows(KeyServer.KEYS), clock);
    source = new Rollover(histories, roots, domain, event -> {}, clock);
  }

  private SealedRows rows(String prefix) {
    return new SealedRows(other, roots.current(), roots::movable, domain, prefix);
  }

  private SealedRows state(String owner) {
    return rows(KeyServer.STATE + owner + "/");
  }

  /**
   * @param linked the owner of rows that only make sense together
   * @return false if a row of the other store did not open
   */
  boolean into(KeyServer server, Rollover target, MergedKeys merged, String linked) {
    Set<String> present = new HashSet<>();
    server.search(key -> true).forEach(key -> present.add(key.uid()));
    Consumer<History.Version> take =
        version -> {
          if (present.add(version.uid())) {
            History.Version taken = target.takenFrom(source, version);
            target.report("merge", MergedKeys.labelOf(version), taken, "");
            merged.add(taken);
          }
        };
    for (String label : histories.labels()) {
      if (BaseKey.named(label).isEmpty()) {
        unlessDamaged(() -> histories.read(label).versions().forEach(take));
      }
    }
    unlessDamaged(() -> new MergedKeys(state(MergedKeys.OWNER)).read().forEach(take));
    unlessDamaged(() -> copy(state(EarlierKeys.OWNER).list(""), server.rows(EarlierKeys.OWNER)));
    unlessDamaged(() -> copyWhole(state(linked).list(""), server.rows(linked)));
    return whole;
  }

  private static void copyWhole(List<Storage.Row> rows, Storage target) {
    Map<String, Octets> theirs =
        rows.stream().collect(Collectors.toMap(Storage.Row::name, Storage.Row::value));
    if (target.list("").stream()
        .allMatch(own -> Objects.equals(own.value(), theirs.get(own.name())))) {
      copy(rows, target);
    } else if (!rows.isEmpty()) {
      LoggerFactory.getLogger(StoreMerge.class)
          .warn("both stores have keys of releases, and this one keeps its own");
    }
  }

  private static void copy(List<Storage.Row> rows, Storage target) {
    rows.forEach(row -> target.put(row.name(), 0, row.value().toByteArray()));
  }

  private void unlessDamaged(Runnable part) {
    try {
      part.run();
    } catch (KeyException e) {
      if (e.kind() != KeyException.Kind.DAMAGED) {
        throw e;
      }
      whole = false;
      LoggerFactory.getLogger(StoreMerge.class).warn("a row is not merged: {}", e.getMessage());
    }
  }
}
