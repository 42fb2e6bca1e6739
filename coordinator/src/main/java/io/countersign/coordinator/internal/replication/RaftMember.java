package io.countersign.coordinator.internal.replication;

import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.LifeCycle;

/**
 * Runs one coordinator's Apache Ratis server, under one member id in one Raft group. Thread-safe.
 */
final class RaftMember implements AutoCloseable {
  private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration APPLY_POLL = Duration.ofMillis(20);

  private final MemberFolder.Identity identity;
  private final RaftGroupId group;
  private final Path logDirectory;
  private final ReplicaStateMachine machine;
  private final KeptVotes votes;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong callIds = new AtomicLong();
  private final RaftServer server;
  private final RaftServer.Division division;

  /** The last entry of the log when the server started. */
  private final long storedAtStart;

  /** False until the other members had the chance to say that this one's disk was rolled back. */
  private volatile boolean admitted;

  /**
   * Starts the server. It takes no part in the group before {@link #admit}.
   *
   * @throws IOException if its log or its replica cannot be used
   */
  RaftMember(
      MemberFolder folder,
      MemberFolder.Identity identity,
      ReplicaStateMachine machine,
      KeptVotes votes,
      PeerLink link)
      throws IOException {
    this.identity = identity;
    this.machine = machine;
    this.votes = votes;
    this.group = RaftGroupId.valueOf(UUID.fromString(identity.group()));
    this.logDirectory = logDirectory(folder, identity);
    boolean hasBegun = folder.checkpoint().isPresent();
    if (hasBegun && !Files.isDirectory(logDirectory)) {
      throw new IOException(logDirectory + " is lost");
    }
    // All others learn the voters from their log, or from the leader that adds them.
    List<String> initialVoters =
        identity.founder() && !hasBegun ? List.of(identity.id()) : List.of();
    RaftProperties properties = RaftSettings.of(folder.ratis());
    Parameters transport = new RaftTransport(link, this::beforeVoting).install(properties);
    this.server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(identity.id()))
            .setGroup(RaftGroup.valueOf(group, peers(initialVoters)))
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStateMachine(machine)
            .setProperties(properties)
            .setParameters(transport)
            .build();
    try {
      server.start();
      this.division = server.getDivision(group);
      this.storedAtStart = stored();
      if (hasBegun) {
        new RaftLogCheck(machine.checkpoint().orElseThrow(), votes.committed())
            .run(logDirectory, Pace.NONE);
      } else if (voters().ids().size() > 1) {
        throw new IOException(folder.checkpointFile() + " is lost");
      }
      keepVote();
      votes.keepCommitted(committed());
      for (Path created = logDirectory;
          !created.equals(folder.ratis());
          created = created.resolveSibling("")) {
        DurableFiles.syncParent(created);
      }
    } catch (IOException | RuntimeException e) {
      server.close();
      throw new IOException(Causes.of(e), e);
    }
  }

  /** Returns the directory of a member's log segments and votes. */
  static Path logDirectory(MemberFolder folder, MemberFolder.Identity identity) {
    return folder.ratis().resolve(identity.group()).resolve("current");
  }

  private static List<RaftPeer> peers(List<String> ids) {
    return ids.stream().map(id -> RaftPeer.newBuilder().setId(id).build()).toList();
  }

  MemberFolder.Identity identity() {
    return identity;
  }

  String id() {
    return identity.id();
  }

  String group() {
    return identity.group();
  }

  /**
   * Lets this member vote and answer calls. Call it once no peer has reported a rollback of its
   * disk.
   */
  void admit() {
    admitted = true;
  }

  boolean isAdmitted() {
    return admitted;
  }

  /** Returns the server, for the calls of other members. */
  RaftServer server() throws IOException {
    requireAdmitted();
    return server;
  }

  private void requireAdmitted() throws IOException {
    if (!admitted) {
      throw new IOException("it is starting");
    }
  }

  /** Runs before this member asks for votes, so that its vote for itself is durable. */
  private void beforeVoting() throws IOException {
    requireAdmitted();
    sync();
  }

  /** Makes the vote and the names of new segments durable. Ratis syncs only the files' content. */
  void sync() throws IOException {
    keepVote();
    DurableFiles.syncDirectory(logDirectory);
  }

  /**
   * Makes the present term and vote durable. Ratis goes on in a term that it has failed to store.
   */
  void keepVote() throws IOException {
    RaftStorageMetadata stored = division.getRaftStorage().getMetadataFile().getMetadata();
    votes.keepVote(new KeptVotes.Vote(stored.getTerm(), stored.getVotedFor().toString()));
    votes.keepVote(new KeptVotes.Vote(term(), ""));
  }

  /** Writes the member's small files again where they are damaged, and notes how far its log is. */
  void repairFiles(MemberFolder folder) throws IOException {
    folder.repair(folder.identityFile(), identity);
    machine.repairCheckpoint();
    // Ratis holds this lock while it stores a vote, except for a candidate's vote for itself.
    synchronized (division) {
      if (!division.getInfo().isCandidate()) {
        keepVote();
        votes.repair();
      }
    }
    long committed = committed();
    sync();
    votes.keepCommitted(committed);
  }

  /** Throws if the log on the disk is damaged, or if Ratis changes its segments meanwhile. */
  void checkLog(Pace pace) throws IOException {
    Optional<MemberFolder.Checkpoint> checkpoint = machine.checkpoint();
    if (checkpoint.isPresent() && !isInstallingCopy()) {
      new RaftLogCheck(checkpoint.get(), committed()).run(logDirectory, pace);
    }
  }

  /**
   * Returns true if the segment that Ratis writes to is gone from the disk. Ratis then fails at the
   * next change of leader, when it renames that file.
   */
  boolean hasLostOpenSegment() throws IOException {
    return FileTrees.names(logDirectory).stream()
        .noneMatch(name -> name.startsWith(TornSegment.OPEN));
  }

  /** Returns true once it has repeated every write that a crash may have interrupted. */
  boolean isCaughtUp() {
    return hasCheckpoint() && !isInstallingCopy() && applied() >= storedAtStart;
  }

  /**
   * Waits a moment until its replica has an entry that another member has applied, and returns true
   * if it has. That entry is committed, which a member without a leader cannot know otherwise. A
   * peer that lies about it gains nothing, since it could say the same as a leader.
   */
  boolean reaches(MemberFolder.Checkpoint theirs) {
    RaftLog log = division.getRaftLog();
    TermIndex entry = TermIndex.valueOf(theirs.term(), theirs.index());
    if (committed() < entry.getIndex() && log.contains(entry)) {
      var _ = log.updateCommitIndex(entry.getIndex(), entry.getTerm(), /* isLeader= */ false);
    }
    MonotonicTime began = MonotonicTime.now();
    while (applied() < Math.min(committed(), entry.getIndex())
        && !began.isOlderThan(APPLY_TIMEOUT)) {
      LockSupport.parkNanos(APPLY_POLL.toNanos());
    }
    return applied() >= entry.getIndex();
  }

  /** Returns the index of the last entry that its replica has. */
  private long applied() {
    return machine.getLastAppliedTermIndex().getIndex();
  }

  /** Returns false for a member that has just joined, until it has copied the leader's replica. */
  boolean hasCheckpoint() {
    return machine.hasCheckpoint();
  }

  /** Returns true while a copy of the leader's replica is replacing this member's. */
  boolean isInstallingCopy() {
    return machine.getLifeCycleState() == LifeCycle.State.PAUSED;
  }

  /** Returns why it has stopped. Ratis closes itself after a failure, and the process lives on. */
  Optional<Throwable> failure() {
    return machine
        .failure()
        .or(() ->
            division.getInfo().isAlive()
                ? Optional.empty()
                : Optional.of(new IOException("Ratis has stopped: see this node's log")));
  }

  long term() {
    return division.getInfo().getCurrentTerm();
  }

  /** Returns true if it has won the election, even if it has committed nothing since. */
  boolean isElected() {
    return division.getInfo().isLeader();
  }

  /** Returns true if it leads, and has applied all that former leaders have committed. */
  boolean isLeader() {
    return division.getInfo().isLeaderReady();
  }

  /** Returns the index of the last entry that it knows to be committed. */
  long committed() {
    return division.getRaftLog().getLastCommittedIndex();
  }

  /** Returns the index of the last entry that it has, in its log or in its replica. */
  long stored() {
    RaftLog log = division.getRaftLog();
    return Math.max(log.getNextIndex() - 1, log.getSnapshotIndex());
  }

  /** Returns an entry of its log, committed or not, if the log has that index. */
  Optional<LogEntryProto> entry(long index) throws IOException {
    return Optional.ofNullable(division.getRaftLog().get(index));
  }

  /** Returns the ids that vote. While they change, these are the old and the new ones. */
  MemberStatus.Voters voters() {
    RaftConfiguration configuration = division.getRaftConf();
    return new MemberStatus.Voters(
        configuration.getAllPeers().stream().map(peer -> peer.getId().toString()).sorted().toList(),
        configuration.getLogEntryIndex());
  }

  /**
   * Returns once a majority has stored the piece, and this member has applied it.
   *
   * @throws IOException if that is not certain. The piece may still take effect
   */
  void commit(LogPiece piece, Duration timeout) throws IOException {
    RaftClientReply reply =
        await(
            server.submitClientRequestAsync(
                RaftClientRequest.newBuilder()
                    .setClientId(client)
                    .setServerId(server.getId())
                    .setGroupId(group)
                    .setCallId(callIds.incrementAndGet())
                    .setMessage(Message.valueOf(piece.encode()))
                    .setType(RaftClientRequest.writeRequestType())
                    .build()),
            timeout);
    if (!reply.isSuccess()) {
      throw new IOException("it no longer leads the coordinators", reply.getException());
    }
    if (!reply.getMessage().getContent().equals(ReplicaStateMachine.APPLIED.getContent())) {
      throw new IOException("the journal has changed since it began to serve");
    }
    sync();
  }

  /** Starts to change the voters. A new one first copies the replica and catches up. */
  Future<RaftClientReply> changeVoters(List<String> ids) throws IOException {
    if (!machine.hasCheckpoint()) {
      // Without one, Ratis would send only the log, and the founder's journal is older than that.
      machine.saveCheckpoint(/* compacting= */ false);
    }
    return server.setConfigurationAsync(
        new SetConfigurationRequest(
            client, server.getId(), group, callIds.incrementAndGet(), peers(ids)));
  }

  /** Asks another voter to take over, and waits a moment for that. */
  void handOver(String id) throws IOException {
    await(
        server.transferLeadershipAsync(
            new TransferLeadershipRequest(
                client,
                server.getId(),
                group,
                callIds.incrementAndGet(),
                RaftPeerId.valueOf(id),
                HANDOVER_TIMEOUT.toMillis())),
        HANDOVER_TIMEOUT);
  }

  private static RaftClientReply await(Future<RaftClientReply> reply, Duration timeout)
      throws IOException {
    try {
      return reply.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException("no majority confirmed a write in " + timeout.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw new IOException(Causes.of(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("this coordinator is stopping");
    }
  }

  @Override
  public void close() throws IOException {
    admitted = false;
    // Ratis may never return if its disk fails meanwhile. The node then restarts.
    FutureTask<Boolean> closing =
        new FutureTask<>(() -> {
          server.close();
          return true;
        });
    DaemonThreads.start("raft-close", closing);
    try {
      closing.get(CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      throw new IOException("Ratis has not stopped: " + Causes.of(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("this coordinator is stopping");
    }
  }
}
