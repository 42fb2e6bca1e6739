package io.countersign.service.internal.keys;

import io.countersign.protocol.evidence.Json;
import io.countersign.service.internal.storage.Storage;
import java.util.List;
import java.util.Optional;

/**
 * The versions that were taken from other stores of the domain. Their numbers may be taken in their
 * labels, so each has a row of its own, named by its UID. They open data, and never become current.
 */
final class MergedKeys {
  static final String OWNER = "merged-keys";

  private final Storage rows;
  private volatile List<History.Version> known = List.of();

  MergedKeys(Storage rows) {
    this.rows = rows;
  }

  /** Reads the rows again, which another server may have added to. */
  List<History.Version> read() {
    known = rows.list("").stream().map(MergedKeys::parse).toList();
    return known;
  }

  /** Returns a label's versions as last read. */
  List<History.Version> recent(String label) {
    return known.stream().filter(version -> labelOf(version).equals(label)).toList();
  }

  Optional<History.Version> find(String uid) {
    return rows.get(uid).map(MergedKeys::parse);
  }

  void add(History.Version version) {
    // Another server may have been first.
    var _ = rows.put(version.uid(), 0, Json.write(History.EMPTY.adding(version)));
  }

  static String labelOf(History.Version version) {
    return KeyInfo.labelOf(version.uid()).orElseThrow();
  }

  private static History.Version parse(Storage.Row row) {
    return Histories.parse(row).versions().get(0);
  }
}
