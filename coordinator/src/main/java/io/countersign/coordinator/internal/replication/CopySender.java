package io.countersign.coordinator.internal.replication;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.coordinator.internal.retention.EmbeddedArchiver;
import io.countersign.coordinator.journal.internal.JournalFrames;
import io.countersign.protocol.evidence.internal.form.MayLack;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends this coordinator's {@link Replica} (its journal and CA database) to other members of the
 * Raft group, page by page, while it stays in use. The copy has at least all that was applied when
 * it began; the receiver replays the log for the rest.
 */
final class CopySender implements AutoCloseable {
  private static final int PAGE_BYTES = 512 * 1024;
  private static final Duration ABANDONED_AFTER = Duration.ofMinutes(1);

  /** The time that a receiver has to tell Ratis of its whole copy. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /** The longest time for which copies keep the log from being shortened. */
  private static final Duration LONGEST_DELAY = Duration.ofHours(6);

  private final Replica replica;
  private final CheckedValues values;
  private final EmbeddedArchiver archiver;
  private final Map<String, Copy> copies = new ConcurrentHashMap<>();
  private volatile MonotonicTime lastIdle = MonotonicTime.now();

  /**
   * A call for a page. Page 0 begins a copy, and the last page may be asked for again.
   *
   * @param archives the archives that the caller already has, which are not sent
   * @param journalUpTo present if the caller has its own CA database, and needs only a journal that
   *     has the log up to its checkpoint
   */
  @MayLack("journalUpTo")
  record PageRequest(
      int page,
      List<String> archives,
      @JsonInclude(JsonInclude.Include.NON_NULL) MemberFolder.@Nullable Checkpoint journalUpTo) {}

  /**
   * Creates the sender.
   *
   * @param archiver removes no request from the journal while its monitor is held
   */
  CopySender(Replica replica, CheckedValues values, EmbeddedArchiver archiver) {
    this.replica = replica;
    this.values = values;
    this.archiver = archiver;
  }

  /** Returns encoded {@link Change}s. An empty page ends the copy. */
  byte[] page(String caller, PageRequest request) throws IOException {
    if (request.page() == 0) {
      Copy previous = copies.put(caller, new Copy(request));
      if (previous != null) {
        previous.close();
      }
    }
    Copy copy = copies.get(caller);
    if (copy == null) {
      throw new IOException("the copy was abandoned");
    }
    return copy.page(request.page());
  }

  /** Returns true if a member is copying or has just finished, unless that goes on for too long. */
  boolean isBusy() {
    return !copies.isEmpty() && !lastIdle.isOlderThan(LONGEST_DELAY);
  }

  /** Closes the copies that are finished or abandoned. */
  void closeIdleCopies() throws IOException {
    if (copies.isEmpty()) {
      lastIdle = MonotonicTime.now();
    }
    for (Map.Entry<String, Copy> entry : Map.copyOf(copies).entrySet()) {
      Copy copy = entry.getValue();
      if (copy.lastUsed.isOlderThan(copy.ended ? GRACE : ABANDONED_AFTER)
          && copies.remove(entry.getKey(), copy)) {
        copy.close();
      }
    }
  }

  @Override
  public void close() throws IOException {
    for (Copy copy : copies.values()) {
      copy.close();
    }
  }

  /**
   * One copy under way. Data moves from the journal and the CA database to archives, and only after
   * the archive is written. So archives are listed last, and nothing is missed.
   */
  private final class Copy {
    private final Set<String> callersArchives;
    private final Deque<Change> plans = new ArrayDeque<>();
    private final JournalFrames.Reader frames;
    private final Deque<String> folders;
    private final Deque<String> names = new ArrayDeque<>();
    private String folder = "";
    private @Nullable Deque<String> archives;
    private long archiveOffset;
    private int nextPage;
    private byte[] lastPage = new byte[0];
    private volatile MonotonicTime lastUsed = MonotonicTime.now();
    private volatile boolean ended;

    /** Reads the archiving plans together with the journal, to which they apply. */
    Copy(PageRequest request) throws IOException {
      this.callersArchives = Set.copyOf(request.archives());
      this.folders =
          new ArrayDeque<>(request.journalUpTo() == null ? values.knownFolders() : Set.of());
      folders.remove(GroupArchiving.PLANS);
      synchronized (archiver) {
        values.forEachName(
            GroupArchiving.PLANS, name -> value(GroupArchiving.PLANS, name).ifPresent(plans::add));
        this.frames = replica.journal().read();
      }
    }

    /** Returns the next page, or the last one again if the caller repeats its call. */
    synchronized byte[] page(int number) throws IOException {
      lastUsed = MonotonicTime.now();
      if (number == nextPage) {
        List<Change> changes = new ArrayList<>();
        for (int bytes = 0; bytes < PAGE_BYTES; ) {
          Optional<Change> change = next();
          change.ifPresent(changes::add);
          bytes += change.map(Change::size).orElse(PAGE_BYTES);
        }
        lastPage = Change.encode(changes);
        ended = changes.isEmpty();
        nextPage++;
      } else if (number != nextPage - 1) {
        throw new IOException("the copy goes on with page " + nextPage);
      }
      return lastPage;
    }

    /**
     * Returns the next change: first the archiving plans, then the journal, the CA database and the
     * archives.
     */
    private Optional<Change> next() throws IOException {
      if (!plans.isEmpty()) {
        return Optional.of(plans.remove());
      }
      Optional<byte[]> frame = frames.next();
      if (frame.isPresent()) {
        return Optional.of(new Change.Append(frame.get()));
      }
      Optional<Change> value = nextValue();
      return value.isPresent() ? value : nextArchivePart();
    }

    /** Returns the next value of the CA database, and skips those that were deleted meanwhile. */
    private Optional<Change> nextValue() throws IOException {
      while (!names.isEmpty() || !folders.isEmpty()) {
        if (names.isEmpty()) {
          folder = folders.remove();
          values.forEachKnownName(folder, names::add);
        } else {
          Optional<Change> value = value(folder, names.remove());
          if (value.isPresent()) {
            return value;
          }
        }
      }
      return Optional.empty();
    }

    private Optional<Change> value(String in, String name) throws IOException {
      return values.readSound(in, name).map(bytes -> new Change.Put(in, name, bytes));
    }

    private Optional<Change> nextArchivePart() throws IOException {
      if (archives == null) {
        archives = new ArrayDeque<>(Replica.archivesIn(replica.folder()));
        archives.removeIf(callersArchives::contains);
      }
      String path = archives.peek();
      if (path == null) {
        return Optional.empty();
      }
      try (InputStream in = Files.newInputStream(replica.folder().resolve(path))) {
        in.skipNBytes(archiveOffset);
        byte[] bytes = in.readNBytes(PAGE_BYTES);
        archiveOffset += bytes.length;
        if (bytes.length < PAGE_BYTES) {
          archives.remove();
          archiveOffset = 0;
        }
        return Optional.of(new Change.ArchivePart(path, bytes));
      }
    }

    synchronized void close() throws IOException {
      frames.close();
    }
  }
}
