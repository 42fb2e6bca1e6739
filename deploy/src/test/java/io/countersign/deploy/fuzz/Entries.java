package io.countersign.deploy.fuzz;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The registry of fuzz targets by name. */
final class Entries {
  private static final Map<String, Supplier<Entry>> ALL =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("api-submit", SubmitBodies::new),
              Map.entry("approvals", Approvals::new),
              Map.entry("beats", Beats::new),
              Map.entry("cards", Cards::new),
              Map.entry("ceremony", CeremonyMessages::new),
              Map.entry("configuration", Configurations::new),
              Map.entry("dissents", Dissents::new),
              Map.entry("documents", Documents::new),
              Map.entry("envelopes", Envelopes::new),
              Map.entry("evidence", EvidenceBundles::new),
              Map.entry("keys", KeyFiles::new),
              Map.entry("links", Links::new),
              Map.entry("logs", NodeLogs::new),
              Map.entry("messages", Messages::new),
              Map.entry("parcels", Parcels::new),
              Map.entry("plans", Plans::new),
              Map.entry("requests", Requests::new),
              Map.entry("ring-records", RingRecords::new),
              Map.entry("satellites", Satellites::new),
              Map.entry("shares", ShareFiles::new)));

  private Entries() {}

  static Map<String, Supplier<Entry>> all() {
    return ALL;
  }

  /**
   * Returns a target by name.
   *
   * @throws IllegalArgumentException if there is none
   */
  static Entry named(String name) {
    Supplier<Entry> entry = ALL.get(name);
    if (entry == null) {
      throw new IllegalArgumentException("no entry '" + name + "' among " + ALL.keySet());
    }
    return entry.get();
  }
}
