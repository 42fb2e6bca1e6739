package io.countersign.coordinator.internal.replication;

import static io.countersign.coordinator.internal.replication.TestGroup.OPEN;
import static io.countersign.coordinator.internal.replication.TestGroup.frame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.replication.TestGroup.Node;
import io.countersign.coordinator.journal.internal.OfflineActorSystem;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What a member refuses of another that has proved its name. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UntrustedPeerIT {
  private Path root;
  private TestGroup all;
  private Node leader;
  private Node member;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    root = directory;
    all = new TestGroup(root);
    leader = all.startAll();
    member = all.other(leader);
  }

  @AfterAll
  void stop() throws IOException {
    all.close();
  }

  private RaftRpcRequestProto header(String from, String to) {
    return header(leader, from, to);
  }

  private static RaftRpcRequestProto header(Node leader, String from, String to) {
    UUID group = UUID.fromString(leader.group.status().group());
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(from))
        .setReplyId(ByteString.copyFromUtf8(to))
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder().setId(RaftGroupId.valueOf(group).toByteString()))
        .build();
  }

  /** Sends entries with a term that has passed, so that Ratis itself ignores them. */
  private void append(RaftRpcRequestProto header, LogEntryProto.Builder... entries)
      throws IOException {
    var request = AppendEntriesRequestProto.newBuilder().setServerRequest(header);
    Stream.of(entries).forEach(request::addEntries);
    member.group.answer(leader.name, PeerCall.APPEND, request.build().toByteArray());
  }

  private void append(Change change) throws IOException {
    append(LogPiece.split(0, Change.encode(List.of(change))).get(0).encode());
  }

  private void append(ByteString data) throws IOException {
    append(header(leader.id(), member.id()), entry(data));
  }

  private static LogEntryProto.Builder entry(ByteString data) {
    return LogEntryProto.newBuilder()
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder()
                .setClientId(ClientId.randomId().toByteString())
                .setLogData(data));
  }

  private static LogEntryProto.Builder voters(String... ids) {
    RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
    for (String id : ids) {
      voters.addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(id)));
    }
    return LogEntryProto.newBuilder().setConfigurationEntry(voters);
  }

  @Test
  void aCallerSpeaksOnlyForItselfAndToTheCurrentId() throws IOException {
    append(header(leader.id(), member.id()));

    assertThatThrownBy(() -> append(header(all.other(leader, member).id(), member.id())))
        .hasMessageContaining("another member");
    assertThatThrownBy(() -> append(header(leader.id(), MemberIds.create(member.name))))
        .hasMessageContaining("no longer has");
  }

  @Test
  void votersAreTheRingsCoordinatorsEachOnce() throws IOException {
    RaftRpcRequestProto header = header(leader.id(), member.id());
    append(header, voters(leader.id(), member.id()));

    for (String intruder :
        List.of(MemberIds.create(leader.name), MemberIds.create("operator"), "../x")) {
      assertThatThrownBy(() -> append(header, voters(leader.id(), member.id(), intruder)))
          .hasMessageContaining("not the ring's coordinators");
    }
  }

  @Test
  void changesAreCheckedBeforeTheyEnterTheLog() throws IOException {
    append(new Change.Append(frame(1, 1, OPEN)));

    List<Change> forged =
        List.of(
            new Change.Append(
                frame(TestGroup.request(1), 1, 1, "", new byte[] {(byte) 0xac, (byte) 0xed})),
            new Change.Append(frame(1, 1, "java.util.HashMap")),
            new Change.Append(new byte[] {1, 2, 3}),
            new Change.Put("..", "identity", new byte[0]),
            new Change.Remove("serials", "../../keys"),
            new Change.ArchivePart("archive-x.journal", new byte[1]));
    for (Change change : forged) {
      assertThatThrownBy(() -> append(change)).as("%s", change).isInstanceOf(IOException.class);
    }
    assertThatThrownBy(
            () -> append(new LogPiece(0, 0, Integer.MAX_VALUE, ByteString.EMPTY).encode()))
        .hasMessageContaining("lengths");
  }

  @Test
  void aLargeBatchIsCheckedBeforeItsLastPieceEntersTheLog(@TempDir Path directory)
      throws IOException {
    try (TestGroup own = new TestGroup(directory)) {
      Node serving = own.startAll();
      Node standby = own.other(serving);
      Dictation calls = new Dictation(own, serving, standby);
      List<LogPiece> malformed = LogPiece.split(calls.term, new byte[LogPiece.MAX_BYTES + 1]);
      LogPiece renewal = LogPiece.split(calls.term, new byte[0]).get(0);

      assertThatThrownBy(() -> calls.commit(malformed)).hasMessageContaining("unknown kind");
      calls.commit(List.of(malformed.get(0), renewal));
      assertThatThrownBy(() -> calls.commit(malformed.subList(1, 2)))
          .hasMessageContaining("unknown kind");

      // A piece that continues nothing is skipped, and the next batch takes effect.
      calls.commit(List.of(new LogPiece(calls.term, 1, 2, ByteString.copyFromUtf8("?"))));
      byte[] frame = TestGroup.largeFrame(1, LogPiece.MAX_BYTES);
      List<LogPiece> sound =
          LogPiece.split(calls.term, Change.encode(List.of(new Change.Append(frame))));
      calls.commit(sound.subList(0, 1));

      // Ratis would keep the first piece that it has, and join it with the last one of this call.
      calls.last--;
      byte[] other =
          Change.encode(List.of(new Change.Append(TestGroup.largeFrame(2, LogPiece.MAX_BYTES))));
      assertThatThrownBy(() -> calls.commit(LogPiece.split(calls.term, other)))
          .hasMessageContaining("differs");
      calls.last++;

      calls.commit(sound.subList(1, 2));
      own.await(() -> standby.group.failure().isPresent() || !standby.content().isEmpty());
      assertThat(standby.group.failure()).isEmpty();
      assertThat(standby.content()).containsExactly(Octets.of(frame).sha256().hex());
    }
  }

  /** Sends a standby entries in the name of the leader, which it no longer hears otherwise. */
  private static final class Dictation {
    final long term;
    long last;
    private long lastTerm;
    private final Node leader;
    private final Node standby;

    Dictation(TestGroup group, Node leader, Node standby) throws IOException {
      this.leader = leader;
      this.standby = standby;
      group.await(() -> standby.group.status().committed() == leader.group.status().committed());
      standby.cut = true;
      lastTerm = standby.group.status().term();
      last = standby.group.status().committed();
      term = lastTerm + 100;
    }

    void commit(List<LogPiece> pieces) throws IOException {
      var request =
          AppendEntriesRequestProto.newBuilder()
              .setServerRequest(header(leader, leader.id(), standby.id()))
              .setLeaderTerm(term)
              .setLeaderCommit(last + pieces.size())
              .setPreviousLog(TermIndexProto.newBuilder().setTerm(lastTerm).setIndex(last));
      long index = last;
      for (LogPiece piece : pieces) {
        request.addEntries(entry(piece.encode()).setTerm(term).setIndex(++index));
      }
      byte[] reply =
          standby.group.answer(leader.name, PeerCall.APPEND, request.build().toByteArray());
      assertThat(AppendEntriesReplyProto.parseFrom(reply).getResult())
          .isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
      last = index;
      lastTerm = term;
    }
  }

  @Test
  void aCopyHasNoFileButArchives() {
    for (String path :
        List.of("../keys/identity.pem", "raft/member.json", "/etc/x", "ca-archive/../a")) {
      assertThatThrownBy(() ->
              member.replica.read(
                  Change.encode(List.of(new Change.ArchivePart(path, new byte[1])))))
          .hasMessageContaining("no archive");
    }
  }

  @Test
  void aSnapshotsNamesNeverBecomePaths() throws IOException {
    leader.write(frame(7, 1, OPEN));
    all.awaitEqualTo(leader);
    Node victim = all.other(leader, member);
    victim.stop();
    FileTrees.delete(victim.folder);
    AtomicBoolean tampered = new AtomicBoolean();
    leader.tamper =
        request -> {
          var forged = InstallSnapshotRequestProto.parseFrom(request).toBuilder();
          forged
              .getSnapshotChunkBuilder()
              .setRequestId("x/../../../../../../escaped")
              .addFileChunks(FileChunkProto.newBuilder().setFilename("sm/escaped"));
          tampered.set(true);
          return forged.build().toByteArray();
        };

    all.startAll();

    all.awaitEqualTo(leader);
    assertThat(tampered).as("the leader has offered a forged snapshot").isTrue();
    try (Stream<Path> files = Files.walk(root)) {
      assertThat(files.map(Path::toString)).noneMatch(name -> name.contains("escaped"));
    }
  }

  @Test
  void aDeposedLeadersSnapshotDoesNotChangeTheVoters() throws IOException {
    MemberStatus.Voters before = member.group.status().voters();
    var stale =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(header(leader.id(), member.id()))
            .setLastRaftConfigurationLogEntryProto(voters(leader.id()));

    member.group.answer(leader.name, PeerCall.SNAPSHOT, stale.build().toByteArray());

    assertThat(member.group.status().voters().ids()).contains(member.id());
    assertThat(member.group.status().voters().index()).isGreaterThanOrEqualTo(before.index());
  }

  @Test
  void anAnswerCountsOnlyForTheMemberThatWasAsked() throws IOException {
    RaftRpcRequestProto asked = header(member.id(), leader.id());
    RaftRpcReplyProto.Builder reply =
        RaftRpcReplyProto.newBuilder().setRequestorId(asked.getRequestorId());
    PeerLink link =
        new PeerLink() {
          @Override
          public byte[] call(String coordinator, PeerCall call, byte[] request, Duration time) {
            return RequestVoteReplyProto.newBuilder()
                .setServerReply(reply)
                .setShouldShutdown(true)
                .build()
                .toByteArray();
          }

          @Override
          public void learn(String coordinator, int apiPort) {}
        };
    RaftTransport transport = new RaftTransport(link, () -> {});
    RequestVoteRequestProto request =
        RequestVoteRequestProto.newBuilder().setServerRequest(asked).build();

    reply.setReplyId(asked.getReplyId());
    assertThat(transport.requestVote(request).getShouldShutdown()).isFalse();
    reply.setReplyId(ByteString.copyFromUtf8(all.other(leader, member).id()));
    assertThatThrownBy(() -> transport.requestVote(request)).hasMessageContaining("another member");
  }

  @Test
  void noCallIsTakenWithRandomBytes() {
    Random random = new Random(119);
    for (PeerCall call : EnumSet.complementOf(EnumSet.of(PeerCall.ARCHIVE))) {
      for (int round = 0; round < 200; round++) {
        byte[] bytes = new byte[random.nextInt(60)];
        random.nextBytes(bytes);
        assertThatThrownBy(() -> leader.group.answer(member.name, call, bytes))
            .isInstanceOf(IOException.class);
      }
    }
  }

  @Test
  void onlyTheCoordinatorsOwnSerializersAreReached() {
    try (OfflineActorSystem system = new OfflineActorSystem()) {
      KnownEvents known = new KnownEvents(system.get());

      assertThat(known.accepts(TestGroup.request(1), EventSerializer.IDENTIFIER, OPEN)).isTrue();
      assertThat(known.accepts("tokens", 0x0c53, "token-made/1")).isTrue();
      assertThat(known.accepts("other", EventSerializer.IDENTIFIER, OPEN)).isFalse();
      assertThat(known.accepts(TestGroup.request(1), EventSerializer.IDENTIFIER, "accepted/9"))
          .isFalse();
      assertThat(IntStream.range(-1, 100))
          .noneMatch(id -> known.accepts(TestGroup.request(1), id, OPEN));
    }
  }
}
