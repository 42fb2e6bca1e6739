package io.countersign.coordinator.internal.replication;

import static io.countersign.coordinator.internal.replication.TestGroup.ENDED;
import static io.countersign.coordinator.internal.replication.TestGroup.OPEN;
import static io.countersign.coordinator.internal.replication.TestGroup.frame;
import static io.countersign.coordinator.internal.replication.TestGroup.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.assessment.internal.facts.DiskReport;
import io.countersign.coordinator.internal.replication.MemberStatus.Stage;
import io.countersign.coordinator.internal.replication.TestGroup.Node;
import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.coordinator.journal.JournalArchive;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Three members with real files, of which the test damages some. Nothing else repairs them. */
class SelfRepairIT {
  private static final byte[] CRL = "a list of revocations".getBytes(StandardCharsets.UTF_8);
  private static final long MIB = 1 << 20;

  @TempDir Path root;
  private TestGroup all;
  private int requests;

  /** The kinds of files that a member stores. */
  private enum Stored {
    VALUE(node -> node.folder.resolve("ca/key/crl")),
    ARCHIVE(node -> node.file("", "archive-")),
    RECORD(node -> node.recordFile(0)),
    VOTE(node -> node.file("raft", "raft-meta")),
    VOTERS(node -> node.file("raft", "raft-meta.conf")),
    KEPT_VOTES(node -> node.file("raft", "votes")),
    CHECKPOINT(node -> node.file("raft", "checkpoint.json")),
    ID(node -> node.file("raft", "member.json")),
    JOURNAL(node -> node.folder.resolve(FileJournalStore.NAME)),
    LOG(node -> node.file("raft", TornSegment.OPEN));

    @SuppressWarnings("ImmutableEnumChecker") // Each is a lambda without state.
    private final Finder finder;

    Stored(Finder finder) {
      this.finder = finder;
    }
  }

  private interface Finder {
    Path in(Node node) throws IOException;
  }

  enum Harm {
    CHANGED,
    LOST;

    void strike(Path file) throws IOException {
      if (this == LOST) {
        Files.delete(file);
        return;
      }
      // A byte that counts: the start of raft-meta is a comment, and the end of a segment is
      // unused.
      String name = file.getFileName().toString();
      long at =
          name.equals("raft-meta") ? Files.size(file) - 3 : Math.min(Files.size(file) / 2, 30);
      try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
        bytes.seek(at);
        int before = bytes.read();
        bytes.seek(at);
        bytes.write(before ^ 0x11);
      }
    }
  }

  @BeforeEach
  void create() {
    all = new TestGroup(root);
    all.scrubInterval = Duration.ofMillis(200);
  }

  @AfterEach
  void stop() throws IOException {
    all.close();
  }

  /** Starts a group whose members each have a file of every kind. */
  private Node startWithData() throws IOException {
    Node serving = all.startAll();
    serving.write(frame(0, 1, OPEN), frame(0, 2, ENDED));
    serving.group.caWriter().put("key", "crl", CRL);
    serving.archiver.move(List.of(request(0)));
    for (Node node : all.nodes) {
      all.await(() -> {
        var _ = node.archiver.finish();
        return !Replica.archivesIn(node.folder).isEmpty()
            && !node.journal.holds(request(0))
            && Files.exists(node.folder.resolve("raft-records/0.jws"));
      });
    }
    return writeAndAwaitWhole();
  }

  /** Shows that the group commits, and that all three vote and have the same sound data. */
  private Node writeAndAwaitWhole() throws IOException {
    all.awaitVoters();
    Node serving = all.serving();
    serving.write(frame(++requests, 1, OPEN));
    all.awaitEqualTo(serving);
    for (Node node : all.nodes) {
      assertThat(node.journal.size()).isEqualTo(requests);
      assertThat(node.folder.resolve("ca/key/crl")).hasBinaryContent(CRL);
      assertThat(node.recordFile(0)).hasContent(TestGroup.RING.text());
      assertThat(JournalArchive.persistenceIds(node.file("", "archive-"), ""))
          .containsExactly(request(0));
      assertThat(node.group.status().disk().unrepaired()).isEmpty();
    }
    return serving;
  }

  /**
   * Waits until a member reports new damage and votes again, while the others are willing to serve.
   */
  private void awaitRepaired(Node victim, String earlier) throws IOException {
    all.await(() -> {
      all.nodes.forEach(node -> node.group.setWilling(true));
      return !victim.group.status().disk().lastDamage().equals(earlier)
          && !new MemberFolder(victim.folder).isDamaged()
          && victim.group.status().stage() == Stage.VOTER;
    });
  }

  private void harmRunning(Node victim, Stored stored, Harm harm) throws IOException {
    String earlier = victim.group.status().disk().lastDamage();
    String id = victim.id();
    Path file = stored.finder.in(victim);
    harm.strike(file);
    awaitRepaired(victim, earlier);
    if (stored != Stored.LOG) {
      all.await(() -> Files.exists(file));
      assertThat(victim.group.status().disk().lastDamage()).contains(file.getFileName().toString());
    }
    assertThat(victim.id().equals(id))
        .as("keeps its id after %s", stored)
        .isEqualTo(stored != Stored.LOG);
    FileTrees.delete(victim.folder.resolve(MemberFolder.SET_ASIDE));
    all.await(() -> victim.group.status().disk().lastDamage().isEmpty());
  }

  @Test
  void theLeaderRepairsAChangedByteInEachKindOfFile() throws IOException {
    harmEach(/* leader= */ true, Harm.CHANGED);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, CHANGED", "true, LOST", "false, LOST"})
  void harmEach(boolean leader, Harm harm) throws IOException {
    Node serving = startWithData();
    for (Stored stored : Stored.values()) {
      // A missing archive is no damage.
      if (!(stored == Stored.ARCHIVE && harm == Harm.LOST)) {
        harmRunning(leader ? serving : all.other(serving), stored, harm);
        serving = writeAndAwaitWhole();
      }
    }
    assertThat(all.nodes).allMatch(node -> node.group.failure().isEmpty());
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aMemberRepairsWhatWasDamagedWhileItWasOff(Harm harm) throws IOException {
    Node serving = startWithData();
    for (Stored stored : Stored.values()) {
      Node victim = all.other(serving);
      if (!(stored == Stored.ARCHIVE && harm == Harm.LOST)) {
        String id = victim.id();
        victim.stop();
        harm.strike(stored.finder.in(victim));
        victim.start();
        all.await(() -> isWhole(victim));
        serving = writeAndAwaitWhole();
        if (!List.of(Stored.LOG, Stored.ID, Stored.CHECKPOINT).contains(stored)) {
          assertThat(victim.id()).as("id after %s", stored).isEqualTo(id);
        }
      }
    }
  }

  private static boolean isWhole(Node node) {
    try {
      JournalArchive.verify(node.file("", "archive-"), bytes -> {});
      return node.group.status().stage() == Stage.VOTER
          && Arrays.equals(Files.readAllBytes(node.folder.resolve("ca/key/crl")), CRL);
    } catch (IOException | UncheckedIOException notYet) {
      return false;
    }
  }

  @Test
  void aReadRepairsAValueAtOnceAndTwoEqualFaultsDoNotOutvoteItsChecksum() throws IOException {
    all.scrubInterval = Duration.ofDays(1);
    Node serving = all.startAll();
    serving.group.caWriter().put("key", "crl", CRL);
    all.awaitEqualTo(serving);
    Node second = all.other(serving);
    Node sound = all.other(serving, second);
    Harm.CHANGED.strike(Stored.VALUE.finder.in(serving));
    Harm.CHANGED.strike(Stored.VALUE.finder.in(second));

    sound.cut = true;
    assertThat(serving.group.caReader().read("key", "crl").orElseThrow()).isNotEqualTo(CRL);
    assertThat(serving.group.status().disk().unrepaired()).isEqualTo("ca/key/crl");

    sound.cut = false;
    assertThat(serving.group.caReader().read("key", "crl").orElseThrow()).isEqualTo(CRL);
    assertThat(serving.group.status().disk().unrepaired()).isEmpty();
    assertThat(serving.file(MemberFolder.SET_ASIDE, "crl"))
        .hasSameBinaryContentAs(Stored.VALUE.finder.in(second));

    // As a release without checksums would, write another value everywhere.
    for (Node node : all.nodes) {
      node.replica.values().write("key", "crl", new byte[] {2});
    }
    assertThat(serving.group.caReader().read("key", "crl").orElseThrow()).containsExactly(2);
    assertThat(serving.group.status().disk().unrepaired()).isEmpty();
  }

  @Test
  void twoDamagedJournalsCastNoVoteUntilTheyHaveCopiedTheThird() throws IOException {
    Node sound = startWithData();
    List<Node> damaged = List.of(all.other(sound), all.other(sound, all.other(sound)));
    List<String> ids = damaged.stream().map(Node::id).toList();
    // As after a crash, the sound one starts from an older checkpoint than the others have.
    Path checkpoint = Stored.CHECKPOINT.finder.in(sound);
    byte[] older = Files.readAllBytes(checkpoint);
    writeAndAwaitWhole();
    sound.stop();
    Files.write(checkpoint, older);
    for (Node node : damaged) {
      node.stop();
      Harm.CHANGED.strike(Stored.JOURNAL.finder.in(node));
      node.start();
    }
    for (Node node : damaged) {
      all.await(
          () -> node.group.status().problem().contains("no coordinator with a sound journal"));
      assertThat(node.group.status().stage()).isEqualTo(Stage.REPAIRING);
      assertThatThrownBy(() -> node.group.answer(sound.name, PeerCall.VOTE, new byte[0]))
          .hasMessageContaining("not in the group");
    }

    sound.start();
    writeAndAwaitWhole();

    assertThat(damaged).map(Node::id).isEqualTo(ids);
    assertThat(sound.folder.resolve(MemberFolder.SET_ASIDE)).doesNotExist();
  }

  @Test
  @Tag("slow")
  void aWipedMemberJoinsAlthoughTheLeadersJournalIsDamaged() throws IOException {
    startWithData();
    all.scrubInterval = Duration.ofDays(1);
    all.close();
    Node leader = all.startAll();
    Node wiped = all.other(leader);
    wiped.stop();
    FileTrees.delete(wiped.folder);
    Harm.CHANGED.strike(Stored.JOURNAL.finder.in(leader));
    Harm.LOST.strike(Stored.VALUE.finder.in(leader));
    wiped.start();

    awaitRepaired(leader, "");
    all.awaitVoters();

    assertThat(wiped.journal.size()).isEqualTo(requests);
    assertThat(wiped.folder.resolve("ca/key/crl")).hasBinaryContent(CRL);
  }

  @Test
  @Tag("slow")
  void aMemberWithoutItsVoteOrItsJournalNeitherVotesNorFoundsAGroup() throws IOException {
    Node victim = all.other(startWithData());
    all.close();
    Harm.LOST.strike(Stored.KEPT_VOTES.finder.in(victim));
    Files.write(Stored.VOTE.finder.in(victim), new byte[0]);
    for (int start = 0; start < 2; start++) {
      victim.start();
      all.await(() -> victim.group.status().problem().contains("lost the member's votes"));
      victim.stop();
    }

    Harm.LOST.strike(Stored.JOURNAL.finder.in(victim));
    for (Node node : all.nodes) {
      new MemberFolder(node.folder).save(RegroupOrder.of(victim.name, /* fresh= */ false));
      node.start();
    }

    all.await(() -> victim.group.obstacle().orElse("").contains("founds no group"));
    assertThat(all.other(victim).journal.size()).isEqualTo(requests);
  }

  @Test
  void aFollowerThatLacksEventsCopiesTheJournal() throws IOException {
    Node serving = all.startAll();
    serving.write(frame(1, 1, OPEN));
    all.awaitEqualTo(serving);
    Node lacking = all.other(serving);
    for (Node node : List.of(serving, all.other(serving, lacking))) {
      node.replica.apply(List.of(new Change.Append(frame(1, 2, OPEN))));
    }

    serving.write(frame(1, 3, ENDED));

    all.awaitEqualTo(serving);
    all.await(() -> lacking.group.status().disk().lastDamage().contains("lacks events"));
  }

  @Test
  void fullDisksCostNoIdAndNoVote() throws IOException {
    Node first = startWithData();
    List<String> ids = all.nodes.stream().map(Node::id).toList();

    first.freeBytes = 100 * MIB;
    all.await(() -> {
      all.nodes.forEach(node -> node.group.setWilling(true));
      return !first.group.status().duty().leads();
    });
    assertThat(first.group.lackOfRoom().orElseThrow()).contains("100 MiB free");
    assertThat(first.group.status().stage()).isEqualTo(Stage.VOTER);
    Node leader = all.serving();
    assertThat(leader).isNotEqualTo(first);

    // The leader's disk fills last, so that no election begins. A member that stops during one has
    // a term in Ratis's file that no message has carried, and which it may therefore forget.
    List<Node> followers = all.nodes.stream().filter(node -> node != leader).toList();
    followers.forEach(node -> node.freeBytes = 0);
    all.await(() -> followers.stream().allMatch(node -> node.group.status().stage() == Stage.FULL));
    leader.freeBytes = 0;
    all.await(() -> first.group.obstacle().orElse("").contains("full disk"));
    all.await(() -> all.nodes.stream().allMatch(node -> node.group.status().stage() == Stage.FULL));
    List<Long> terms = new ArrayList<>();
    all.close();
    for (Node node : all.nodes) {
      // Empties both files, as Ratis does if the disk fills while it stores them.
      terms.add(
          Long.valueOf(
              Files.readString(Stored.VOTE.finder.in(node))
                  .replaceAll("(?s).*term=(\\d+).*", "$1")));
      Files.write(Stored.VOTE.finder.in(node), new byte[0]);
      Files.write(Stored.VOTERS.finder.in(node), new byte[0]);
      node.start();
    }
    all.await(() -> all.nodes.stream().allMatch(node -> node.group.status().stage() == Stage.FULL));
    all.nodes.forEach(node -> node.freeBytes = Long.MAX_VALUE);

    assertThat(writeAndAwaitWhole().group.status().term()).isGreaterThan(Collections.max(terms));
    assertThat(all.nodes).map(node -> node.group.status().disk()).containsOnly(DiskReport.NONE);
    assertThat(all.nodes).map(Node::id).isEqualTo(ids);
  }
}
