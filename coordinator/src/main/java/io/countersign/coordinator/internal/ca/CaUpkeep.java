package io.countersign.coordinator.internal.ca;

import io.countersign.coordinator.internal.retention.ArchiveCopies;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContext;

/**
 * Maintains the coordinator's CA database in the background: moves its entries from files to
 * PostgreSQL, updates the search index, and archives expired certificates. Thread-safe.
 */
public final class CaUpkeep {
  private static final Logger LOG = LoggerFactory.getLogger(CaUpkeep.class);

  private final CaStorage storage;
  private final CaDatabase database;
  private final CaThreads threads;
  private final ExecutionContext archiver;
  private volatile Optional<ArchiveSchedule> archiving = Optional.empty();

  CaUpkeep(CaStorage storage, CaThreads threads, ExecutionContext archiver) {
    this.storage = storage;
    this.database = threads.database();
    this.threads = threads;
    this.archiver = archiver;
  }

  /**
   * Moves the CA's entries from local files, which lie beside the coordinator's journal of
   * requests, into PostgreSQL. A coordinator that uses PostgreSQL calls it whenever it starts to
   * serve.
   */
  public void adopt(Path journal) {
    threads
        .persistently(
            db -> new FileCaStorage(journal).moveTo(storage), "moving " + journal, () -> true)
        .thenAccept(copied -> {
          takeOver();
          if (copied > 0) {
            LOG.info("moved {} entries of the CA database to PostgreSQL", copied);
          }
        });
  }

  /** Notes that another coordinator has written the database so far, and this one does now. */
  public void takeOver() {
    database.inventory().imported();
    archiving.ifPresent(ArchiveSchedule::serve);
  }

  /** Brings the index up to date in the background, so that the first search need not wait. */
  public void index(Ring ring) {
    List<Ring.KeySet> keys = List.copyOf(ring.keys());
    threads
        .searcher()
        .execute(() -> {
          try {
            for (Ring.KeySet key : keys) {
              for (CertificateType type : CertificateType.values()) {
                database.inventory().catchUp(Inventory.folderOf(key, type), type);
              }
            }
          } catch (IOException e) {
            LOG.warn("the certificates will be indexed at the next search: {}", Causes.of(e));
          }
        });
  }

  /**
   * Archives certificates from now on, once they have been expired for a time. Call it once.
   *
   * @param shared knows which coordinators have each archive file, if there are several. Archiving
   *     then waits for {@link #takeOver}
   * @param outcome takes the cause of each run's failure, or the empty text
   */
  public void archive(
      Ring ring, Duration retention, Optional<ArchiveCopies> shared, Consumer<String> outcome) {
    ArchiveSchedule schedule =
        new ArchiveSchedule(
            database,
            ring::keys,
            shared.orElse(ArchiveCopies.ALONE),
            retention,
            InstantSource.system(),
            outcome);
    if (shared.isEmpty()) {
      schedule.serve();
    }
    archiving = Optional.of(schedule);
    threads
        .scheduler()
        .scheduleWithFixedDelay(Duration.ZERO, ArchiveSchedule.TICK, schedule, archiver);
  }
}
