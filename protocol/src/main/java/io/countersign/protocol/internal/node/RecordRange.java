package io.countersign.protocol.internal.node;

import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Consecutive configuration records that fit into one message. */
public sealed interface RecordRange {
  int MAX_RECORDS = 512;

  /** Asks a device for a range. It travels enclosed, and the answer is {@code NextRecords}. */
  record AskRecords(long first) implements RecordRange {}

  /**
   * Reads the first record, and as many more as fit into {@link Wire#MAX_CONTENT}.
   *
   * @param last at most the current record; a later one may be stored but not yet logged (I7)
   */
  static List<String> read(RecordTaker.Keeper store, long first, long last) throws IOException {
    List<String> records = new ArrayList<>();
    long bytes = 0;
    for (long sequence = first; sequence <= last && records.size() < MAX_RECORDS; sequence++) {
      Optional<String> text = store.text(sequence);
      bytes += text.map(String::length).orElse(0);
      if (text.isEmpty() || (bytes > Wire.MAX_CONTENT && !records.isEmpty())) {
        break;
      }
      records.add(text.get());
    }
    return records;
  }
}
