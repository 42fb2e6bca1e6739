package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.journal.JournalDamaged;
import io.countersign.coordinator.journal.internal.JournalFrames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds damage in a member's journal of events, and replaces that file by another voter's. The
 * member keeps its id, its votes and its log, which it replays from its checkpoint afterwards. So
 * repairing needs one sound voter and no majority, and two members can repair at once. The member
 * runs no Raft server meanwhile, so it casts no vote.
 */
final class JournalRepairer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JournalRepairer.class);

  private final CoordinatorGroup.Setup setup;
  private final MemberFolder folder;
  private final CopyReceiver copies;

  /** The coordinator that it copies from, or an empty string. */
  private volatile String source = "";

  JournalRepairer(CoordinatorGroup.Setup setup, Executor threads) {
    this.setup = setup;
    this.folder = setup.folder();
    this.copies =
        new CopyReceiver(setup.replica(), folder, setup.archiver(), setup.link(), threads);
  }

  /** Reports damage if the journal's file is lost, or shorter than what was written to it. */
  void checkLength(Consumer<String> damaged) throws IOException {
    synchronized (setup.archiver()) {
      long written = setup.replica().journal().length();
      Path file = folder.journalFile();
      if (Files.notExists(file) || Files.size(file) < written) {
        damaged.accept(file + " is lost or cut short");
      }
    }
  }

  /** Reads the whole journal, which reports any damage to its listener. */
  void checkFrames(Pace pace) throws IOException {
    JournalFrames.Reader frames;
    synchronized (setup.archiver()) {
      frames = setup.replica().journal().read();
    }
    try (frames) {
      for (var frame = frames.next(); frame.isPresent(); frame = frames.next()) {
        pace.afterReading(frame.get().length);
      }
    } catch (JournalDamaged reported) {
      // The member stops, and repairs it.
    }
  }

  /** Returns what keeps it from repairing, or an empty string. */
  String problem() {
    return source.isEmpty() ? "no coordinator with a sound journal answers" : copies.problem();
  }

  /**
   * Goes on repairing for a moment, and returns true once the journal is replaced.
   *
   * @param sources the voters, the best one first. After a failure, it tries the next
   */
  boolean attempt(List<String> sources, MemberFolder.Checkpoint checkpoint) throws IOException {
    if (!sources.contains(source)) {
      source = sources.isEmpty() ? "" : sources.getFirst();
    }
    if (source.isEmpty()) {
      return false;
    }
    TermIndex entry = TermIndex.valueOf(checkpoint.term(), checkpoint.index());
    if (copies.isPausing()) {
      return false;
    }
    try {
      copies.require(new CopyReceiver.Offer(source, entry, /* journalOnly= */ true));
    } catch (IOException notYet) {
      if (copies.isPausing()) {
        source = sources.get((sources.indexOf(source) + 1) % sources.size());
      }
      return false;
    }

    copies.installJournal();
    long bytes = setup.replica().journal().length();
    folder.save(new MemberFolder.Checkpoint(1, checkpoint.term(), checkpoint.index(), bytes));
    folder.clearDamage();
    LOG.warn("this coordinator has repaired its journal from that of {}", source);
    source = "";
    return true;
  }

  /** Abandons a copy that is under way. The object can be used again. */
  @Override
  public void close() throws IOException {
    source = "";
    copies.close();
  }
}
