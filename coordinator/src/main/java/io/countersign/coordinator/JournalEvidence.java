package io.countersign.coordinator;

import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.wire.RecordTaker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a signed request's evidence that the journal holds.
 *
 * @param file the evidence without configuration records
 * @param ringRecord sequence number of the last configuration record that it needs
 */
public record JournalEvidence(EvidenceFile file, long ringRecord) {

  /**
   * Returns the evidence with the configuration records added.
   *
   * @param records source of those records, including record 0
   * @throws IllegalStateException if one of them is missing
   */
  public EvidenceFile complete(RecordTaker.Keeper records) throws IOException {
    List<String> texts = new ArrayList<>();
    for (long sequence = 0; sequence <= ringRecord; sequence++) {
      long number = sequence;
      texts.add(
          records
              .text(number)
              .orElseThrow(() ->
                  new IllegalStateException("configuration record " + number + " is missing")));
    }
    return file.withRecords(texts);
  }
}
