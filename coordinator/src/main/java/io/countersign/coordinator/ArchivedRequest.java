package io.countersign.coordinator;

import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.event.EvidenceWriter;
import io.countersign.coordinator.internal.event.MandateState;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.LatencyEstimator;
import io.countersign.coordinator.internal.request.QuorumView;
import io.countersign.coordinator.internal.request.RequestViews;
import io.countersign.coordinator.internal.request.StepContext;
import io.countersign.coordinator.internal.request.TransientState;
import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.coordinator.journal.JournalArchive;
import io.countersign.coordinator.journal.internal.EventSource;
import io.countersign.coordinator.journal.internal.OfflineActorSystem;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.RecordTaker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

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
    List<String> own =
        JournalArchive.persistenceIds(journal, RequestDirectory.PREFIX + prefix).stream()
            .map(id -> id.substring(RequestDirectory.PREFIX.length()))
            .toList();
    if (!own.isEmpty()) {
      return own;
    }
    try (OfflineActorSystem system = new OfflineActorSystem()) {
      return List.copyOf(slices(journal, prefix, new EventSerializer(system.get())).keySet());
    }
  }

  /** Returns the ids of the slices that have an entry with this prefix, by the entry's id. */
  private static Map<String, Octets> slices(Path journal, String prefix, EventSerializer serializer)
      throws IOException {
    Map<String, Octets> found = new TreeMap<>();
    EventSource source = JournalArchive.source(journal);
    String position = EventSource.START;
    for (boolean more = true; more; ) {
      EventSource.Part part = source.after(position, manifest -> manifest.startsWith("sliced/"));
      for (EventSource.Event event : part.events()) {
        Octets slice =
            Octets.ofHex(event.persistenceId().substring(RequestDirectory.PREFIX.length()));
        ((RequestEvent.Sliced) serializer.fromBinary(event.bytes(), event.manifest()))
            .entries().stream()
                .map(entry -> entry.sha256().hex())
                .filter(id -> id.startsWith(prefix))
                .forEach(id -> found.put(id, slice));
      }
      position = part.position();
      more = part.more();
    }
    return found;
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
      if (stored.isEmpty()) {
        stored =
            read(
                journal,
                slices(journal, id.hex(), serializer).getOrDefault(id.hex(), id),
                ring,
                serializer);
      }
      if (stored.signature().isEmpty()) {
        return Optional.empty();
      }
      EvidenceFile file = signature(stored, id, ring).orElseThrow().evidence().complete(records);
      Optional<MandateState.Cover> lacking =
          stored.mandate().cover().filter(cover -> cover.content().length() == 0);
      if (lacking.isEmpty()) {
        return Optional.of(file);
      }
      Octets batch = lacking.get().mandate().id();
      return Optional.of(file.withList(list(journal, batch, ring, serializer)));
    }
  }

  /** A batch ends after its entries, so it is often in a later archive, or still in the journal. */
  private static Octets list(Path journal, Octets batch, Ring ring, EventSerializer serializer)
      throws IOException {
    Path start = journal.toAbsolutePath();
    Path live = start.resolveSibling(FileJournalStore.NAME);
    List<Path> files = new ArrayList<>(ArchiveBatch.archivesIn(start.resolveSibling("")));
    files.sort(Comparator.comparing(file -> file.compareTo(start) < 0));
    files.remove(start);
    files.add(0, start);
    if (Files.exists(live)) {
      files.add(live);
    }
    return listIn(files, batch, ring, serializer)
        .orElseThrow(() ->
            new IOException(
                "the evidence needs the batch %s, which is not in %s: put the next archives beside it"
                    .formatted(batch.hex(), journal)));
  }

  private static Optional<Octets> listIn(
      List<Path> files, Octets batch, Ring ring, EventSerializer serializer) throws IOException {
    for (Path file : files) {
      Optional<Octets> list =
          read(file, batch, ring, serializer).request().flatMap(ResolvedRequest::content);
      if (list.isPresent()) {
        return list;
      }
    }
    return Optional.empty();
  }

  /** Receives the unverified evidence of one signature. */
  @FunctionalInterface
  public interface Sink {
    /**
     * @param list the content of its batch or grant, which the evidence may lack; empty if there is
     *     none
     */
    void accept(JournalEvidence evidence, Octets list) throws IOException;
  }

  /**
   * Hands over the evidence of all signatures that some keys made in a period, in one pass over
   * each file. It leaves out the entries of a long batch whose list is in none of the files.
   *
   * @param since Unix seconds, inclusive like {@code until}
   * @throws IOException if a file is not a journal, is damaged or cannot be read
   */
  public static void forEachSigned(
      List<Path> files, Ring ring, List<String> keys, long since, long until, Sink sink)
      throws IOException {
    Map<Octets, Optional<Octets>> lists = new HashMap<>();
    try (OfflineActorSystem system = new OfflineActorSystem()) {
      EventSerializer serializer = new EventSerializer(system.get());
      for (int i = 0; i < files.size(); i++) {
        List<Path> fromHere = new ArrayList<>(files);
        Collections.rotate(fromHere, -i);
        EventSource source = JournalArchive.source(files.get(i));
        EventSource.Part part =
            new EventSource.Part(List.of(), EventSource.START, /* more= */ true);
        while (part.more()) {
          part = source.after(part.position(), manifest -> manifest.startsWith("signed/"));
          for (EventSource.Event end : part.events()) {
            long at =
                ((RequestEvent.Signed) serializer.fromBinary(end.bytes(), end.manifest())).at();
            if (at < since || at > until) {
              continue;
            }
            RequestState stored = replayed(source.events(end.persistenceId()), ring, serializer);
            if (!keys.contains(stored.resolved().request().key())) {
              continue;
            }
            Optional<MandateState.Cover> cover = stored.mandate().cover();
            Optional<Octets> list =
                Optional.of(cover.map(MandateState.Cover::content).orElse(Octets.EMPTY));
            if (cover.isPresent() && cover.get().content().length() == 0) {
              Octets batch = cover.get().mandate().id();
              list =
                  lists.containsKey(batch)
                      ? lists.get(batch)
                      : listIn(fromHere, batch, ring, serializer);
              lists.put(batch, list);
            }
            if (list.isPresent()) {
              handOver(stored, ring, list.get(), sink);
            }
          }
        }
      }
    }
  }

  private static RequestState replayed(
      List<EventSource.Event> events, Ring ring, EventSerializer serializer) throws IOException {
    RequestState stored = RequestState.EMPTY;
    for (EventSource.Event event : events) {
      stored =
          stored.apply((RequestEvent) serializer.fromBinary(event.bytes(), event.manifest()), ring);
    }
    return stored;
  }

  /** Hands over the evidence of a signed request, or that of each entry of a slice. */
  private static void handOver(RequestState stored, Ring ring, Octets list, Sink sink)
      throws IOException {
    ResolvedRequest request = stored.resolved();
    JournalEvidence first = EvidenceWriter.of(stored, ring, line -> "");
    EvidenceFile bare = first.file().withList(Octets.EMPTY);
    for (int index = 0; index < request.requests().size(); index++) {
      EvidenceFile own =
          request.slice().isEmpty()
              ? bare
              : EvidenceWriter.ofEntry(request, bare, stored.signature().orElseThrow(), index);
      sink.accept(new JournalEvidence(own, first.ringRecord()), list);
    }
  }

  /**
   * Returns the signature of an ended request, if it has one. The state's type is internal.
   *
   * @param id that of the request, or of an entry of its slice
   */
  public static Optional<VerifiedSignature> signature(RequestState stored, Octets id, Ring ring) {
    Supplier<JournalEvidence> evidence = () -> EvidenceWriter.of(stored, ring, line -> "");
    return stored
        .signature()
        .map(all ->
            entry(stored.resolved(), id)
                .map(index -> VerifiedSignature.ofEntry(stored.resolved(), all, index, evidence))
                .orElseGet(
                    () -> VerifiedSignature.stored(stored.resolved(), all, List.of(), evidence)));
  }

  private static Optional<Integer> entry(ResolvedRequest request, Octets id) {
    return request
        .slice()
        .map(slice -> slice.entries().stream().map(Slice::id).toList().indexOf(id))
        .filter(index -> index >= 0);
  }

  /** Returns the reply for an ended request, or an entry of its slice, from its events. */
  public static CoordinatorCommand.Found found(
      List<RequestEvent> events, Octets id, Ring ring, Instant now) {
    RequestState replayed = RequestState.EMPTY;
    for (RequestEvent event : events) {
      replayed = replayed.apply(event, ring);
    }
    RequestState stored = replayed;
    ResolvedRequest resolved = stored.resolved();
    var context =
        new StepContext(
            now,
            now,
            now,
            Health.NOTHING,
            /* slot= */ false,
            /* mayAsk= */ false,
            LatencyEstimator.UNKNOWN);
    var quorum = new QuorumView(ring.snapshot(), stored, TransientState.NONE, context);
    RequestView view = new RequestViews(ring).of(stored, TransientState.NONE, quorum);
    return new CoordinatorCommand.Found(
        entry(resolved, id).map(resolved.requests()::get).map(view::ofEntry).orElse(view),
        signature(stored, id, ring),
        resolved.signed(),
        stored.isMandate() ? resolved.content() : Optional.empty());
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
