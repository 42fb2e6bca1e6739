package io.countersign.coordinator.internal.replication;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Validates the Raft calls that arrive from other coordinators, and passes them to Apache Ratis.
 * Ratis trusts every call, but the calling coordinator may be compromised, or run another release.
 */
final class RaftCalls {
  private final RaftMember member;
  private final Replica replica;
  private final CopyReceiver copies;
  private final Predicate<String> wasCoordinator;

  /** Held from a copy's confirmation to its acceptance, so that no other takes its place. */
  private final Object offerLock = new Object();

  /** Held from the check of entries against the log until they are in it. */
  private final Object appendLock = new Object();

  /**
   * Creates the checks for one member.
   *
   * @param wasCoordinator true for the name of a present or former coordinator of the ring
   */
  RaftCalls(
      RaftMember member, Replica replica, CopyReceiver copies, Predicate<String> wasCoordinator) {
    this.member = member;
    this.replica = replica;
    this.copies = copies;
    this.wasCoordinator = wasCoordinator;
  }

  /** Answers a RequestVote call, after this member's vote is on disk. */
  byte[] vote(String caller, byte[] bytes) throws IOException {
    RequestVoteRequestProto request = RequestVoteRequestProto.parseFrom(bytes);
    requireCallerAndRecipient(caller, request.getServerRequest());
    RequestVoteReplyProto reply = member.server().requestVote(request);
    member.sync();
    return reply.toByteArray();
  }

  /** Answers an AppendEntries call. It refuses entries that this member could not apply. */
  byte[] append(String caller, byte[] bytes) throws IOException {
    AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(bytes);
    requireCallerAndRecipient(caller, request.getServerRequest());
    if (request.getEntriesCount() > 0 && !member.hasCheckpoint()) {
      throw new IOException("it must copy the journal first");
    }
    for (LogEntryProto entry : request.getEntriesList()) {
      check(entry);
    }
    // Ratis would remember each id that these name.
    AppendEntriesRequestProto checked = request.toBuilder().clearCommitInfos().build();
    if (request.getEntriesCount() == 0) {
      AppendEntriesReplyProto reply = member.server().appendEntries(checked);
      member.keepVote();
      return reply.toByteArray();
    }
    synchronized (appendLock) {
      new LargeBatchCheck(member, replica).require(request.getEntriesList());
      AppendEntriesReplyProto reply = member.server().appendEntries(checked);
      member.sync();
      return reply.toByteArray();
    }
  }

  /**
   * Answers an InstallSnapshot call. It first copies the caller's replica, and then lets Ratis
   * continue from there.
   */
  byte[] snapshot(String caller, byte[] bytes) throws IOException {
    InstallSnapshotRequestProto request = InstallSnapshotRequestProto.parseFrom(bytes);
    requireCallerAndRecipient(caller, request.getServerRequest());
    checkVoters(request.getLastRaftConfigurationLogEntryProto().getConfigurationEntry());
    TermIndex entry = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
    // Only the entry is taken over: Ratis would make paths of the id and of the files' names.
    InstallSnapshotRequestProto.SnapshotChunkProto.Builder chunk =
        InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
            .setRequestId("copy")
            .setTermIndex(entry.toProto())
            .setDone(true);
    synchronized (offerLock) {
      if (member.isInstallingCopy()) {
        throw new IOException("it is installing a copy of the journal");
      }
      boolean lacksEntry = entry.getIndex() > member.committed();
      if (lacksEntry && request.getLeaderTerm() >= member.term()) {
        copies.require(new CopyReceiver.Offer(caller, entry, /* journalOnly= */ false));
      }
      InstallSnapshotRequestProto.Builder checked = request.toBuilder().setSnapshotChunk(chunk);
      // Ratis takes a call's voters even if it refuses the call, or knows later ones.
      boolean staleTerm = request.getLeaderTerm() < member.term();
      long votersIndex = request.getLastRaftConfigurationLogEntryProto().getIndex();
      boolean staleVoters = !lacksEntry && votersIndex < member.voters().index();
      if (staleTerm || staleVoters) {
        checked.clearLastRaftConfigurationLogEntryProto();
      }
      InstallSnapshotReplyProto reply = member.server().installSnapshot(checked.build());
      member.sync();
      return reply.toByteArray();
    }
  }

  /** Answers the leader's request that this member start an election. */
  byte[] takeOver(String caller, byte[] bytes) throws IOException {
    StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.parseFrom(bytes);
    requireCallerAndRecipient(caller, request.getServerRequest());
    return member.server().startLeaderElection(request).toByteArray();
  }

  /**
   * Throws unless the call is from a member id of the authenticated caller, and for this member's
   * present id.
   */
  private void requireCallerAndRecipient(String caller, RaftRpcRequestProto header)
      throws IOException {
    if (!MemberIds.coordinatorOf(header.getRequestorId().toStringUtf8()).equals(caller)) {
      throw new IOException("the call names another member than " + caller);
    }
    if (!header.getReplyId().toStringUtf8().equals(member.id())) {
      throw new IOException("the call is for an id that this coordinator no longer has");
    }
  }

  /**
   * Throws for an entry that is too large, of an unexpected kind, or unreadable. {@link
   * LargeBatchCheck} checks the batches that span several entries.
   */
  private void check(LogEntryProto entry) throws IOException {
    if (entry.getSerializedSize() > LogPiece.MAX_BYTES + 1024) {
      throw new IOException("an entry of " + entry.getSerializedSize() + " bytes");
    }
    if (entry.hasConfigurationEntry()) {
      checkVoters(entry.getConfigurationEntry());
    } else if (!entry.hasStateMachineLogEntry()
        || entry.getStateMachineLogEntry().hasStateMachineEntry()
        || entry.getStateMachineLogEntry().getTypeValue() != 0
        || entry.getStateMachineLogEntry().getClientId().size() != 16) {
      throw new IOException("an entry of a kind that coordinators do not write");
    } else {
      LogPiece piece = LogPiece.decode(entry.getStateMachineLogEntry().getLogData());
      if (piece.isWhole()) {
        replica.readLogged(piece.bytes().toByteArray());
      }
    }
  }

  /**
   * Throws unless all voters are coordinators of the ring, each appears once, and none has
   * priority.
   */
  private void checkVoters(RaftConfigurationProto configuration) throws IOException {
    if (configuration.getPeersCount() == 0
        || configuration.getListenersCount() + configuration.getOldListenersCount() > 0) {
      throw new IOException("a group without voters, or with listeners");
    }
    for (List<RaftPeerProto> voters :
        List.of(configuration.getPeersList(), configuration.getOldPeersList())) {
      Set<String> names = new HashSet<>();
      for (RaftPeerProto voter : voters) {
        String name = MemberIds.coordinatorOf(voter.getId().toStringUtf8());
        if (!wasCoordinator.test(name)
            || !names.add(name)
            || voter.getPriority() != 0
            || voter.getStartupRole() == RaftPeerRole.LISTENER) {
          throw new IOException("a group whose voters are not the ring's coordinators, each once");
        }
      }
    }
  }
}
