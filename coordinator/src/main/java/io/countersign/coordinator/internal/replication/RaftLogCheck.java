package io.countersign.coordinator.internal.replication;

import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.LogSegmentStartEnd;
import org.apache.ratis.util.SizeInBytes;

/**
 * Reads a member's Raft log from the disk, and checks that it continues the checkpoint and has
 * every entry that the member knew to be committed. Ratis notices a damaged segment only when it
 * needs it, and a lost last segment or a wrong checkpoint never. A member that has forgotten
 * entries must not vote. Each object checks once.
 */
final class RaftLogCheck {
  private static final SizeInBytes MAX_ENTRY = SizeInBytes.valueOf("1MB");

  private final MemberFolder.Checkpoint checkpoint;
  private final long knownCommitted;

  /** The last index up to which the checkpoint and the entries so far leave no gap. */
  private long reached;

  /** True once the log has shown the checkpoint's entry, or the one after it. */
  private boolean continuesCheckpoint;

  /** A file of the log, and the indices that its name allows. */
  private record Segment(Path file, LogSegmentStartEnd indices) {
    /**
     * Parses a file's name, and returns empty if it is no segment's. The open segment is parsed as
     * a closed one without an end, because Ratis's parser deletes an open one that is still empty.
     */
    static Optional<Segment> of(Path file) {
      String name = String.valueOf(file.getFileName());
      String closed =
          name.startsWith(TornSegment.OPEN)
              ? name.replace(TornSegment.OPEN, "log_") + "-" + Long.MAX_VALUE
              : name;
      return Optional.ofNullable(LogSegmentPath.matchLogSegment(Path.of(closed)))
          .map(parsed -> new Segment(file, parsed.getStartEnd()));
    }
  }

  /**
   * Creates the check.
   *
   * @param knownCommitted an index that the log has reached, or -1 if none is known
   */
  RaftLogCheck(MemberFolder.Checkpoint checkpoint, long knownCommitted) {
    this.checkpoint = checkpoint;
    this.knownCommitted = knownCommitted;
    this.reached = checkpoint.index();
  }

  /**
   * Throws if the log is damaged. While the member runs, it also throws if Ratis renames or purges
   * a segment meanwhile, so one failure is no proof then.
   */
  void run(Path logDirectory, Pace pace) throws IOException {
    List<Segment> segments =
        FileTrees.names(logDirectory).stream()
            .flatMap(name -> Segment.of(logDirectory.resolve(name)).stream())
            .sorted(Comparator.comparing(Segment::indices))
            .toList();
    long bytes = 0;
    for (Segment segment : segments) {
      bytes += Files.size(segment.file());
      read(segment);
    }
    if (reached < knownCommitted) {
      throw new IOException(
          "it lacks entry %d, which it knew to be committed".formatted(reached + 1));
    }
    // After a copy of the leader's replica, the log is empty until the next entry comes.
    boolean mayBeEmpty = knownCommitted == checkpoint.index() || knownCommitted < 0;
    if (!continuesCheckpoint && !mayBeEmpty) {
      throw new IOException("it does not have the entry of its checkpoint, " + checkpoint.index());
    }
    pace.afterReading(bytes);
  }

  private void read(Segment segment) throws IOException {
    String name = String.valueOf(segment.file().getFileName());
    try {
      LogSegment.readSegmentFile(
          segment.file().toFile(),
          segment.indices(),
          MAX_ENTRY,
          CorruptionPolicy.EXCEPTION,
          null,
          this::take);
    } catch (IOException | IllegalStateException e) {
      boolean mayBeWriting =
          name.startsWith(TornSegment.OPEN) && continuesCheckpoint && reached >= knownCommitted;
      if (!mayBeWriting) {
        throw new IOException(name + " cannot be read: " + Causes.of(e));
      }
    }
  }

  private void take(LogEntryProto entry) {
    if (entry.getIndex() == checkpoint.index()) {
      if (entry.getTerm() != checkpoint.term()) {
        throw new IllegalStateException("the checkpoint has another term than its entry");
      }
      continuesCheckpoint = true;
    } else if (entry.getIndex() == reached + 1) {
      reached++;
      continuesCheckpoint = true;
    }
  }
}
