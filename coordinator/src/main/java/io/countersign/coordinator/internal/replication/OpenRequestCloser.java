package io.countersign.coordinator.internal.replication;

import akka.actor.ExtendedActorSystem;
import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.journal.JournalFile;
import io.countersign.coordinator.journal.internal.JournalFrames;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the open requests, batches, grants and access tokens in a journal that was restored, or from
 * which an operator starts a new Raft group. That journal may lack its last events, and a lost
 * cancellation or withdrawal must not be undone.
 */
public final class OpenRequestCloser {
  private static final String REASON =
      "the coordinators started a new group, which ends all open requests: ask again";
  private static final String REASON_RESTORED =
      "the coordinator was restored from an older copy, which ends all open requests: ask again";

  /** The marker file of a restored journal that has not been closed yet. */
  private static final String RESTORED = "restored";

  private static final Logger LOG = LoggerFactory.getLogger(OpenRequestCloser.class);

  private final JournalFile journal;
  private final EventSerializer serializer;
  private final InstantSource clock;

  public OpenRequestCloser(JournalFile journal, ExtendedActorSystem system, InstantSource clock) {
    this.journal = journal;
    this.serializer = new EventSerializer(system);
    this.clock = clock;
  }

  /**
   * Marks the journal in a directory as an older copy. A member of a Raft group needs no mark: it
   * takes the group's journal, or founds a new group.
   */
  public static void markRestored(Path folder) throws IOException {
    if (!new MemberFolder(folder).wasReplicated()) {
      DurableFiles.replace(folder.resolve(RESTORED), new byte[0]);
    }
  }

  /** Runs {@link #closeAll} once for a marked journal. Call it before any event is read. */
  public void closeIfRestored(Path folder) throws IOException {
    if (Files.exists(folder.resolve(RESTORED))) {
      int ended = closeAll(REASON_RESTORED);
      Files.delete(folder.resolve(RESTORED));
      DurableFiles.syncParent(folder.resolve(RESTORED));
      LOG.warn("the restore ends {} open requests, and all access tokens", ended);
    }
  }

  /**
   * Deletes the access tokens, fails each open request, and returns the number of those requests.
   * It first rewrites the journal into a new file, so a hard link keeps the journal as it was.
   */
  public int closeAll() throws IOException {
    return closeAll(REASON);
  }

  private int closeAll(String reason) throws IOException {
    journal.remove(Set.of("tokens"));
    RequestEvent failed = new RequestEvent.Failed(reason, clock.instant().getEpochSecond());
    JournalFrames frames = journal.frames();
    List<byte[]> endings = new ArrayList<>();
    for (String id :
        journal.persistenceIds(RequestDirectory.PREFIX, last -> !EventSerializer.isEnding(last))) {
      endings.add(
          frames.nextFrame(
              id,
              serializer.identifier(),
              serializer.manifest(failed),
              serializer.toBinary(failed)));
    }
    frames.appendNew(endings);
    return endings.size();
  }
}
