package io.countersign.coordinator.internal.history;

import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.coordinator.journal.JournalArchive;
import io.countersign.coordinator.journal.internal.EventSource;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Fills a {@link HistoryStore} from the journal, and from each archive in the journal's directory.
 * It only reads them, so a request may move from one to the other at any time: whichever is read
 * first supplies its entry. Not thread-safe.
 */
final class HistoryIndexer {
  private final RequestHistory.Sources sources;
  private final EventSerializer serializer;
  private final HistoryStore store;
  private final List<String> archivesRead;

  /** The kinds of the batches and grants that entries of earlier releases use, by id. */
  private final Map<String, Optional<String>> kinds = new HashMap<>();

  private String position;
  private Optional<Reading> reading = Optional.empty();

  /** An archive that is read up to a position, and its {@link #mark} from before. */
  private record Reading(String name, String mark, EventSource events, String position) {}

  HistoryIndexer(RequestHistory.Sources sources, EventSerializer serializer, HistoryStore store) {
    this.sources = sources;
    this.serializer = serializer;
    this.store = store;
    this.archivesRead = new ArrayList<>(store.checkpoint().archives());
    this.position = store.checkpoint().position();
  }

  HistoryStore store() {
    return store;
  }

  ChangeTitles titles() {
    return sources.titles();
  }

  /** Adds the title and the file, as an answer has them. */
  HistoryEntry shown(HistoryEntry entry) {
    if (!entry.key().equals(RingRecord.SWA)
        || RequestKind.of(entry.purpose()) != RequestKind.ADMIN) {
      return entry.under().isEmpty() || entry.underKind() != null
          ? entry.shown()
          : kinds
              .computeIfAbsent(entry.under(), this::kindOf)
              .map(entry::withUnderKind)
              .orElse(entry)
              .shown();
    }
    return entry.with(titles().of(entry, () -> content(entry.id())).orElse(entry.name()), null);
  }

  private Optional<String> kindOf(String mandate) {
    try {
      Optional<HistoryStore.Row> ended = store.find(mandate, 0, Long.MAX_VALUE);
      if (ended.isPresent()) {
        return Optional.of(ended.get().entry().purpose());
      }
      List<RequestEvent> events = inJournal(mandate);
      return events.isEmpty()
          ? Optional.empty()
          : Optional.of(entry(mandate, events, "").purpose());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Optional<Octets> content(String id) {
    try {
      return Entries.content(inJournal(id));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads at least one part, and more while there is time.
   *
   * @return true if every request that had ended before the call now has its entry
   */
  boolean catchUp(BooleanSupplier hasTime) throws IOException {
    boolean more;
    do {
      more = readArchive() || readJournal();
    } while (more && hasTime.getAsBoolean());
    store.commit(position, archivesRead);
    return !more;
  }

  private boolean readJournal() throws IOException {
    EventSource.Part part = read(sources.journal(), position);
    position = part.position();
    return part.more();
  }

  /** Returns false if no archive is left to read. */
  private boolean readArchive() throws IOException {
    if (reading.isEmpty()) {
      reading =
          archives().stream()
              .filter(name -> !archivesRead.contains(mark(name)))
              .findFirst()
              .map(name -> new Reading(name, mark(name), archive(name), EventSource.START));
    }
    if (reading.isEmpty()) {
      return false;
    }
    Reading now = reading.get();
    EventSource.Part part = read(now.events(), now.position());
    if (part.more()) {
      reading = Optional.of(new Reading(now.name(), now.mark(), now.events(), part.position()));
    } else {
      reading = Optional.empty();
      archivesRead.removeIf(mark -> mark.startsWith(now.name() + "/"));
      archivesRead.add(now.mark());
    }
    return true;
  }

  /** Includes the size, so that an archive that was still being copied is read again. */
  private String mark(String name) {
    return name + "/" + sources.folder().resolve(name).toFile().length();
  }

  private EventSource.Part read(EventSource source, String from) throws IOException {
    EventSource.Part part = source.after(from, EventSerializer::isLast);
    for (EventSource.Event ending : part.events()) {
      String id = ending.persistenceId().substring(RequestDirectory.PREFIX.length());
      long ended = Entries.endOf(decoded(ending));
      // A row of the same id may be that of an entry whose slice has failed.
      if (store
          .find(id, ended, ended)
          .filter(row -> row.entry().journalId().equals(id))
          .isEmpty()) {
        List<RequestEvent> events = events(source, id);
        // Without events it was archived just now, and the next call reads that archive.
        if (!events.isEmpty()) {
          for (HistoryEntry row : Entries.rows(entry(id, events, ""), events)) {
            store.add(row);
          }
        }
      }
    }
    return part;
  }

  static HistoryEntry entry(String id, List<RequestEvent> events, String openState)
      throws IOException {
    try {
      return Entries.of(events, openState);
    } catch (EvidenceException e) {
      throw new IOException("the events of request " + id + " are malformed: " + e.getMessage());
    }
  }

  /** Returns a request's events from the journal; none if it is not there. */
  List<RequestEvent> inJournal(String id) throws IOException {
    return events(sources.journal(), id);
  }

  /** Returns an ended request's events from wherever they are; none if its archive is gone. */
  List<RequestEvent> ofEnded(HistoryEntry entry) throws IOException {
    List<RequestEvent> events = inJournal(entry.journalId());
    for (String name : likelyFirst(entry)) {
      if (endsAs(events, entry)) {
        break;
      }
      events = events(archive(name), entry.journalId());
    }
    return endsAs(events, entry) ? events : List.of();
  }

  /**
   * The first archive whose time is not before a request's end holds it, unless it stayed longer.
   */
  private List<String> likelyFirst(HistoryEntry entry) throws IOException {
    String ended = ArchiveBatch.stem(entry.ended());
    return archives().stream()
        .sorted(Comparator.comparing(name -> name.compareTo(ended) < 0))
        .toList();
  }

  private static boolean endsAs(List<RequestEvent> events, HistoryEntry entry) {
    return !events.isEmpty() && Entries.endOf(events.get(events.size() - 1)) == entry.ended();
  }

  /** Returns the names of the archives, oldest first. */
  private List<String> archives() throws IOException {
    try (Stream<Path> files = Files.list(sources.folder())) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(sources::isArchive)
          .sorted()
          .toList();
    }
  }

  private EventSource archive(String name) {
    return JournalArchive.source(sources.folder().resolve(name));
  }

  private List<RequestEvent> events(EventSource source, String id) throws IOException {
    List<RequestEvent> events = new ArrayList<>();
    for (EventSource.Event event : source.events(RequestDirectory.PREFIX + id)) {
      events.add(decoded(event));
    }
    return events;
  }

  private RequestEvent decoded(EventSource.Event event) throws IOException {
    try {
      return (RequestEvent) serializer.fromBinary(event.bytes(), event.manifest());
    } catch (IllegalArgumentException e) {
      throw new IOException(event.persistenceId() + ": " + e.getMessage());
    }
  }
}
