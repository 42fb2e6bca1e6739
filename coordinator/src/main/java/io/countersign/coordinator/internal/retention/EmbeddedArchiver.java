package io.countersign.coordinator.internal.retention;

import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.journal.JournalFile;
import io.countersign.coordinator.journal.internal.EventSource;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves requests from the embedded journal to archives beside it. Thread-safe. No request leaves
 * the journal while another thread holds this object's monitor.
 */
public final class EmbeddedArchiver implements Archiver {
  /** The file of the batch under way: a line with its name, and one for each request. */
  static final String PLAN = "archiving";

  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedArchiver.class);

  /** Large, because each batch copies the rest of the journal. */
  private static final int BATCH = 100_000;

  private final JournalFile journal;
  private final EventSource events;
  private Optional<ArchiveBatch> pending = Optional.empty();

  /** True if this process has written the pending batch's archive. */
  private boolean written;

  /** Present if several coordinators replicate the journal. */
  private Optional<ArchivePlans> shared = Optional.empty();

  public EmbeddedArchiver(JournalFile journal) {
    this.journal = journal;
    this.events = journal.source();
  }

  /** Makes this archiver follow the batches that the serving coordinator chooses. */
  public synchronized void follow(ArchivePlans plans) {
    shared = Optional.of(plans);
  }

  @Override
  public synchronized boolean begin(Retention retention) throws IOException {
    if (pending.isPresent()) {
      return true;
    }
    ArchiveBatch.Builder batch = new ArchiveBatch.Builder();
    for (String id : journal.persistenceIds(RequestDirectory.PREFIX, EventSerializer::isLast)) {
      if (batch.size() == BATCH || !retention.offer(events.events(id), batch)) {
        break;
      }
    }
    plan(batch.build());
    return batch.size() == BATCH;
  }

  private void plan(Optional<ArchiveBatch> batch) throws IOException {
    if (shared.isPresent() && batch.isPresent()) {
      shared.get().add(batch.get());
    }
    pending = batch;
  }

  /** Moves ended requests whatever their age. If that fails, {@link #finish} tries again. */
  public synchronized void move(List<String> ids) throws IOException {
    if (!finish()) {
      return;
    }
    ArchiveBatch.Builder batch = new ArchiveBatch.Builder();
    for (String id : ids) {
      if (journal.holds(id)) {
        batch.add(id, Retention.endOf(events.events(id)));
      }
    }
    plan(batch.build());
    finish();
  }

  @Override
  public synchronized boolean finish() throws IOException {
    if (journal.folder().isEmpty()) {
      return false;
    }
    Path folder = journal.folder().get();
    Path plan = folder.resolve(PLAN);
    if (pending.isEmpty() && Files.exists(plan)) {
      List<String> lines = Files.readAllLines(plan, StandardCharsets.ISO_8859_1);
      pending =
          lines.stream()
              .findFirst()
              .map(name -> new ArchiveBatch(name, lines.subList(1, lines.size())));
    }
    if (pending.isEmpty() && shared.isPresent()) {
      pending = shared.get().next();
    }
    if (pending.isPresent()) {
      List<String> held = pending.get().ids().stream().filter(journal::holds).toList();
      if (shared.isPresent() && !held.isEmpty()) {
        // Replaying the group's log can bring back some requests that the archive has already.
        written = Files.exists(folder.resolve(pending.get().name()));
        carryOut(new ArchiveBatch(pending.get().name(), held), folder);
      } else if (held.size() == pending.get().ids().size()) {
        // The journal drops all of a batch at once, and only after the archive is written.
        carryOut(pending.get(), folder);
      }
      DurableFiles.syncDirectory(folder); // The plan must outlast the former journal file.
      Files.deleteIfExists(plan);
      if (shared.isPresent()) {
        shared.get().finished(pending.get());
      }
      pending = Optional.empty();
      written = false;
    }
    return shared.isEmpty() || (shared.get().mayAdd() && shared.get().next().isEmpty());
  }

  private void carryOut(ArchiveBatch batch, Path folder) throws IOException {
    if (!written || !Files.exists(folder.resolve(batch.name()))) {
      String lines = batch.name() + "\n" + String.join("\n", batch.ids()) + "\n";
      DurableFiles.replace(folder.resolve(PLAN), lines.getBytes(StandardCharsets.ISO_8859_1));
      batch.write(folder, events);
      written = true;
    }
    if (shared.isPresent()) {
      shared.get().beforeRemoval();
    }
    journal.remove(Set.copyOf(batch.ids()));
    LOG.info("moved {} old requests to {}", batch.ids().size(), folder.resolve(batch.name()));
  }
}
