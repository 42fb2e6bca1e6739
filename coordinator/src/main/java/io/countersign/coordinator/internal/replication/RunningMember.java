package io.countersign.coordinator.internal.replication;

import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * The parts that a coordinator runs while it has an id in the Raft group: the Raft server, its
 * state machine, the checks of incoming calls, and the receiver of the leader's replica. It is
 * closed when the coordinator gives up the id.
 */
record RunningMember(
    RaftMember member, ReplicaStateMachine machine, RaftCalls calls, CopyReceiver copies)
    implements AutoCloseable {
  /**
   * Starts a member, and repairs an interrupted write of its log if that is needed.
   *
   * @throws IOException if its log or its replica cannot be used
   */
  static RunningMember open(
      CoordinatorGroup.Setup setup,
      MemberFolder.Identity identity,
      CopySender sender,
      Executor threads)
      throws IOException {
    try {
      return start(setup, identity, sender, threads);
    } catch (IOException e) {
      if (!isCorruptLog(e)
          || !TornSegment.trim(RaftMember.logDirectory(setup.folder(), identity))) {
        throw e;
      }
      return start(setup, identity, sender, threads);
    }
  }

  /**
   * Returns true if the log could not be parsed. A log that the disk failed to read must not be
   * trimmed.
   */
  private static boolean isCorruptLog(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof ChecksumException
            || failure instanceof InvalidProtocolBufferException
            || isCorruptLog(failure.getCause()));
  }

  private static RunningMember start(
      CoordinatorGroup.Setup setup,
      MemberFolder.Identity identity,
      CopySender sender,
      Executor threads)
      throws IOException {
    Replica replica = setup.replica();
    CopyReceiver copies =
        new CopyReceiver(replica, setup.folder(), setup.archiver(), setup.link(), threads);
    KeptVotes votes =
        new KeptVotes(setup.folder(), RaftMember.logDirectory(setup.folder(), identity));
    ReplicaStateMachine machine =
        new ReplicaStateMachine(replica, setup.folder(), copies, votes, sender::isBusy);
    RaftMember member = new RaftMember(setup.folder(), identity, machine, votes, setup.link());
    Predicate<String> wasCoordinator =
        name -> setup.ring().party(name).filter(it -> it.role() == Role.COORDINATOR).isPresent();
    return new RunningMember(
        member, machine, new RaftCalls(member, replica, copies, wasCoordinator), copies);
  }

  /**
   * Throws unless this member may send a page of a copy. Only a leader begins a copy of the whole
   * replica, but it need not be ready, and it finishes the copy after it has stepped down: without
   * the caller, it may have no majority. Any member that has come far enough sends its journal
   * alone.
   */
  void requireMaySend(CopySender.PageRequest request, MemberFolder folder) throws IOException {
    MemberFolder.Checkpoint journalUpTo = request.journalUpTo();
    if (member.isInstallingCopy() || folder.isDamaged()) {
      throw new IOException("its own journal is being replaced");
    }
    if (journalUpTo != null && !member.reaches(journalUpTo)) {
      throw new IOException("its journal has not come as far");
    }
    if (journalUpTo == null && request.page() == 0 && !member.isElected()) {
      throw new IOException("it does not lead the coordinators");
    }
  }

  @Override
  public void close() throws IOException {
    try {
      member.close();
    } finally {
      copies.close();
    }
  }
}
