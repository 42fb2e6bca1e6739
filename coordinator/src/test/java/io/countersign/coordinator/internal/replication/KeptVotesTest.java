package io.countersign.coordinator.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which differences in Ratis's file of voters count as damage. */
class KeptVotesTest {
  private static final LogEntryProto EARLIER = voters(3, "coordinator-1");
  private static final LogEntryProto LATER = voters(5, "coordinator-2");

  private final Path ratisFile;
  private final KeptVotes votes;

  KeptVotesTest(@TempDir Path journal) throws IOException {
    MemberFolder folder = new MemberFolder(journal);
    Path log = Files.createDirectories(folder.ratis().resolve("current"));
    ratisFile = log.resolve("raft-meta.conf");
    votes = new KeptVotes(folder, log);
    votes.keepVoters(LATER);
    Files.write(ratisFile, EARLIER.toByteArray());
  }

  @Test
  void votersThatRatisHasJustReplayedStay() throws IOException {
    votes.repair();

    assertThat(ratisFile).hasBinaryContent(EARLIER.toByteArray());
  }

  @Test
  void aDifferenceThatLastsIsRepaired() throws IOException {
    votes.repair();
    votes.repair();

    assertThat(ratisFile).hasBinaryContent(LATER.toByteArray());
  }

  private static LogEntryProto voters(long index, String id) {
    return LogEntryProto.newBuilder()
        .setIndex(index)
        .setConfigurationEntry(
            RaftConfigurationProto.newBuilder()
                .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(id))))
        .build();
  }
}
