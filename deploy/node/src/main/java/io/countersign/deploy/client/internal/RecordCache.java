package io.countersign.deploy.client.internal;

import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An approver's own copy of a ring's records. Each is verified from the pinned record 0 whenever it
 * is read, and the copy only grows.
 */
final class RecordCache {
  private final Octets genesis;
  private final RecordFiles files;
  private final Consumer<String> warnings;
  private final List<String> texts = new ArrayList<>();
  private @Nullable Ring ring;

  /**
   * Reads the stored records.
   *
   * @param caches the directory that holds one directory for each ring
   * @throws ConfigException if one is damaged
   */
  RecordCache(Path caches, Octets genesis, Consumer<String> warnings) {
    Path directory = caches.resolve(genesis.hex());
    this.genesis = genesis;
    this.files = new RecordFiles(directory.resolve("ring.jws"));
    this.warnings = warnings;
    try {
      for (Optional<String> text = files.text(0); text.isPresent(); text = files.text(size())) {
        apply(text.get());
      }
    } catch (IOException | EvidenceException e) {
      throw new ConfigException(
          "your copy of record %s is damaged (%s): delete %s, and the records are fetched again"
              .formatted(size(), Causes.of(e), directory));
    }
  }

  /** Returns the number of records, which is also the sequence number of the next. */
  int size() {
    return texts.size();
  }

  List<String> texts() {
    return List.copyOf(texts);
  }

  Ring ring() {
    if (ring == null) {
      throw new EvidenceException("ring-record:sequence", "the coordinator withholds record 0");
    }
    return ring;
  }

  /**
   * Verifies, applies and stores the next record.
   *
   * @throws EvidenceException if it is not the next record of the pinned ring
   */
  void add(String text) {
    int sequence = size();
    apply(text);
    try {
      files.keep(sequence, text);
    } catch (IOException e) {
      warnings.accept(
          "record %s of the ring cannot be stored and will be fetched again next time: %s"
              .formatted(sequence, Causes.of(e)));
    }
  }

  private void apply(String text) {
    if (ring == null) {
      ring = Ring.pinned(text, genesis);
    } else {
      ring.take(ring.next(text));
    }
    texts.add(text);
  }
}
