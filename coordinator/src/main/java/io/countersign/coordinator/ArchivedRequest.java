package io.countersign.coordinator;

import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.event.EvidenceWriter;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.journal.JournalArchive;
import io.countersign.coordinator.journal.internal.OfflineActorSystem;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.RecordTaker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Offline reader of requests in a journal file that no coordinator has open, such as an archive or
 * a copy.
 */
public final class ArchivedRequest {
  private ArchivedRequest() {}

  /**
   * Returns the ids of the requests in a file that start with a prefix of lower-case hex digits.
   *
   * @throws IOException if the file is not a journal, is damaged or cannot be read
   */
  public static List<String> ids(Path journal, String prefix) throws IOException {
    return JournalArchive.persistenceIds(journal, RequestDirectory.PREFIX + prefix).stream()
        .map(id -> id.substring(RequestDirectory.PREFIX.length()))
        .toList();
  }

  /**
   * Builds the evidence file of a signed request, without verifying it.
   *
   * @param ring the ring with all its configuration records applied
   * @param records source of those records, including record 0
   * @return empty if the request is absent or was not signed
   * @throws IOException if the file is not a journal, is damaged or cannot be read
   */
  public static Optional<EvidenceFile> evidence(
      Path journal, Octets id, Ring ring, RecordTaker.Keeper records) throws IOException {
    RequestState[] stored = {RequestState.EMPTY};
    try (OfflineActorSystem system = new OfflineActorSystem()) {
      EventSerializer serializer = new EventSerializer(system.get());
      JournalArchive.read(
          journal,
          RequestDirectory.PREFIX + id.hex(),
          (manifest, octets) ->
              stored[0] =
                  stored[0].apply((RequestEvent) serializer.fromBinary(octets, manifest), ring));
    }
    return stored[0].signature().isEmpty()
        ? Optional.empty()
        : Optional.of(EvidenceWriter.of(stored[0], ring, line -> "").complete(records));
  }
}
