package io.countersign.service.internal.keys;

import io.countersign.service.internal.storage.Storage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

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
    for (String prefix : List.of(KeyServer.KEYS, KeyServer.STATE)) {
      new SealedRows(storage, roots.current(), roots::movable, domain, prefix).reseal();
    }
    if (roots.isAheadOf(storage)) {
      rollover.voidTokens();
      histories.labels().forEach(this::rotate);
      roots.keepIn(storage, domain);
    }
  }

  private void rotate(String name) {
    Optional<BaseKey> base = BaseKey.named(name);
    if (base.isPresent()) {
      // An interrupted rotation has left a key that the earlier root opened.
      if (histories.read(name).pending().isPresent()) {
        rotate(base.get().label());
      }
      rotate(base.get().label());
      return;
    }
    try {
      for (Optional<Label> due = outdated(name); due.isPresent(); due = outdated(name)) {
        rotate(due.get());
      }
    } catch (KeyException e) {
      if (e.kind() != KeyException.Kind.DAMAGED) {
        throw e;
      }
      LoggerFactory.getLogger(RootRollover.class)
          .warn("a label is not rotated: {}", e.getMessage());
    }
  }

  private void rotate(Label label) {
    var _ = rollover.activate(label, rollover.stage(label, BY), BY);
  }

  /**
   * Returns a label whose current key could follow from the current root key and does not, unless
   * it is full.
   */
  private Optional<Label> outdated(String name) {
    History history = histories.read(name);
    Derivation first = new Derivation(roots.first(), domain);
    return history
        .numbered(history.current())
        .filter(key -> history.versions().size() < History.MAX_VERSIONS)
        .filter(key -> !key.imported() && key.type().seedBytes() > 0)
        .filter(key -> !first.under(roots.current()).isDerived(history.info(name, key)))
        .map(key ->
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
