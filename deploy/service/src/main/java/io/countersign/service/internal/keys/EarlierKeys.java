package io.countersign.service.internal.keys;

import io.countersign.service.internal.storage.Storage;
import java.util.List;
import java.util.Optional;

/**
 * The keys that earlier root keys derive and the labels' histories lack, as after a lost store.
 * Their numbers may be taken by now, so each that is seen gets a row of its own, named by its UID.
 */
record EarlierKeys(Roots roots, Derivation derivation, Storage rows) {
  static final String OWNER = "earlier-keys";

  /** Returns the derivation of a UID under a root key that is not retired, and notes that UID. */
  Optional<Derivation> accept(Label label, String uid) {
    Optional<Derivation> found = under(roots.accepted(), label, uid);
    if (found.isPresent() && !wasSeen(uid)) {
      var _ = rows.put(uid, 0, new byte[0]); // Another server may have been first.
    }
    return found;
  }

  Optional<Derivation> retired(Label label, String uid) {
    return under(roots.retired(), label, uid);
  }

  boolean wasSeen(String uid) {
    return rows.get(uid).isPresent();
  }

  List<String> seen() {
    return rows.list("").stream().map(Storage.Row::name).toList();
  }

  private Optional<Derivation> under(List<MasterKey> keys, Label label, String uid) {
    return keys.stream().map(derivation::under).filter(one -> one.derives(label, uid)).findFirst();
  }
}
