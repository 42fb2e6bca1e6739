package io.countersign.coordinator.journal;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import io.countersign.coordinator.journal.internal.JournalReplicator;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Akka extension that opens the embedded journal once and closes it with the actor system. A
 * coordinator loads it first, so that an unusable journal stops the start, and finds the requests
 * to resume with {@link JournalFile#persistenceIds}.
 */
public final class SyncedJournal implements Extension {
  /** Path of the configuration, and the plugin's id. */
  public static final String PLUGIN_ID = "countersign.journal";

  private static final Logger LOG = LoggerFactory.getLogger(SyncedJournal.class);
  private static final Id ID = new Id();

  /** The last write of each persistence id that is still on its way through the replicator. */
  private final Map<String, CompletionStage<Void>> replicating = new ConcurrentHashMap<>();

  private volatile JournalFile file;
  private volatile @Nullable JournalReplicator replicator;

  private SyncedJournal(JournalFile file) {
    this.file = file;
  }

  /**
   * The journal of a system, opened by the first call.
   *
   * @throws UncheckedIOException whose cause is {@link JournalDamaged}, {@link
   *     io.countersign.protocol.log.LogInUse} or another failure to open the directory
   * @throws IllegalArgumentException if {@code countersign.journal.dir} is not set
   */
  public static SyncedJournal get(ClassicActorSystemProvider system) {
    return ID.get(system.classicSystem());
  }

  public JournalFile file() {
    return file;
  }

  /** Sends all further writes to the coordinators' group. The argument's type is internal. */
  public void replicateThrough(JournalReplicator group) {
    replicator = group;
  }

  CompletionStage<Void> append(List<EncodedFrame> frames) {
    JournalReplicator group = replicator;
    if (group == null || frames.isEmpty()) {
      return file.append(frames);
    }
    CompletionStage<Void> written =
        group.append(frames.stream().map(EncodedFrame::octets).toList());
    List<String> ids = frames.stream().map(frame -> frame.payload().persistenceId()).toList();
    ids.forEach(id -> replicating.put(id, written));
    return written.whenComplete(
        (done, failure) -> ids.forEach(id -> replicating.remove(id, written)));
  }

  /** Returns an id's highest sequence number, once its earlier writes have finished. */
  CompletionStage<Long> highestSequenceNr(String persistenceId) {
    CompletionStage<Void> earlier = replicating.get(persistenceId);
    return earlier == null
        ? file.highestSequenceNr(persistenceId)
        : earlier.thenCompose(done -> file.highestSequenceNr(persistenceId));
  }

  /**
   * Reopens the journal as a restarted coordinator would. For the simulator, where the actor system
   * outlives a coordinator. The previous journal must no longer be in use.
   */
  public void openAgain(JournalStore store, Clock clock) throws IOException {
    file = JournalFile.open(store, clock);
  }

  private static final class Id extends AbstractExtensionId<SyncedJournal> {
    @Override
    public SyncedJournal createExtension(ExtendedActorSystem system) {
      Optional<JournalSetup> setup = system.settings().setup().get(JournalSetup.class);
      Optional<JournalStore> own = setup.flatMap(JournalSetup::own);
      if (own.isPresent()) {
        return new SyncedJournal(open(own.get()));
      }
      String dir = system.settings().config().getString(PLUGIN_ID + ".dir");
      if (dir.isBlank()) {
        throw new IllegalArgumentException(
            PLUGIN_ID + ".dir is not set: give the directory of the coordinator's journal");
      }
      JournalFile file =
          open(setup.orElse(new JournalSetup(UnaryOperator.identity())), Path.of(dir));
      file.torn()
          .ifPresent(copy ->
              LOG.warn(
                  "An interrupted write at the end of the journal in {} was set aside as {};"
                      + " it was never acknowledged",
                  dir,
                  copy));
      system.registerOnTermination(() -> close(file));
      return new SyncedJournal(file);
    }

    private static JournalFile open(JournalSetup setup, Path dir) {
      try {
        try {
          return JournalFile.open(setup.apply(FileJournalStore.open(dir)), Clock.systemUTC());
        } catch (JournalDamaged e) {
          if (!e.isCorrupt() || !setup.disposal().setAside(e.damage())) {
            throw e;
          }
          return JournalFile.open(setup.apply(FileJournalStore.open(dir)), Clock.systemUTC());
        }
      } catch (IOException e) {
        throw new UncheckedIOException(Causes.of(e), e);
      }
    }

    private static JournalFile open(JournalStore store) {
      try {
        return JournalFile.open(store, Clock.systemUTC());
      } catch (IOException e) {
        throw new UncheckedIOException(Causes.of(e), e);
      }
    }

    private static void close(JournalFile file) {
      try {
        file.close();
      } catch (IOException e) {
        LOG.warn("The journal could not be closed: {}", e.toString());
      }
    }
  }
}
