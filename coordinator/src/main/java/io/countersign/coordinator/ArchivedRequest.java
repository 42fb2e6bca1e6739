package io.countersign.coordinator;

import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.event.EvidenceWriter;
import io.countersign.coordinator.internal.event.MandateState;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.ResolvedRequest;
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
    try (OfflineActorSystem system = new OfflineActorSystem()) {
      EventSerializer serializer = new EventSerializer(system.get());
      RequestState stored = read(journal, id, ring, serializer);
      if (stored.signature().isEmpty()) {
        return Optional.empty();
      }
      EvidenceFile file = EvidenceWriter.of(stored, ring, line -> "").complete(records);
      Optional<MandateState.Cover> lacking =
          stored.mandate().cover().filter(cover -> cover.content().length() == 0);
      if (lacking.isEmpty()) {
        return Optional.of(file);
      }
      Octets batch = lacking.get().mandate().id();
      Octets list =
          read(journal, batch, ring, serializer)
              .request()
              .flatMap(ResolvedRequest::content)
              .orElseThrow(
                  () ->
                      new IOException(
                          "the evidence needs the batch "
                              + batch.hex()
                              + ", which is not in "
                              + journal));
      return Optional.of(file.under(lacking.get().use(list)));
    }
  }

  private static RequestState read(Path journal, Octets id, Ring ring, EventSerializer serializer)
      throws IOException {
    RequestState[] stored = {RequestState.EMPTY};
    JournalArchive.read(
        journal,
        RequestDirectory.PREFIX + id.hex(),
        (manifest, octets) ->
            stored[0] =
                stored[0].apply((RequestEvent) serializer.fromBinary(octets, manifest), ring));
    return stored[0];
  }
}
