package io.countersign.coordinator.internal.replication;

import static io.countersign.coordinator.internal.replication.TestGroup.ENDED;
import static io.countersign.coordinator.internal.replication.TestGroup.OPEN;
import static io.countersign.coordinator.internal.replication.TestGroup.frame;
import static io.countersign.coordinator.internal.replication.TestGroup.largeFrame;
import static io.countersign.coordinator.internal.replication.TestGroup.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.replication.MemberStatus.Stage;
import io.countersign.coordinator.internal.replication.TestGroup.Node;
import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.coordinator.journal.JournalArchive;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members with real logs. Those tests that wait longest are tagged slow. */
class CoordinatorGroupIT {
  @TempDir Path root;
  private TestGroup all;

  @BeforeEach
  void create() {
    all = new TestGroup(root);
  }

  @AfterEach
  void stop() throws IOException {
    all.close();
  }

  @Test
  void theOnlyCoordinatorsDataReachAllAndOutliveIt() throws IOException {
    Node first = all.nodes.get(2);
    first.open();
    first.replica.apply(
        List.of(
            new Change.Append(frame(1, 1, OPEN)),
            new Change.Put("serials", "01", new byte[] {1}),
            new Change.ArchivePart("archive-old.journal", new byte[600_000])));

    Node serving = all.startAll();
    serving.write(frame(1, 2, ENDED), largeFrame(2, 3_000_000));
    serving.group.caWriter().put("serials", "02", new byte[] {2});
    serving.group.caWriter().remove("serials", "01");
    Set<String> acknowledged = serving.content();
    all.await(() -> all.other(serving).group.state().answering().size() == 3);
    Node heir = handOver(serving);

    assertThat(acknowledged).hasSize(4);
    assertThat(heir.content()).isEqualTo(acknowledged);
    assertThat(heir.folder.resolve("archive-old.journal")).hasSize(600_000);
    assertThatThrownBy(() -> serving.write(frame(3, 1, OPEN))).hasMessageContaining("not serve");
  }

  private Node handOver(Node serving) throws IOException {
    all.await(() -> {
      all.other(serving).group.setWilling(true);
      serving.group.releaseLease();
      return all.other(serving).group.takeLease();
    });
    return all.other(serving);
  }

  @Test
  void aWipedMemberJoinsUnderANewId() throws IOException {
    Node serving = all.startAll();
    serving.write(frame(1, 1, OPEN));
    Node wiped = all.other(serving);
    String former = wiped.id();
    wiped.stop();
    FileTrees.delete(wiped.folder);
    serving.write(frame(2, 1, OPEN));

    all.startAll();

    all.awaitEqualTo(serving);
    assertThat(serving.group.status().voters().ids()).contains(wiped.id()).doesNotContain(former);
  }

  @Test
  void everyMemberArchivesTheSameRequestsAndNoRestartBringsThemBack() throws IOException {
    Node serving = all.startAll();
    serving.write(frame(1, 1, OPEN), frame(1, 2, ENDED), frame(2, 1, OPEN));
    Node standby = all.other(serving);

    standby.archiver.move(List.of(request(1)));
    assertThat(Replica.archivesIn(standby.folder)).isEmpty();
    serving.archiver.move(List.of(request(1)));
    all.await(() -> standby.archiver.finish() || !Replica.archivesIn(standby.folder).isEmpty());
    standby.stop();
    standby.start();
    serving.write(frame(2, 2, ENDED));

    all.await(() -> standby.content().equals(serving.content()));
    assertThat(standby.journal.holds(request(1))).isFalse();
    // As a replay would, bring back the plan and one of its two requests.
    String name = Replica.archivesIn(standby.folder).get(0);
    byte[] archive = Files.readAllBytes(standby.folder.resolve(name));
    standby.replica.apply(List.of(new Change.Append(frame(1, 1, OPEN))));
    ((GroupArchiving) serving.group.certificateArchives())
        .add(new ArchiveBatch(name, List.of(request(1), request(9))));
    all.await(() -> standby.archiver.finish() || !standby.journal.holds(request(1)));
    assertThat(standby.folder.resolve(name)).hasBinaryContent(archive);
    assertThat(Replica.archivesIn(standby.folder))
        .hasSize(1)
        .isEqualTo(Replica.archivesIn(serving.folder));
  }

  @Test
  void aTornLastEntryCostsNeitherTheIdNorAnAcknowledgedWrite() throws IOException {
    Node serving = all.startAll();
    serving.write(frame(1, 1, OPEN));
    all.awaitEqualTo(serving);
    Node torn = all.other(serving);
    String id = torn.id();
    torn.stop();
    // An entry of 200 bytes, of which the first reached the disk, in preallocated zeros.
    byte[] half = Arrays.copyOf(new byte[] {(byte) 0xc8, 1, 8, 1, 16, 99}, 4096);
    Files.write(torn.file(MemberFolder.NAME, TornSegment.OPEN), half, StandardOpenOption.APPEND);

    all.startAll().write(frame(2, 1, OPEN));

    all.awaitEqualTo(serving);
    assertThat(torn.id()).isEqualTo(id);
  }

  @Test
  void aMemberThatWasRolledBackGivesUpItsId() throws IOException {
    Node serving = all.startAll();
    Node victim = all.other(serving);
    victim.stop();
    Path old = root.resolve("old");
    copyTree(victim.folder, old);
    victim.start();
    String first = victim.id();
    serving.write(frame(1, 1, OPEN));
    long index = serving.group.status().committed();
    all.await(() -> serving.group.status().heard().getOrDefault(victim.id(), 0L) >= index);

    victim.stop();
    FileTrees.delete(victim.folder);
    copyTree(old, victim.folder);
    victim.start();
    all.await(() -> victim.content().equals(serving.content()));
    all.awaitVoters();
    assertThat(victim.id()).isNotEqualTo(first);
  }

  private static void copyTree(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  @Test
  @Tag("slow")
  void aMemberBehindTheLeadersLogCopiesTheReplica() throws IOException {
    Node serving = all.startAll();
    Node away = all.other(serving);
    String id = away.id();
    away.stop();
    shortenLog(serving);

    away.start();
    serving.write(frame(4, 1, OPEN));

    all.awaitEqualTo(serving);
    assertThat(away.id()).isEqualTo(id);
    assertThat(away.folder.resolve(MemberFolder.SET_ASIDE)).doesNotExist();
  }

  private void shortenLog(Node serving) throws IOException {
    // Fills segments, and then enough entries for a snapshot, after which they are purged.
    for (int request = 1; request <= 3; request++) {
      serving.write(largeFrame(request, 3_000_000));
    }
    Path log = serving.file(MemberFolder.NAME, TornSegment.OPEN).getParent();
    all.await(() -> {
      for (int renewal = 0; renewal < 100; renewal++) {
        assertThat(serving.group.renewLease()).isTrue();
      }
      return FileTrees.names(log).stream().noneMatch(name -> name.matches("log_\\d+-\\d+"));
    });
  }

  /** Such a leader can commit nothing before the copy has arrived, and steps down meanwhile. */
  @Test
  void aLeaderWhoseOnlyFollowerNeedsASlowCopyComesToServe() throws IOException {
    Node ahead = all.startAll();
    Node away = all.other(ahead);
    away.stop();
    shortenLog(ahead);
    all.other(ahead, away).stop();
    ahead.stop();
    away.beforePage =
        request -> {
          if (PeerCall.read(request, CopySender.PageRequest.class).page() == 1) {
            long term = ahead.group.status().term();
            all.await(() -> ahead.group.status().term() > term);
          }
          return request;
        };

    ahead.start();
    away.start();

    all.serving().write(frame(4, 1, OPEN));
    all.awaitEqualTo(ahead);
  }

  @Test
  void aMemberFetchesTheRecordsThatItMissed() throws IOException {
    Node serving = all.startAll();
    Node away = all.other(serving);
    Node standby = all.other(serving, away);
    away.cut = true;
    RingChange change = RingChange.of(serving.ring).deleteKey(TestRing.MAIN);
    Ring.Next next = serving.ring.next(TestGroup.RING.next(serving.ring, change));

    serving.group.records().keep(next);
    all.await(() -> standby.group.records().pending().equals(List.of(next.text())));
    serving.ring.take(next);
    serving.replica.values().delete("records", "1");
    away.group.records().fetch(serving.name, 1);
    assertThat(away.group.records().pending()).isEmpty();
    away.cut = false;
    away.group.records().fetch(serving.name, 1);

    assertThat(away.group.records().waiting(1)).contains(next.text());
  }

  @Test
  @Tag("slow")
  void aLeaderWithAWrongClockHandsOver() throws IOException {
    Node wrong = all.startAll();
    wrong.skew = Duration.ofHours(1);
    Node heir = all.other(wrong);
    wrong.group.releaseLease();

    all.await(() -> {
      wrong.group.setWilling(true);
      heir.group.setWilling(true);
      return heir.group.takeLease();
    });

    assertThat(wrong.group.clockAhead()).isBetween(Duration.ofMinutes(59), Duration.ofMinutes(61));
    assertThat(heir.group.clockAhead().abs()).isLessThan(Duration.ofMinutes(1));
  }

  @Test
  @Tag("slow")
  void aLeaderThatIsCutOffAcknowledgesNothingAndLosesItsLease() throws IOException {
    Node former = all.startAll();
    former.write(frame(1, 1, OPEN));

    former.cut = true;
    assertThatThrownBy(() -> former.write(frame(2, 1, OPEN)))
        .isInstanceOf(CompletionException.class);
    Node heir = all.serving();
    heir.write(frame(3, 1, OPEN));
    former.cut = false;

    all.awaitEqualTo(heir);
    assertThat(former.group.renewLease()).isFalse();
    assertThat(former.journal.persistenceIds("", last -> true))
        .containsExactly(request(1), request(3));
  }

  @Test
  @Tag("slow")
  void allMembersStopAndNothingIsLostOrDoubled() throws IOException {
    Node serving = all.startAll();
    serving.write(frame(1, 1, OPEN), largeFrame(2, 1_000_000));
    Set<String> acknowledged = serving.content();
    all.close();

    Node next = all.startAll();

    assertThat(next.content()).isEqualTo(acknowledged);
    all.awaitEqualTo(next);
  }

  @Test
  @Tag("slow")
  void twoWipedMembersWaitForTheirOperatorsWhoStartFromTheThird() throws IOException {
    Node keeper = all.startAll();
    keeper.write(
        frame(1, 1, OPEN),
        frame(2, 1, OPEN),
        frame(2, 2, ENDED),
        frame("tokens", 1, EventSerializer.IDENTIFIER, OPEN, new byte[1]));
    all.close();
    for (Node node : all.nodes) {
      if (node != keeper) {
        FileTrees.delete(node.folder);
      }
      node.start();
    }
    Node wiped = all.other(keeper);

    all.await(() -> wiped.group.obstacle().orElse("").contains("lost their place"));

    assertThat(wiped.group.status().stage()).isEqualTo(Stage.OLD_REPLICA);
    assertThat(all.nodes).noneMatch(node -> node.group.takeLease());

    regroup(keeper.name, false, keeper, wiped);
    Node serving = all.startAll();

    all.awaitEqualTo(serving);
    assertThat(wiped.journal.persistenceIds("", TestGroup.FAILED::equals))
        .containsExactly(request(1));
    assertThat(wiped.journal.persistenceIds("", ENDED::equals)).containsExactly(request(2));
    assertThat(wiped.journal.holds("tokens")).isFalse();
    assertThat(journalSetAside(keeper)).containsExactly(request(1), request(2), "tokens");
    assertThat(keeper.file(MemberFolder.SET_ASIDE, "log_")).isNotEmptyFile();
    assertThat(new MemberFolder(keeper.folder).order()).isEmpty();
  }

  private static void regroup(String source, boolean fresh, Node... nodes) throws IOException {
    for (Node node : nodes) {
      node.stop();
      new MemberFolder(node.folder).save(RegroupOrder.of(source, fresh));
      node.start();
    }
  }

  private static Set<String> journalSetAside(Node node) throws IOException {
    return JournalArchive.persistenceIds(
        node.file(MemberFolder.SET_ASIDE, FileJournalStore.NAME), "");
  }

  @Test
  @Tag("slow")
  void aFreshGroupHasNothingOfTheFormerAndItsLeaderJoinsAsANewMember() throws IOException {
    Node former = all.startAll();
    former.write(frame(1, 1, OPEN), frame(1, 2, ENDED), frame(2, 1, OPEN));
    former.group.caWriter().put("serials", "01", new byte[] {1});
    former.archiver.move(List.of(request(1)));
    Node source = all.other(former);
    Node third = all.other(former, source);
    all.await(() -> source.archiver.finish() || !Replica.archivesIn(source.folder).isEmpty());
    former.cut = true;

    regroup(source.name, true, source, third);
    Node serving = all.serving();

    assertThat(serving.replica.isEmpty()).isTrue();
    assertThat(source.replica.isEmpty()).isTrue();
    assertThat(journalSetAside(source)).containsExactly(request(2));
    former.cut = false;
    all.awaitVoters();
    all.awaitEqualTo(serving);
  }
}
