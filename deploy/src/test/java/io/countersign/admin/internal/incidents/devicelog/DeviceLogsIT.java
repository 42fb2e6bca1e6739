package io.countersign.admin.internal.incidents.devicelog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.incidents.lookup.DeviceAccount;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.coordinator.internal.history.HistoryPage;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads real log files, in which each batch has its own segment, through a lying coordinator. */
class DeviceLogsIT {
  private final WrittenLogs logs;
  private final List<HistoryEntry> history = new ArrayList<>();
  private final List<LoggedRequest> rows = new ArrayList<>();
  private long since;
  private long until = SigningRequest.LAST_SECOND;

  DeviceLogsIT(@TempDir Path folder) throws IOException {
    logs = new WrittenLogs(folder, 1);
  }

  @AfterEach
  void close() throws IOException {
    logs.close();
  }

  private long nextDay() {
    logs.now = logs.now.plus(Duration.ofDays(1));
    return logs.now.getEpochSecond();
  }

  private SignedRequest sign(String name, String state, int... devices) throws IOException {
    nextDay();
    SignedRequest request = logs.request(TestRing.MAIN, name);
    for (int device : devices) {
      logs.log(device)
          .commit(List.of(WrittenLogs.vote(request, List.of()), WrittenLogs.release(request)));
    }
    if (!state.isEmpty()) {
      history.add(logs.listed(request, name, state));
    }
    return request;
  }

  private DeviceLogs reader(DeviceLogs.Source source) {
    return logs.reader(source, (query, limit, after) -> new HistoryPage(history, ""));
  }

  private Summary read(DeviceLogs.Source source) throws Exception {
    return compare(reader(source));
  }

  private Summary compare(DeviceLogs reader) throws Exception {
    rows.clear();
    return reader.compare(reader.scope("", "", since, until), Listener.SILENT, rows::add);
  }

  private LogExcerpt.Signed withoutThird(LogQuestion question) {
    return question.device().equals("device-3")
        ? LogExcerpt.Signed.none("down")
        : logs.answer(question);
  }

  private List<String> results() {
    return rows.stream().map(one -> one.request().name() + " " + one.result().label()).toList();
  }

  private void requireIncomplete(DeviceLogs.Source source, String reason) throws Exception {
    Summary summary = read(source);
    assertThat(summary.complete()).isFalse();
    assertThat(summary.reasons().toString()).contains(reason);
  }

  @Test
  void namesEachWayInWhichTheHistoryDisagrees() throws Exception {
    sign("größe…", "signed", 1, 2);
    sign("=hidden", "", 2, 3);
    history.add(logs.listed(sign("renamed", "", 1, 3), "harmless", "signed"));
    sign("denied", "expired", 1, 3);
    sign("invented", "signed");
    sign("failed", "expired", 1);
    logs.log(1).commit(List.of(WrittenLogs.vote(sign("only voted", "refused"), List.of())));

    Summary summary = read(logs::answer);

    assertThat(results())
        .containsExactly(
            "größe… signed",
            "=hidden missing",
            "renamed differs",
            "denied unreported",
            "invented unlogged",
            "failed unfinished");
    assertThat(rows.get(1).csv()).contains(",\"'=hidden\",").endsWith("\"device-2, device-3\"\r\n");
    assertThat(summary.lines())
        .endsWith(
            "6 requests; 1 missing from the coordinator's history, 3 other discrepancies",
            "complete: enough logs were read to show every signature");
  }

  @Test
  void onlyAnUnwrappingEndsAsCompleted() throws Exception {
    sign("capsule", "completed", 1, 2);
    sign("file", "completed", 1, 2);

    assertThat(read(logs::answer).discrepancies()).isEqualTo(1);
    assertThat(results()).containsExactly("capsule unwrapped", "file unreported");
  }

  @Test
  void withholdingOneLogHidesNothing() throws Exception {
    sign("hidden", "", 2, 3);
    sign("denied", "expired", 1, 3);

    assertThat(read(this::withoutThird).complete()).isTrue();
    assertThat(results()).containsExactly("hidden missing", "denied unreported");
  }

  @Test
  void aCoordinatorCannotReplaySkipTruncateNarrowOrForge() throws Exception {
    Map<String, LogExcerpt.Signed> earlier = new HashMap<>();
    DeviceLogs.Source replaying =
        q -> earlier.computeIfAbsent(q.device() + q.after(), _ -> logs.answer(q));
    assertThat(read(replaying).complete()).isTrue();
    sign("hidden", "", 1, 2);

    requireIncomplete(replaying, "altered or replayed");
    requireIncomplete(
        q ->
            logs.answer(
                new LogQuestion(
                    q.device(),
                    q.nonce(),
                    q.keys(),
                    "",
                    List.of(),
                    q.since(),
                    q.until(),
                    q.after().startOf(4))),
        "altered or replayed");
    requireIncomplete(
        q -> q.after().segment() > 3 ? LogExcerpt.Signed.none("that is all") : logs.answer(q),
        "not read in full");
    requireIncomplete(q -> logs.answer(q.withKeys(List.of())), "withheld a key");
    requireIncomplete(
        q ->
            logs.answer(q)
                .verified(logs.ring.party(q.device()).orElseThrow())
                .orElseThrow()
                .sign(WrittenLogs.MADE.identity(TestRing.COORDINATOR)::sign),
        "altered or replayed");
  }

  @Test
  void aMovedArchiveCountsOnlyAgainstItsOwnPeriod() throws Exception {
    sign("old", "signed", 1, 3);
    Path file = logs.tail(1);
    logs.witness();
    logs.witness();
    Path archived =
        Files.move(
            file,
            Files.createDirectory(file.resolveSibling("archive")).resolve(file.getFileName()));
    assertThat(read(this::withoutThird).complete()).isTrue();
    assertThat(results()).containsExactly("old signed");

    Files.delete(archived);
    requireIncomplete(this::withoutThird, "moved away");
    since = nextDay();
    sign("new", "signed", 1, 3);
    assertThat(read(this::withoutThird).complete()).isTrue();
    assertThat(results()).containsExactly("new signed");
  }

  @Test
  void aUseWhoseVoteIsInAnEarlierGapLeavesItsPeriodIncomplete() throws Exception {
    SignedRequest slow = sign("slow", "");
    logs.log(1).commit(List.of(WrittenLogs.vote(slow, List.of())));
    Path lost = logs.tail(1);
    logs.witness();
    logs.witness();
    Files.delete(lost);
    since = nextDay();
    SignedRequest other = logs.request("swa", "of another key");
    logs.log(1).commit(List.of(WrittenLogs.vote(other, List.of())));
    logs.log(1).commit(List.of(WrittenLogs.release(other)));
    assertThat(read(this::withoutThird).complete()).isTrue();

    logs.log(1).commit(List.of(WrittenLogs.release(slow)));
    requireIncomplete(this::withoutThird, "the vote for a use of its share is missing");
    since = nextDay();
    assertThat(read(this::withoutThird).complete()).isTrue();
  }

  @Test
  void anEditedFileIsAGapEvenIfItsLinksAreRepaired() throws Exception {
    sign("hidden", "", 1, 3);
    List<String> lines = Files.readAllLines(logs.tail(1));
    String edited = lines.get(1).replace("release", "refused");
    for (String seal :
        List.of(
            lines.get(2),
            lines.get(2).replace(LogExcerpt.tag(lines.get(1)), LogExcerpt.tag(edited)))) {
      Files.writeString(logs.tail(1), String.join("\n", lines.get(0), edited, seal, ""));
      requireIncomplete(
          this::withoutThird,
          "from "
              + logs.now.minus(Duration.ofDays(1))
              + " to now: files were moved away or damaged");
    }
  }

  @Test
  void witnessesExposeARollbackOfWhichTheDeviceWasNotTold() throws Exception {
    Path kept = logs.tail(1);
    sign("hidden", "", 1, 3);
    logs.witness();
    logs.log(1).close();
    while (!logs.tail(1).equals(kept)) {
      Files.delete(logs.tail(1));
    }
    logs.open(1);
    sign("later", "signed", 1, 2);
    logs.witness();
    logs.witness();

    requireIncomplete(this::withoutThird, "entries that device-2 witnessed are gone");
  }

  @Test
  void aRestoreIsAGap() throws Exception {
    nextDay();
    logs.log(1).commit(List.of(new Restoration("r1", "b1", "ada").entry()));

    requireIncomplete(this::withoutThird, "restored from a backup");
    assertThat(read(logs::answer).complete()).isTrue();
    since = nextDay();
    assertThat(read(this::withoutThird).complete()).isTrue();
  }

  @Test
  void logsMayGrowWhileTheyAreRead() throws Exception {
    Summary summary =
        read(q -> {
          try {
            if (q.after().n() == 0) {
              logs.witness();
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return logs.answer(q);
        });

    assertThat(summary.logs()).hasSize(3).allMatch(line -> line.contains("witnessed by"));
  }

  @Test
  void aPeriodGoesByTheUseOfTheShare() throws Exception {
    sign("before", "signed", 1, 2);
    SignedRequest slow = sign("slow", "");
    logs.log(1).commit(List.of(WrittenLogs.vote(slow, List.of())));
    since = nextDay();
    until = since;
    logs.log(1).commit(List.of(LogEntry.of("hop-start", slow.id().hex(), Map.of())));
    sign("after", "signed", 1, 2);

    read(logs::answer);

    assertThat(results()).containsExactly("slow missing");
  }

  @Test
  void findsADigestAndLearnsNothingOfOtherKeys() throws Exception {
    SignedRequest other = logs.request("swa", "secret");
    logs.log(1).commit(List.of(WrittenLogs.vote(other, List.of())));
    logs.log(1).commit(List.of(WrittenLogs.release(other)));
    SignedRequest wanted = sign("wanted", "", 1, 2);
    sign("another", "", 1, 2);
    List<String> digests = List.of(wanted.request().digest(), other.request().digest());
    DeviceLogs reader =
        reader(q -> {
          LogExcerpt.Signed answer = logs.answer(q);
          assertThat(new String(answer.excerpt().toByteArray(), StandardCharsets.UTF_8))
              .doesNotContain("secret", other.id().hex());
          return answer;
        });

    DeviceLogs.Found found = reader.find("", digests);

    assertThat(found.complete()).isTrue();
    assertThat(found.requests())
        .extracting(one -> one.request().id())
        .containsExactly(wanted.id().hex());
    assertThat(reader.find("swa", digests).complete()).isFalse();
  }

  @Test
  void eachEpochOfThePeriodCountsAndNoRecordCanBeWithheld() throws Exception {
    DeviceLogs behind = reader(logs::answer);
    TestPeople people = new TestPeople(WrittenLogs.MADE);
    logs.records.add(people.take(logs.ring, RingChange.of(logs.ring).refresh(TestRing.MAIN)));
    logs.records.add(new TestResharing(WrittenLogs.MADE).commit(logs.ring, TestRing.MAIN));
    logs.records.add(people.take(logs.ring, RingChange.of(logs.ring).revoke("device-1")));

    assertThat(behind.find("", List.of("0".repeat(64))).reasons().toString())
        .contains("has a later record");
    assertThat(Epoch.of(logs.ring, () -> logs.records, behind.scope("", "", 0, until)))
        .extracting(one -> KeyEpochs.epoch(one.key()))
        .containsExactly(0, 1);
    assertThat(Epoch.of(logs.ring, () -> logs.records, behind.scope("", "", nextDay(), until)))
        .extracting(one -> KeyEpochs.epoch(one.key()))
        .containsExactly(1);
    assertThat(read(logs::answer).complete()).isTrue();
    requireIncomplete(this::withoutThird, "has left the ring");
  }

  @Test
  void aLongSegmentTakesSeveralExcerpts(@TempDir Path folder) throws Exception {
    try (WrittenLogs many = DeviceLogsBenchmark.write(folder, 1500)) {
      assertThat(DeviceLogsBenchmark.read(many, 1500).lines())
          .contains(
              "1500 requests; 1 missing from the coordinator's history, 0 other discrepancies");
    }
  }

  @Test
  void linesAreSortedAcrossTemporaryFiles() throws IOException {
    try (SortedLines lines = new SortedLines()) {
      for (int i = 0; i < 100; i++) {
        lines.add(SortedLines.sortable(i * 37L % 100), "é\n".repeat(50_000));
      }
      for (int i = 0; i < 100; i++) {
        assertThat(lines.key()).isEqualTo(SortedLines.sortable(i));
        assertThat(lines.take(String.class)).isEqualTo("é\n".repeat(50_000));
      }
      assertThat(lines.key()).isEmpty();
    }
  }

  @Test
  void onlyAnApproverOfTheKeyGetsACompleteAccountOfADigest() throws Exception {
    SignedRequest hidden = sign("hidden", "", 1, 2);
    DeviceLogs card = reader(logs::answer);
    DeviceLogs requester =
        new DeviceLogs(
            card.ring(),
            card.records(),
            card.source(),
            card.history(),
            card.keys(),
            TestRing.REQUESTER,
            card.clock());
    String other = "ab".repeat(32);
    assertThat(DeviceAccount.from(card).of(TestRing.MAIN, hidden.request().digest()).requests())
        .containsOnlyKeys(hidden.id().hex());
    assertThat(DeviceAccount.from(card).of(TestRing.MAIN, other))
        .isEqualTo(
            new DeviceAccount(
                Map.of(),
                List.of(),
                List.of(new Trust(List.of("device-1", "device-2", "device-3"), 2))));
    assertThat(DeviceAccount.from(card).of("another", other).gaps()).isNotEmpty();
    assertThat(DeviceAccount.from(requester).of(TestRing.MAIN, other).gaps()).isNotEmpty();
  }

  @Test
  void anAnswerNamesTheDevicesThatItTrusts() throws Exception {
    sign("denied by device-1", "expired", 3);

    assertThat(read(this::withoutThird).lines()).contains("trusts: device-1, device-2");
    assertThat(read(logs::answer).lines())
        .contains("trusts: any 2 of device-1, device-2, device-3")
        .anyMatch(line -> line.startsWith("possibly signed: 1 "));
  }

  @Test
  void aDistrustedDeviceProvesNothing() throws Exception {
    sign("denied", "expired", 3);
    Set<String> stolen = Set.of("device-1");

    assertThat(compare(reader(this::withoutThird).distrusting(stolen)).complete()).isFalse();
    assertThat(compare(reader(logs::answer).distrusting(stolen)).trusts())
        .containsExactly(new Trust(List.of("device-2", "device-3"), 2));
    assertThat(results()).containsExactly("denied unreported");
    assertThatThrownBy(() -> reader(logs::answer).distrusting(Set.of("device1")))
        .hasMessageContaining("not a device");
  }

  private Summary readFiles(int... devices) throws Exception {
    List<Path> folders = new ArrayList<>();
    for (int device : devices) {
      folders.add(logs.tail(device).resolveSibling(""));
    }
    return compare(DeviceLogs.inFolders(logs.ring, Path.of("unread"), folders));
  }

  @Test
  void theSitesOwnFilesNeedNoCoordinator() throws Exception {
    sign("hidden", "", 3);
    Path file = logs.tail(3);

    assertThat(readFiles(2).complete()).isFalse();
    assertThat(readFiles(2, 3).complete()).isTrue();
    assertThat(results()).containsExactly("hidden logged");
    Files.writeString(file, Files.readString(file).replace("release", "refused"));
    assertThat(readFiles(2, 3).complete()).isFalse();
  }

  @Test
  void filesAreIncompleteWithoutTheRecordsThatTheyName() throws Exception {
    logs.log(2).commit(List.of(LogEntry.of("node-record-taken", Map.of("sequence", 1L))));

    assertThat(readFiles(2, 3).reasons().toString()).contains("has a later record");
  }
}
