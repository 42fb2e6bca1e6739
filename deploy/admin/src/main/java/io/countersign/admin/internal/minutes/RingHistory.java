package io.countersign.admin.internal.minutes;

import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.TrustAnchor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A ring's verified configuration records, and the ring after each.
 *
 * @param records from record 0
 */
record RingHistory(List<String> records, List<Ring> rings) {
  /**
   * Verifies the records.
   *
   * @throws io.countersign.protocol.evidence.EvidenceException if they are not the trusted ring's
   */
  static RingHistory of(List<String> records, TrustAnchor anchor) {
    if (anchor.state().isPresent()) {
      Ring _ = anchor.verify(records);
    }
    Ring ring = TrustAnchor.of(anchor.genesis()).verify(records.stream().limit(1).toList());
    List<Ring> rings = new ArrayList<>(List.of(ring.snapshot()));
    for (String record : records.subList(1, records.size())) {
      ring.take(ring.next(record));
      rings.add(ring.snapshot());
    }
    return new RingHistory(List.copyOf(records), rings);
  }

  /** Returns record 0 and those that are stored beside it, unverified. */
  static List<String> stored(Path firstRecord) throws IOException {
    RecordFiles files = new RecordFiles(firstRecord);
    List<String> texts = new ArrayList<>();
    for (Optional<String> next = files.text(0); next.isPresent(); next = files.text(texts.size())) {
      texts.add(next.get());
    }
    return texts;
  }

  Ring latest() {
    return rings.getLast();
  }
}
