package io.countersign.deploy.cli.internal.history;

import io.countersign.deploy.cli.internal.inbox.ApproverOptions;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Ring;
import java.util.ArrayList;
import java.util.List;

/**
 * A ring's configuration after one record.
 *
 * @param hash SHA-256 of that record's payload, in hex
 */
record Revision(String hash, Configuration configuration) {

  /** Verifies and applies the records in order. The result's index is the sequence number. */
  static List<Revision> replay(ApproverOptions.Records records) {
    List<String> texts = records.texts();
    Ring ring = Ring.pinned(texts.get(0), records.genesis());
    List<Revision> revisions = new ArrayList<>(List.of(of(ring)));
    for (String text : texts.subList(1, texts.size())) {
      ring.take(ring.next(text));
      revisions.add(of(ring));
    }
    return revisions;
  }

  private static Revision of(Ring ring) {
    return new Revision(ring.hash().hex(), ring.configuration());
  }
}
