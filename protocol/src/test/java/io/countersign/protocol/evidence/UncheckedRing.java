package io.countersign.protocol.evidence;

import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Rings that {@link Ring#pinned} refuses, for tests whose arithmetic must be cheap. */
public final class UncheckedRing {
  private UncheckedRing() {}

  /** The same ring whose key of that name is shared by other public records, whatever their N. */
  public static Ring with(Ring ring, String key, Map<Family, PublicRecord> families) {
    KeyRecord before = ring.key(key).orElseThrow().record();
    Map<String, String> keyIds = new HashMap<>();
    Map<String, List<String>> algorithms = new HashMap<>();
    families.forEach((family, record) -> {
      String mode = family.mode().label();
      keyIds.put(family.label(), record.keyId().toString());
      algorithms.put(mode, before.algorithms().getOrDefault(mode, List.of()));
    });
    KeyRecord record =
        new KeyRecord(
            before.v(),
            before.name(),
            before.version(),
            before.purpose(),
            before.threshold(),
            keyIds,
            algorithms,
            before.devices(),
            before.quorums(),
            before.digestOnly(),
            families.containsKey(Family.PLAIN));
    RingView view = RingView.first(ring.record(), ring.genesis());
    Octets recordId = Octets.of(Json.write(record)).sha256();
    view.keys.put(key, new Ring.KeySet(record, recordId, families, false));
    return new Ring(view);
  }
}
