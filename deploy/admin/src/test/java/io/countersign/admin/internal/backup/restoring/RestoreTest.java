package io.countersign.admin.internal.backup.restoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.backup.BackupTrust;
import io.countersign.admin.internal.backup.TestCustodians;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.backup.custodians.CustodianCards;
import io.countersign.admin.internal.backup.custodians.CustodianRequest;
import io.countersign.admin.internal.backup.custodians.PieceExchange;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.backup.format.BackupHeader;
import io.countersign.admin.internal.backup.format.KeyPieces;
import io.countersign.admin.internal.backup.verifying.VerifiedBackup;
import io.countersign.agent.ApproverCard;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore on a machine that does not know the ring, up to the decryption. */
class RestoreTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String DEVICE = "device-1";
  private static final CustodianCards NO_CARDS = new CustodianCards(List.of());

  private final Ring ring = MADE.freshRing();
  private final BackupTrust trust =
      new BackupTrust(List.of(ring.genesis().hex()), Optional.empty(), false);
  private final List<ApproverCard.Agreement> cards = TestCustodians.freshCards(2);
  private final List<String> lines = new ArrayList<>();
  @TempDir private Path home;

  private Path backup() throws IOException {
    List<Custody.Custodian> custodians = TestCustodians.holding(cards);
    Custody.Copy copy =
        CopyEntries.draft(
            ring, ring.party(DEVICE).orElseThrow(), Custody.Copy.BACKUP, 2, custodians);
    String record =
        new TestPeople(MADE).take(ring, RingChange.of(ring).custody(custody -> custody.with(copy)));
    BackupHeader header =
        new BackupHeader(
            1, ring.name(), ring.genesis().hex(), DEVICE, copy.id(), 1, 1, 2, List.of());
    Path path = home.resolve("device.backup");
    try (OutputStream out = Files.newOutputStream(path)) {
      BackupFile.write(
          out,
          header,
          custodians,
          List.of(MADE.text(), record),
          MADE.identity(DEVICE),
          plain -> plain.write(1));
    }
    return path;
  }

  private Restore restore(Path... answers) {
    return new Restore(
        home, ring.name(), trust, NO_CARDS, List.of(answers), lines::add, Optional.empty(), false);
  }

  @Test
  void aBuildThatTheRingDoesNotAllowIsWarnedOf() {
    String current = "a".repeat(64);
    String former = "b".repeat(64);
    String other = "c".repeat(64);
    Software allowed =
        Software.of(Software.Build.running(current), List.of(Software.Build.running(former)));

    assertThat(Restore.otherBuild(allowed, other).orElseThrow()).endsWith(current);
    assertThat(Restore.otherBuild(allowed, current)).isEmpty();
    assertThat(Restore.otherBuild(allowed, former)).isEmpty();
    assertThat(Restore.otherBuild(Software.NONE, other)).isEmpty();
  }

  @Test
  void withoutCardsItAsksTheCustodiansAndOneAnswerIsTooFew() throws Exception {
    List<Path> files = List.of(backup());
    PieceExchange.Request asked = ((Restore.NeedsPieces) restore().parties(files, false)).request();
    CustodianRequest read =
        Restore.reviewRequest(
            home, Files.write(home.resolve("request"), Json.write(asked)), lines::add);
    assertThat(read.words()).isEqualTo(asked.words());
    assertThat(lines).anyMatch(line -> line.contains("has no records of that ring"));

    byte[] piece = KeyPieces.open(read.headers().get(0), cards.get(0)).orElseThrow();
    Path answer = Files.write(home.resolve("answer"), Json.write(read.answer(List.of(piece))));
    assertThatThrownBy(() -> restore(answer).parties(files, false))
        .hasMessageContainingAll("needs 2", "has 1");
    assertThat(RingFolder.of(home, ring.name()).nodeNames()).isEmpty();
  }

  @Test
  void refusesWhatCannotSucceedBeforeAsking() throws IOException {
    Path file = backup();

    assertThatThrownBy(() -> restore().parties(List.of(file, file), false))
        .hasMessageContaining("same member");
    assertThatThrownBy(() -> restore().store(List.of(file), home.resolve("store")))
        .hasMessageContaining("of a crypto service");
  }

  @Test
  void verifyingJudgesByTheBackupsOwnRecordsAndSaysSo() throws Exception {
    VerifiedBackup result =
        VerifiedBackup.of(home, ring.name(), trust, List.of(backup()), NO_CARDS, lines::add).get(0);

    assertThat(result.copy().current()).isTrue();
    assertThat(result.opened()).isFalse();
    assertThat(lines)
        .satisfiesExactly(
            line -> assertThat(line).contains("judged by record 1"),
            line -> assertThat(line).contains("can sign no receipt"));
  }

  @Test
  void aRestoreWaitsForTheOtherHoldersOfItsKeys() {
    List<String> all = ring.parties(Role.DEVICE).stream().map(Ring.Party::name).toList();

    assertThat(RestoreRecord.holdersBeside(ring, all.subList(0, 1))).hasSameElementsAs(all);
    assertThat(RestoreRecord.holdersBeside(ring, List.of())).isEmpty();
  }

  @Test
  void aKeyIsNotRefreshedIfAHolderCouldNotBackUpItsNewShare() {
    List<String> keys = List.of(TestRing.MAIN);

    assertThat(RestoreRecord.withBackups(ring, keys, Map.of("other", "it fails"), lines::add))
        .isEqualTo(keys);
    assertThat(RestoreRecord.withBackups(ring, keys, Map.of(DEVICE, "it fails"), lines::add))
        .isEmpty();
    assertThat(lines).singleElement().asString().contains("key refresh main");
  }

  @Test
  void aKeyIsRefreshedOnlyIfAllItsHoldersAreUp() throws IOException {
    List<Ticket> tickets = List.of(Ticket.fresh(BackupFile.read(backup()).header()));
    List<String> all = ring.parties(Role.DEVICE).stream().map(Ring.Party::name).toList();

    assertThat(RestoreRecord.refreshable(ring, tickets, all, lines::add)).contains(TestRing.MAIN);
    assertThat(RestoreRecord.refreshable(ring, tickets, all.subList(0, 2), lines::add)).isEmpty();
  }
}
