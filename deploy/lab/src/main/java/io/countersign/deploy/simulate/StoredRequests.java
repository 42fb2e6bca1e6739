package io.countersign.deploy.simulate;

import akka.actor.typed.Props;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.coordinator.journal.JournalFile;
import io.countersign.coordinator.journal.JournalStore;
import io.countersign.coordinator.journal.SyncedJournal;
import io.countersign.deploy.node.LogOwners;
import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.deploy.simulate.internal.runtime.Timeline;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.device.internal.core.Effect;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.log.LatestRecords;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.NodeNotices;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;

/**
 * Fills a coordinator's journal and audit log with ended requests. Each was accepted and then
 * failed, and is still valid, so the coordinator cannot archive it.
 */
final class StoredRequests {
  private static final int AT_ONCE = 250;
  private static final long VALID_SECONDS = Duration.ofDays(1).toSeconds();
  private static final String REASON = "cancelled";

  private StoredRequests() {}

  static void write(World world, int count, Path journal, Path audit) throws IOException {
    Clock clock = new SimulatedClock(world.timeline());
    SyncedJournal plugin = SyncedJournal.get(world.actors());
    plugin.openAgain(store(world, journal), clock);
    LogOwner owner = LogOwners.of(Site.COORDINATOR, world.known().identity(Site.COORDINATOR));
    Random random = world.random("stored");
    try (JournalFile file = plugin.file();
        NodeLog log = NodeLog.create(audit, owner, clock)) {
      log.remember(new LatestRecords(NodeNotices::topic));
      for (int first = 0; first < count; first += AT_ONCE) {
        List<LogEntry> entries = new ArrayList<>();
        for (int number = first; number < Math.min(count, first + AT_ONCE); number++) {
          SignedRequest request = Client.request(world, random, order(number), VALID_SECONDS);
          String id = request.id().hex();
          world
              .actors()
              .systemActorOf(new Writer(request, world.now().getEpochSecond()), id, Props.empty())
              .tell(order(number).document());
          entries.add(LogEntry.of("stored", id, Map.of("request", request.jws().text())));
        }
        log.commit(entries);
        while (world.timeline().step(world.timeline().now())) {
          // Let the writers finish.
        }
      }
      if (file.size() != count) {
        throw new IllegalStateException(
            "the journal has " + file.size() + " of " + count + " requests");
      }
    }
  }

  /** Returns the order for a numbered document. */
  static Client.Order order(int number) {
    return new Client.Order(
        Client.KEY,
        Purposes.DOCUMENT,
        "document.txt",
        SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
        "parallel",
        Octets.of(("Document " + number).getBytes(StandardCharsets.US_ASCII)));
  }

  /** Opens a real journal file that is written on the simulator's thread. */
  static JournalStore store(World world, Path folder) throws IOException {
    return new OnTimeline(FileJournalStore.open(folder), world.timeline());
  }

  /** Persists the events of one request, given its document, and stops. */
  private static final class Writer extends EventSourcedBehavior<Octets, RequestEvent, Boolean> {
    private final SignedRequest request;
    private final long at;

    Writer(SignedRequest request, long at) {
      super(PersistenceId.ofUniqueId(RequestDirectory.PREFIX + request.id().hex()));
      this.request = request;
      this.at = at;
    }

    @Override
    public Boolean emptyState() {
      return true;
    }

    @Override
    public CommandHandler<Octets, RequestEvent, Boolean> commandHandler() {
      return (state, document) ->
          Effect()
              .persist(
                  List.of(
                      new RequestEvent.Accepted(request.jws().text(), document, at),
                      new RequestEvent.Failed(REASON, at)))
              .thenStop();
    }

    @Override
    public EventHandler<Boolean, RequestEvent> eventHandler() {
      return (state, event) -> state;
    }
  }

  private record OnTimeline(JournalStore file, Timeline timeline) implements JournalStore {
    @Override
    public Optional<Executor> writer() {
      return Optional.of(timeline::ready);
    }

    @Override
    public String name() {
      return file.name();
    }

    @Override
    public SeekableByteChannel read() throws IOException {
      return file.read();
    }

    @Override
    public void resume(long settled, long length) throws IOException {
      file.resume(settled, length);
    }

    @Override
    public String setAside(long length, Instant now) throws IOException {
      return file.setAside(length, now);
    }

    @Override
    public void write(byte[] bytes) throws IOException {
      file.write(bytes);
    }

    @Override
    public void sync() {
      // The file is thrown away, and waiting for the disk takes no CPU time.
    }

    @Override
    public void rewind(long length) throws IOException {
      file.rewind(length);
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
