package io.countersign.coordinator.internal.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Applies the committed entries of the Raft log to a {@link Replica}. The replica is durable, so a
 * snapshot is only a checkpoint: the index up to which it has all entries.
 *
 * <p>When the leader sends a snapshot, {@link RaftCalls} first fetches a copy of the leader's
 * replica. Ratis then calls {@link #pause}, which accepts that copy, and {@link #reinitialize},
 * which installs it.
 */
final class ReplicaStateMachine extends BaseStateMachine {
  /** The answer to an entry that took effect. */
  static final Message APPLIED = Message.valueOf("applied");

  private static final Message SKIPPED = Message.valueOf("skipped");

  private final Replica replica;
  private final MemberFolder folder;
  private final CopyReceiver copies;
  private final KeptVotes votes;
  private final BooleanSupplier isBeingCopied;

  /** The pieces that have been applied so far of a batch that spans several entries. */
  private ByteString unfinished = ByteString.EMPTY;

  /** The last applied entry that left no batch unfinished. A replay may start after it. */
  private TermIndex resumable = TermIndex.INITIAL_VALUE;

  /** True while old requests are leaving the journal. */
  private boolean mayShrink;

  private volatile MemberFolder.@Nullable Checkpoint checkpoint;
  private volatile @Nullable Throwable failure;

  /** True from the acceptance of a copy until it has replaced the replica. */
  private volatile boolean paused;

  private enum Outcome {
    APPLIED,
    /** The piece, or one of its frames, is stale or was applied before. */
    SKIPPED,
    /** A frame follows events that the journal lacks. */
    GAP
  }

  /**
   * Creates the state machine.
   *
   * @param isBeingCopied true while another member copies this one's replica
   */
  ReplicaStateMachine(
      Replica replica,
      MemberFolder folder,
      CopyReceiver copies,
      KeptVotes votes,
      BooleanSupplier isBeingCopied) {
    this.replica = replica;
    this.folder = folder;
    this.copies = copies;
    this.votes = votes;
    this.isBeingCopied = isBeingCopied;
  }

  /** Returns why this member cannot go on, if its replica or its log has failed. */
  Optional<Throwable> failure() {
    return Optional.ofNullable(failure);
  }

  /** Returns false for a member that has just joined, until it has copied the leader's replica. */
  boolean hasCheckpoint() {
    return checkpoint != null;
  }

  Optional<MemberFolder.Checkpoint> checkpoint() {
    return Optional.ofNullable(checkpoint);
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    resume();
  }

  /** Continues from the checkpoint, and first installs its copy if that has not happened. */
  private void resume() throws IOException {
    Optional<MemberFolder.Checkpoint> stored = folder.checkpoint();
    if (stored.isEmpty()) {
      return;
    }
    if (Files.isDirectory(folder.acceptedCopy(stored.get().index()))) {
      votes.keepCommitted(stored.get().index());
      copies.install(stored.get().index());
    }
    synchronized (this) {
      unfinished = ByteString.EMPTY;
      resumable = TermIndex.valueOf(stored.get().term(), stored.get().index());
      setLastAppliedTermIndex(resumable);
      checkpoint = stored.get();
      paused = false;
    }
  }

  /**
   * Describes a checkpoint as a snapshot. Ratis requires a file for that, but {@link RaftTransport}
   * never sends it.
   */
  private SnapshotInfo snapshotAt(TermIndex entry) {
    return new SingleFileSnapshotInfo(new FileInfo(folder.identityFile(), null), entry);
  }

  /**
   * Applies a committed entry. After a failure it skips all further entries, so the next start
   * replays them. It does not throw, because Ratis never finishes closing if an entry fails
   * meanwhile.
   */
  @Override
  public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    if (isSkipping()) {
      return CompletableFuture.completedFuture(SKIPPED);
    }
    LogEntryProto entry = transaction.getLogEntry();
    try {
      Outcome outcome = apply(entry);
      advance(entry.getTerm(), entry.getIndex());
      // A leader's own write is refused instead, and the others then repair from its journal.
      if (outcome == Outcome.GAP && transaction.getClientRequest() == null) {
        folder.markDamaged("the journal lacks events that come before entry " + entry.getIndex());
        saveCheckpoint(/* compacting= */ false); // The copy must have this entry.
      }
      return CompletableFuture.completedFuture(outcome == Outcome.APPLIED ? APPLIED : SKIPPED);
    } catch (IOException e) {
      failure = e;
      return CompletableFuture.completedFuture(SKIPPED);
    }
  }

  /** Returns true after a failure, and while an accepted copy has the effect of the entries. */
  private boolean isSkipping() {
    return paused || failure != null;
  }

  /** Applies an entry's piece of a batch. */
  private Outcome apply(LogEntryProto entry) throws IOException {
    if (entry.getTerm() != getLastAppliedTermIndex().getTerm()) {
      unfinished = ByteString.EMPTY;
    }
    List<Change> changes;
    try {
      LogPiece piece = LogPiece.decode(entry.getStateMachineLogEntry().getLogData());
      if (piece.term() != entry.getTerm()) {
        return Outcome.SKIPPED;
      }
      if (piece.offset() != 0 && piece.offset() != unfinished.size()) {
        // Every member skips it, because that depends only on the log.
        unfinished = ByteString.EMPTY;
        return Outcome.SKIPPED;
      }
      Optional<ByteString> batch = piece.isWhole() ? Optional.of(piece.bytes()) : collect(piece);
      changes = batch.isPresent() ? replica.readLogged(batch.get().toByteArray()) : List.of();
    } catch (IOException e) {
      throw new UnreadableEntry(entry.getIndex(), e);
    }
    if (replica.apply(changes)) {
      return Outcome.APPLIED;
    }
    return replica.lacksEventsBefore(changes) ? Outcome.GAP : Outcome.SKIPPED;
  }

  /** Adds a piece to the unfinished batch, and returns the batch if that was its last. */
  private Optional<ByteString> collect(LogPiece piece) {
    ByteString batch = piece.offset() == 0 ? piece.bytes() : unfinished.concat(piece.bytes());
    boolean complete = batch.size() == piece.total();
    unfinished = complete ? ByteString.EMPTY : batch;
    return complete ? Optional.of(batch) : Optional.empty();
  }

  /**
   * Notes an entry that Ratis wrote itself. A new leader begins with one, and never finishes its
   * predecessor's batch.
   */
  @Override
  public synchronized void notifyTermIndexUpdated(long term, long index) {
    if (!isSkipping()) {
      if (term != getLastAppliedTermIndex().getTerm()) {
        unfinished = ByteString.EMPTY;
      }
      advance(term, index);
    }
  }

  /** Records an entry as applied, and as a point to resume from unless a batch is unfinished. */
  private void advance(long term, long index) {
    updateLastAppliedTermIndex(term, index);
    if (unfinished.isEmpty()) {
      resumable = TermIndex.valueOf(term, index);
    }
  }

  /** Keeps the voters, because Ratis only logs a failure to store them. */
  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto voters) {
    try {
      votes.keepVoters(
          LogEntryProto.newBuilder()
              .setTerm(term)
              .setIndex(index)
              .setConfigurationEntry(voters)
              .build());
    } catch (IOException e) {
      failure = e;
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
    failure = cause;
  }

  /**
   * Saves a checkpoint, after which Ratis shortens its log. Declines while a member copies this
   * replica, because that member would have to start over. Also declines if the journal is damaged,
   * because another member may not have come as far yet.
   */
  @Override
  public long takeSnapshot() throws IOException {
    return isBeingCopied.getAsBoolean() || isSkipping() || folder.isDamaged()
        ? RaftLog.INVALID_LOG_INDEX
        : saveCheckpoint(/* compacting= */ false);
  }

  /**
   * Records how far the replica is, and returns that index.
   *
   * @param compacting true before old requests leave the journal, which then becomes shorter
   */
  synchronized long saveCheckpoint(boolean compacting) throws IOException {
    if (paused || resumable.getIndex() < 0) {
      throw new IOException("this member is still catching up");
    }
    mayShrink = mayShrink || compacting;
    long bytes = mayShrink ? 0 : replica.journal().length();
    save(resumable, bytes);
    return resumable.getIndex();
  }

  private void save(TermIndex entry, long journalBytes) throws IOException {
    var next = new MemberFolder.Checkpoint(1, entry.getTerm(), entry.getIndex(), journalBytes);
    folder.save(next);
    checkpoint = next;
  }

  /** Writes the checkpoint's file again if it is damaged. */
  synchronized void repairCheckpoint() throws IOException {
    if (checkpoint != null) {
      folder.repair(folder.checkpointFile(), checkpoint);
    }
  }

  /** Saves a checkpoint with the journal's new length, after old requests have left it. */
  synchronized void compactionEnded() throws IOException {
    if (mayShrink) {
      mayShrink = false;
      saveCheckpoint(/* compacting= */ false);
    }
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return checkpoint()
        .map(it -> snapshotAt(TermIndex.valueOf(it.term(), it.index())))
        .orElse(null);
  }

  /** Accepts the copy that has arrived. Ratis calls this just before it drops its log. */
  @Override
  public synchronized void pause() {
    try {
      TermIndex entry = copies.accept(/* setAside= */ !hasCheckpoint());
      paused = true;
      save(entry, 0);
    } catch (IOException e) {
      failure = e;
      throw new UncheckedIOException(e);
    }
  }

  /** Installs the copy that {@link #pause} has accepted. */
  @Override
  public void reinitialize() throws IOException {
    try {
      resume();
      saveCheckpoint(/* compacting= */ false);
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  @Override
  public LifeCycle.State getLifeCycleState() {
    return paused ? LifeCycle.State.PAUSED : LifeCycle.State.RUNNING;
  }
}
