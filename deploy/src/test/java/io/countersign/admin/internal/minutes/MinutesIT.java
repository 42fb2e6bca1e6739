package io.countersign.admin.internal.minutes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.incidents.audit.ArchivedEvidence;
import io.countersign.admin.internal.incidents.devicelog.Scope;
import io.countersign.admin.internal.incidents.devicelog.StoredLog;
import io.countersign.admin.internal.minutes.Minutes.Entry;
import io.countersign.admin.internal.minutes.Minutes.Proof;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.compat.Samples;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.log.LogLimits;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.evidence.ReleaseEvidence;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests minutes on the 2-of-3 ring of laptops that release 0.8.0 stored. Ada, Bo and Cy made two
 * signatures on 6 January 2027. The next day Ada and Bo made three more, one of which is a
 * revocation certificate that the journals hold in clear.
 */
class MinutesIT {
  private static final String PRIMARY = "18B527A5BDA43F0A55E63B4A278DB951AC02A712";

  private static Path laptops;
  private static RingHistory rings;
  private static TrustAnchor anchor;

  @TempDir private Path work;

  @BeforeAll
  static void unpack(@TempDir Path folder) throws IOException {
    try (Samples samples = new Samples("0.8.0", "local", folder)) {
      laptops = samples.file("laptops");
    }
    List<String> records = RingHistory.stored(device("ada").resolve("ring.jws"));
    anchor = TrustAnchor.of(TrustAnchor.claimed(records));
    rings = RingHistory.of(records, anchor);
  }

  private static RingFolder ring(String holder) {
    return RingFolder.of(laptops.resolve(holder + "/.countersign"), "master");
  }

  private static Path device(String holder) {
    return ring(holder).node(holder + "-laptop").path();
  }

  private static Path journal(String holder) {
    return ring(holder).node(holder + "-laptop-coordinator").path().resolve("journal");
  }

  /** Runs the command on a machine that has no ring. */
  private int audit(Object... words) {
    String[] arguments =
        Stream.concat(
                Stream.of("audit", "minutes", "--home", work.resolve("no-home")), Stream.of(words))
            .map(Object::toString)
            .toArray(String[]::new);
    return CountersignCommand.commandLine(arguments).execute(arguments);
  }

  /**
   * Collects minutes, requires the same exit code of their verification, and returns its result.
   */
  private Minutes collect(int exit, Object... options) throws Exception {
    Path folder = work.resolve("audit");
    PrivateFiles.deleteTree(folder);
    assertThat(
            audit(
                Stream.concat(
                        Stream.of("--ring", anchor.genesis().hex(), "-o", folder),
                        Stream.of(options))
                    .toArray()))
        .isEqualTo(exit);
    assertThat(audit(folder, "--ring", anchor.genesis().hex())).isEqualTo(exit);
    return verify(new MinutesFolder(folder));
  }

  private static Minutes verify(MinutesFolder folder) throws Exception {
    return new MinutesVerifier(folder).verify(anchor);
  }

  /** Writes Ada's minutes of both days, with one file to publish. */
  private MinutesFolder ofMeeting(String name) throws Exception {
    return ofMeeting(name, List.of("ada", "bo"));
  }

  private MinutesFolder ofMeeting(String name, List<String> withLogs) throws Exception {
    MinutesFolder folder = new MinutesFolder(work.resolve(name));
    Files.copy(
        laptops.resolve("ada/extended.asc"),
        Files.createDirectories(folder.publish()).resolve("primary.asc"));
    var scope = new Scope(List.of("primary", "root"), "", List.of(), 0, SigningRequest.LAST_SECOND);
    MinutesWriter writer = new MinutesWriter(folder, scope, "0".repeat(32), Listener.SILENT);
    for (String holder : withLogs) {
      writer.addCopy(rings, StoredLog.of(rings.latest(), device(holder)));
    }
    writer.addEvidence(rings, MinutesWriter.journalsIn(journal("ada")));
    try (Session session = Session.uncached(ring("ada"), Listener.SILENT)) {
      var attendance =
          new MinutesIndex.Attendance(
              "ada-laptop", List.of("ada-laptop", "bo-laptop"), List.of("cy-laptop"));
      var _ =
          writer.finish(
              rings,
              Optional.of(new MinutesWriter.Witness(attendance, session.requester().identity())));
    }
    return folder;
  }

  /** Makes the index list the folder's files as they are now, as a forger would. */
  private static void relist(MinutesFolder folder) throws IOException {
    Path index = folder.path().resolve(MinutesFolder.INDEX);
    Files.write(
        index,
        Json.write(MinutesIndex.parse(Files.readAllBytes(index)).withFiles(folder.hashes())));
  }

  @Test
  void theTextSaysWhoseWordEachPartIs() throws Exception {
    MinutesFolder folder = ofMeeting("meeting");

    assertThat(audit(folder.path(), "--ring", anchor.genesis().hex(), "--format=json")).isZero();
    String text = String.join("\n", MinutesText.lines(verify(folder)));
    assertThat(Files.readString(folder.path().resolve(MinutesFolder.TEXT))).contains(text);
    assertThat(text)
        .containsSubsequence(
            "PROVEN: approved and signed",
            "key primary, asked by ada-laptop-requester, approved by ada, bo",
            "key " + PRIMARY + " has the user ID",
            "PROVEN: approved. The signature is left out",
            "revoke key " + PRIMARY,
            "ONLY THE WORD OF ada-laptop",
            "absent: cy-laptop",
            "publish/primary.asc",
            "trusts: ada-laptop, bo-laptop",
            "complete: the devices' logs show that nothing else was signed up to 2027-01-07T12:02:25Z");
  }

  @Test
  void aChangedAddedOrMissingFileIsNoticedEvenIfTheIndexIsEdited() throws Exception {
    record Change(String says, String file, Optional<String> appended) {}
    List<Change> changes =
        List.of(
            new Change("publish/primary.asc was changed", "publish/primary.asc", Optional.of("\n")),
            new Change("publish/.more.asc was added", "publish/.more.asc", Optional.of("")),
            new Change("publish/primary.asc is missing", "publish/primary.asc", Optional.empty()),
            new Change("primary.asc was added", "primary.asc", Optional.of("beside")),
            new Change(
                "minutes.txt was changed", "minutes.txt", Optional.of("present: cy-laptop")));
    for (Change change : changes) {
      MinutesFolder folder = ofMeeting("meeting" + changes.indexOf(change));
      Path file = folder.path().resolve(change.file());
      if (change.appended().isPresent()) {
        Files.writeString(
            file, change.appended().get(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      } else {
        Files.delete(file);
      }

      assertThatThrownBy(() -> verify(folder)).hasMessageContaining(change.says());
      relist(folder);
      assertThatThrownBy(() -> verify(folder))
          .hasMessageContaining("not the one that ada-laptop signed");
      Files.delete(folder.path().resolve(MinutesFolder.SIGNATURE));
      assertThat(audit(folder.path(), "--ring", anchor.genesis().hex())).isEqualTo(6);
    }
  }

  @Test
  void aLinkIsRefusedButAFileBrowsersLitterIsNot() throws Exception {
    MinutesFolder folder = ofMeeting("meeting");
    Files.writeString(folder.path().resolve(".DS_Store"), "");
    assertThat(verify(folder).complete()).isTrue();

    Files.delete(folder.publish().resolve("primary.asc"));
    Files.createSymbolicLink(
        folder.publish().resolve("primary.asc"), laptops.resolve("ada/extended.asc"));
    assertThatThrownBy(() -> verify(folder)).hasMessageContaining("is a link");
  }

  @Test
  void anAuditorsMinutesCannotGainAFileToPublish() throws Exception {
    var _ = collect(0, "--from", device("ada"), device("bo"), journal("ada"));
    MinutesFolder folder = new MinutesFolder(work.resolve("audit"));
    Files.writeString(Files.createDirectory(folder.publish()).resolve("primary.asc"), "");
    relist(folder);

    assertThatThrownBy(() -> verify(folder)).hasMessageContaining("publish/primary.asc was added");
  }

  @Test
  void onlyTheRingsFingerprintProvesThemComplete() throws Exception {
    Path folder = ofMeeting("meeting").path();

    assertThat(audit(folder, "--ring", laptops.resolve("ada/master.asc"))).isEqualTo(12);
    assertThat(audit(folder, "--ring", laptops.resolve("ada/root.pem"))).isEqualTo(12);
    assertThat(audit(folder, "--ring", "0".repeat(64))).isEqualTo(6);
    assertThat(audit(folder)).isEqualTo(1);
    Minutes byKey =
        new MinutesVerifier(new MinutesFolder(folder))
            .verify(rings.latest().key("primary").orElseThrow().verificationKey());
    assertThat(String.join("\n", MinutesText.lines(byKey)))
        .doesNotContain("PROVEN", "complete:", "trusts:")
        .contains("ON THE WORD OF THAT RING");
    assertThat(byKey.complete()).isFalse();
    assertThat(byKey.completeUntil()).isZero();
    assertThat(byKey.lacks()).singleElement().asString().contains("a public key cannot show");

    var _ = collect(0, "--key", "root", "--from", device("ada"), device("bo"), journal("ada"));
    assertThat(
            new MinutesVerifier(new MinutesFolder(work.resolve("audit")))
                .verify(rings.latest().key("primary").orElseThrow().verificationKey())
                .lacks())
        .anyMatch(why -> why.contains("so it proves nothing"));
  }

  @Test
  void aMeetingsLogsMustReachItsLastSignature() throws Exception {
    MinutesFolder folder = ofMeeting("meeting", List.of("ada", "cy"));

    assertThat(verify(folder).complete()).isFalse();
    assertThat(verify(folder).lacks()).singleElement().asString().contains("another laptop's");
    assertThat(audit(folder.path(), "--ring", anchor.genesis().hex())).isEqualTo(12);
  }

  @Test
  void aLogMayEndInATornWriteButNotInALongerLine() throws Exception {
    Path log = ofMeeting("meeting").logs().resolve("bo-laptop");
    Path file = log.resolve("log-000001.jsonl");
    Files.write(file, new byte[LogLimits.BATCH_OCTETS], StandardOpenOption.APPEND);
    assertThat(StoredLog.of(rings.latest(), log).device()).isEqualTo("bo-laptop");

    Files.write(file, new byte[1], StandardOpenOption.APPEND);
    assertThatThrownBy(() -> StoredLog.of(rings.latest(), log)).hasMessageContaining("longer line");
  }

  @Test
  void nothingInThemRebuildsAnOldRevocationCertificate() throws Exception {
    MinutesFolder folder = ofMeeting("meeting");
    Entry revocation =
        verify(folder).entries().stream()
            .filter(one -> one.proof() == Proof.APPROVED)
            .findFirst()
            .orElseThrow();
    assertThat(revocation.approvers()).containsExactly("ada", "bo");
    ArchivedEvidence stored =
        ArchivedEvidence.find(
            journal("ada").resolve("events.journal"),
            revocation.request().id(),
            rings.latest().snapshot(),
            device("ada").resolve("ring.jws"));
    List<Octets> secrets =
        new ArrayList<>(stored.evidence().signers().stream().map(EvidenceFile.Signer::y).toList());
    secrets.add(
        stored
            .check(anchor.genesis(), Listener.SILENT)
            .orElseThrow()
            .findings()
            .signature()
            .octets());

    StringBuilder all = new StringBuilder();
    for (String path : folder.hashes().keySet()) {
      all.append(Files.readString(folder.path().resolve(path), StandardCharsets.ISO_8859_1));
    }
    byte[] deflated = Base64.getDecoder().decode(Files.readAllLines(folder.evidence(1)).get(1));
    try (var in = new InflaterInputStream(new ByteArrayInputStream(deflated))) {
      all.append(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
    }
    assertThat(all.indexOf(stored.evidence().signedRequest())).isPositive();
    for (Octets secret : secrets) {
      assertThat(all.indexOf(secret.hex())).isNegative();
      assertThat(all.indexOf(new String(Json.write(secret), StandardCharsets.US_ASCII)))
          .isNegative();
    }
  }

  @Test
  void twoOfThreeLogsProveAPeriodUpToTheEarlierOnesEnd() throws Exception {
    Minutes stale = collect(12, "--from", device("ada"), device("cy"), journal("ada"));
    assertThat(stale.entries()).hasSize(5);
    assertThat(stale.complete()).isFalse();
    assertThat(MinutesText.verdict(stale).getLast()).contains("beyond 2027-01-06T12:01:38Z");

    assertThat(
            collect(
                    12,
                    "--until",
                    "2027-01-07T12:02:00Z",
                    "--from",
                    device("ada"),
                    device("cy"),
                    journal("ada"))
                .lacks())
        .singleElement()
        .asString()
        .contains("too few logs reach beyond 2027-01-06T12:01:38Z");
    assertThat(
            collect(
                    12,
                    "--since",
                    "2027-01-07",
                    "--from",
                    device("ada"),
                    device("cy"),
                    journal("ada"))
                .complete())
        .isFalse();
    assertThat(collect(12, "--from", device("ada"), journal("ada")).lacks().getFirst())
        .contains("needs 2 whole logs of 3");

    Minutes firstDay =
        collect(
            0,
            "--key",
            PRIMARY,
            "--until",
            "2027-01-06",
            "--from",
            device("ada"),
            device("bo"),
            journal("cy"));
    assertThat(firstDay.keys()).containsExactly("primary");
    assertThat(firstDay.entries()).extracting(Entry::proof).containsExactly(Proof.SIGNED);
  }

  @Test
  void theLogsShowWhatAnOlderJournalLacks() throws Exception {
    Minutes restored = collect(12, "--from", device("ada"), device("bo"), journal("cy"));

    assertThat(restored.complete()).isTrue();
    assertThat(restored.entries())
        .extracting(Entry::proof)
        .containsExactly(Proof.SIGNED, Proof.SIGNED, Proof.LOGGED, Proof.LOGGED, Proof.LOGGED);
    assertThat(restored.lacks())
        .singleElement()
        .asString()
        .contains("the evidence of 3 possible signatures is missing");
    assertThat(
            collect(0, "--from", device("ada"), device("bo"), journal("cy"), journal("bo"))
                .entries())
        .hasSize(5);
  }

  /** Returns what an auditor's minutes prove after each piece of their evidence was replaced. */
  private Minutes withEvidence(UnaryOperator<EvidenceFile> change) throws Exception {
    var _ = collect(0, "--key", "root", "--from", device("ada"), device("bo"), journal("ada"));
    MinutesFolder folder = new MinutesFolder(work.resolve("audit"));
    ReleaseEvidence genuine = EvidenceFiles.readRelease(folder.evidence(1));
    ReleaseEvidence forged = new ReleaseEvidence();
    genuine
        .paths()
        .forEach(id -> forged.put(id, SplitEvidence.of(change.apply(genuine.get(id).whole()))));
    Files.write(folder.evidence(1), forged.octets());
    relist(folder);
    return verify(folder);
  }

  @Test
  void forgedEvidenceAndLogsProveNothing() throws Exception {
    assertThat(withEvidence(EvidenceFile::withoutValues).lacks().toString())
        .contains("2 possible signatures");
    Minutes unapproved =
        withEvidence(file ->
            new EvidenceFile(
                    file.type(),
                    file.v(),
                    file.records(),
                    file.request(),
                    file.attempt(),
                    file.mode(),
                    file.row(),
                    file.signers().stream()
                        .map(one ->
                            new EvidenceFile.Signer(
                                one.device(),
                                one.approvals().subList(0, 1),
                                one.vote(),
                                one.y(),
                                one.proof(),
                                one.signature()))
                        .toList(),
                    file.log())
                .withoutValues());
    assertThat(unapproved.faults()).hasSize(2).allMatch(fault -> fault.contains("quorum"));
    assertThat(audit(work.resolve("audit"), "--ring", anchor.genesis().hex())).isEqualTo(6);

    assertThat(withEvidence(file -> file).complete()).isTrue();
    MinutesFolder folder = new MinutesFolder(work.resolve("audit"));
    Path log = folder.logs().resolve("bo-laptop/log-000001.jsonl");
    Files.write(
        log,
        Files.readAllLines(log).stream()
            .filter(line -> !line.contains("\"kind\":\"release\""))
            .toList());
    relist(folder);
    assertThat(verify(folder).complete()).isFalse();
  }

  @Test
  void mistakesLeaveNoFolder() throws Exception {
    Path folder = work.resolve("audit");
    List<Object> usual = List.of("--ring", anchor.genesis().hex(), "--from", device("ada"));
    for (List<Object> mistake :
        List.<List<Object>>of(
            List.of("-o", folder, "--key", "primay"),
            List.of("-o", folder, "--from", work.resolve("nowhere")),
            List.of("-o", folder, "--from", laptops.resolve("ada/master.asc")),
            List.of("-o", folder, "--since", "2027-01-07", "--until", "2027-01-06"),
            List.of("-o", work))) {
      assertThat(audit(Stream.concat(usual.stream(), mistake.stream()).toArray()))
          .as("%s", mistake)
          .isEqualTo(1);
      assertThat(folder).doesNotExist();
    }
    assertThat(audit(work, "--ring", anchor.genesis().hex())).isEqualTo(1);
  }

  @Test
  void eachMeetingHasItsOwnFolderAndEarlierOnesStay() throws Exception {
    Laptop own = Laptop.of("bo");
    try (Session session = Session.uncached(ring("bo"), Listener.SILENT)) {
      MeetingMinutes minutes = MeetingMinutes.begin(ring("bo"), session);
      MinutesFolder first = MinutesFolder.ofMeeting(ring("bo"));
      LocalDate day = LocalDate.parse(first.path().getFileName().toString());
      assertThat(MinutesFolder.ofMeeting(ring("bo"), day.plusDays(1))).isEqualTo(first);
      Files.writeString(first.publish().resolve("root.crl"), "result");

      assertThat(String.join("\n", minutes.complete(own, List.of(own, Laptop.of("cy")))))
          .contains("The minutes are in " + first.path(), "1 file to publish", "INCOMPLETE");

      MinutesFolder second = MinutesFolder.ofMeeting(ring("bo"), day);
      assertThat(second.path().getFileName()).hasToString(day + ".2");
      assertThat(second.startOfMeeting(ring("bo")))
          .isGreaterThanOrEqualTo(
              MinutesIndex.parse(Files.readAllBytes(first.path().resolve(MinutesFolder.INDEX)))
                  .written());
      assertThat(verify(first).meeting().absent()).containsExactly("ada-laptop");
      assertThat(MinutesFolder.ofMeeting(ring("bo"), day.plusDays(2)).path().getFileName())
          .hasToString(day.plusDays(2).toString());
    }
  }

  @Test
  void aLaptopThatLeftEarlyCompletesItsMinutesLater() throws Exception {
    Laptop own = Laptop.of("cy");
    try (Session session = Session.uncached(ring("cy"), Listener.SILENT)) {
      MeetingMinutes.begin(ring("cy"), session).follow(own, List.of(own, Laptop.of("ada")));
      MinutesFolder folder = MinutesFolder.ofMeeting(ring("cy"));
      assertThatThrownBy(() -> verify(folder)).hasMessageContaining("key meeting end");

      assertThat(MeetingMinutes.completeInterrupted(ring("cy"), session, own)).isNotEmpty();

      assertThat(verify(folder).meeting().present()).containsExactly("ada-laptop", "cy-laptop");
      assertThat(MeetingMinutes.completeInterrupted(ring("cy"), session, own)).isEmpty();
    }
  }

  @Test
  void aLogIsLeftOutIfADamagedLineMayHoldASecretSignature() throws Exception {
    StoredLog whole = StoredLog.of(rings.latest(), device("ada"));
    Path damaged = PrivateFiles.folder(work.resolve("damaged"));
    PrivateFiles.create(
        damaged.resolve("log-000001.jsonl"),
        "{\"kind\":\"hop-answer\",\"body\":{\"y\":\"0123\",\"pro");
    Path kept = work.resolve("logs");
    KeptLogs logs = new KeptLogs(kept, rings.latest(), rings.records(), "0".repeat(32));

    assertThat(logs.copy(new StoredLog(whole.device(), damaged, whole.head(), whole.record())))
        .isFalse();
    assertThat(kept).isEmptyDirectory();
  }
}
