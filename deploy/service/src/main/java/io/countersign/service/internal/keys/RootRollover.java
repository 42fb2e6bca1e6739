package io.countersign.service.internal.keys;

import io.countersign.service.internal.storage.Storage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The move of a store to the current root key, at an unsealing. Each write is atomic, and the next
 * unsealing repeats a move that did not end.
 */
record RootRollover(
    Roots roots, Domain domain, Storage storage, Histories histories, Rollover rollover) {
  private static final String BY = "root-rotation";

  void run() {
    if (roots.version() == 1) {
      return;
    }
    boolean moving = roots.isAheadOf(storage);
    // A restored store may be under a retired version.
    for (String prefix : List.of(KeyServer.KEYS, KeyServer.STATE)) {
      new SealedRows(
              storage, roots.current(), moving ? roots::earlier : roots::accepted, domain, prefix)
          .reseal();
    }
    if (moving) {
      histories.labels().forEach(this::rotate);
      roots.keepIn(storage, domain);
    }
  }

  private void rotate(String name) {
    Optional<BaseKey> base = BaseKey.named(name);
    if (base.isPresent()) {
      rotate(base.get().label());
      return;
    }
    // A rotation that was interrupted before may yield one more key of an earlier root.
    for (Optional<Label> due = outdated(name); due.isPresent(); due = outdated(name)) {
      rotate(due.get());
    }
  }

  private void rotate(Label label) {
    History unused = rollover.activate(label, rollover.stage(label, BY), BY);
  }

  /** Returns a label whose current key follows from an earlier root key, unless it is full. */
  private Optional<Label> outdated(String name) {
    History history = histories.read(name);
    Derivation first = new Derivation(roots.first(), domain);
    return history
        .numbered(history.current())
        .filter(key -> history.versions().size() < History.MAX_VERSIONS)
        .filter(
            key ->
                roots.earlier().stream()
                    .anyMatch(root -> first.under(root).isDerived(history.info(name, key))))
        .map(
            key ->
                new Label(
                    name,
                    key.mechanism(),
                    key.type(),
                    Duration.ZERO,
                    false,
                    false,
                    history.policySerial()));
  }
}
