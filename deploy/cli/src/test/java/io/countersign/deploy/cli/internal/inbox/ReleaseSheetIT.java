package io.countersign.deploy.cli.internal.inbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.approving.DocumentCheck;
import io.countersign.admin.internal.approving.InboxListing;
import io.countersign.admin.internal.approving.PreparedApproval;
import io.countersign.admin.internal.approving.ReleaseApproval;
import io.countersign.admin.internal.approving.ReleaseBatches;
import io.countersign.admin.internal.approving.ReleaseDecision;
import io.countersign.admin.internal.approving.Selection;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.CardLocation;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.coordinator.internal.request.ReleaseView;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.internal.CardConnection;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Version;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestKeySignatures;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.documents.ReleaseGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ada decides on releases of a requester who may lie. She approves for main, and not for code. */
class ReleaseSheetIT {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final TestPeople PEOPLE = new TestPeople(MADE);
  private static final Ring RING = MADE.freshRing();
  private static final List<String> RECORDS = new ArrayList<>(List.of(MADE.text()));

  @TempDir private static Path cards;
  private static ApproverCard card;

  @TempDir private Path home;
  @TempDir private Path dist;
  private FakeCoordinator server;
  private Approver ada;
  private final TestMandates mandates = new TestMandates(MADE, Instant.now());
  private final Map<String, Octets> lists = new HashMap<>();

  @BeforeAll
  static void enrol() throws IOException {
    DurableFiles.create(cards.resolve("pin"), "correct horse".getBytes(StandardCharsets.UTF_8));
    card = CardLocation.of(cards.resolve("ada.card")).create("ada", "correct horse".toCharArray());
    EnrolmentFile enrolment = EnrolmentFile.signedBy(card, List.of(), Instant.now());
    RingChange change = PEOPLE.handOver(RING, "bob", "cy");
    long end = Instant.now().plus(Duration.ofDays(100)).getEpochSecond();
    for (String device : List.of("device-1", "device-2", "device-3")) {
      change.put(
          new RingRecord.AgentEntry(
              "ada",
              device,
              "",
              enrolment.enrolment().userKey(),
              end,
              false,
              List.of(RingRecord.SWA, "main")));
    }
    change.policy(policy -> policy.with(new AccessPolicy.Person("ada", "", "", enrolment.jws())));
    RECORDS.add(PEOPLE.take(RING, change));
    RECORDS.add(
        PEOPLE.take(
            RING,
            FurtherKey.of(RING, "code", "document")
                .addedTo(MADE, RING, List.of("bob", "cy"), MADE.identity(TestRing.REQUESTER))));
    RECORDS.add(
        PEOPLE.take(
            RING,
            FurtherKey.of(RING, "terms", "licence", InsecureTestPrimes.fourth())
                .addedTo(
                    MADE, RING, List.of("ada", "bob", "cy"), MADE.identity(TestRing.REQUESTER))));
  }

  @AfterAll
  static void closeCard() {
    card.close();
  }

  @BeforeEach
  void serve() throws Exception {
    server = new FakeCoordinator(MADE.tls(TestRing.COORDINATOR), RECORDS);
    server.put("/v1/inbox/delegations", new DelegationView.Listing(List.of()));
    ConnectionFile file =
        ConnectionFile.of(
            RING, List.of(new ClientConfig.Coordinator(TestRing.COORDINATOR, server.api())));
    Files.writeString(home.resolve("ring.connection"), file.text());
    ada = Approver.over(new CardConnection(file, home.resolve("records"), card, text -> {}), card);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void isOneEntryOneSheetAndOneCommand() throws Exception {
    List<SignedRequest> parts =
        offer(release("", batch("main", "a", "Notes"), batch("main", "b", "two")));

    assertThat(inbox())
        .singleElement()
        .asString()
        .startsWith(id(parts.get(0)))
        .contains("Release: files from operator, 2 batches");
    assertThat(sheet(parts.get(1)))
        .startsWith("Release: files from operator")
        .containsSubsequence("1. a", "| Notes", "1. b")
        .containsOnlyOnce("awaited ");
    assertThat(
            run(
                "approve",
                "--yes",
                id(parts.get(1)),
                "--document",
                dist.toString(),
                "--format",
                "json"))
        .isZero();
    assertThat(approved()).containsExactly(id(parts.get(0)), id(parts.get(1)));
  }

  @Test
  void theShortFormLeadsWithTheVerdictAndCountsWhatMatches() throws Exception {
    var release = (ReleaseBatches) select(offer(twoBatches()).get(0));

    assertThat(
            release
                .read(new DocumentCheck(dist.toString(), false, true))
                .shortForm()
                .orElseThrow()
                .lines())
        .hasSizeLessThan(10)
        .allMatch(line -> line.length() <= 80)
        .element(1)
        .asString()
        .startsWith("All 2 files match your copies, by name");
    assertThat(
            release
                .read(new DocumentCheck("", false, true))
                .shortForm()
                .orElseThrow()
                .lines()
                .get(1))
        .startsWith("NOT COMPARED: 2 of 2 files");
    assertThat(release.read(new DocumentCheck("", false)).shortForm()).isEmpty();
  }

  @Test
  void aThousandFilesFitOneScreenAndThoseThatDifferAreNamed() throws Exception {
    List<Batch.Entry> entries = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      String text = "build " + i;
      Files.writeString(Files.createDirectory(dist.resolve("d" + i)).resolve("tool"), text);
      var subject =
          new FileSubject("tool", text.length(), hash(text), "raw", Map.of("directory", "d" + i));
      entries.add(
          new Batch.Entry(
              "tool",
              "document",
              TestMandates.entry("a").alg(),
              text.length(),
              hash(text),
              Octets.EMPTY,
              subject));
    }
    TestMandates.Draft draft = batch("main", "a", "one");
    draft.content = Batch.of(entries).encode();
    lists.put(draft.request().digest(), draft.content);
    var release = (ReleaseBatches) select(offer(release("", draft)).get(0));
    var copies = new DocumentCheck(dist.toString(), false, true);

    for (DocumentCheck check : List.of(copies, new DocumentCheck("", false, true))) {
      var sheet =
          new ReleaseApproval(release, check, Optional.empty()).sheet().shortForm().orElseThrow();
      assertThat(sheet.lines().size() + sheet.confirmation().size()).isLessThan(15);
    }
    for (int i : List.of(7, 500, 999)) {
      Files.writeString(dist.resolve("d" + i + "/tool"), "build 0");
    }
    assertThatThrownBy(() -> release.read(copies))
        .hasMessageStartingWith("key main: 3 of 1000 files do not match")
        .hasMessageContainingAll("d7/tool", "d500/tool", "d999/tool");
  }

  @Test
  void aLongTextCannotScrollABatchsHeadlineAwayFromTheQuestion() throws Exception {
    String text = "line\n".repeat(50);
    TestMandates.Draft draft = batch("main", "a", "one");
    var entry =
        new Batch.Entry(
            "notes",
            "document",
            draft.request().alg(),
            text.length(),
            hash(text),
            TestMandates.content(text),
            null);
    draft.content = Batch.of(List.of(entry)).encode();
    lists.put(draft.request().digest(), draft.content);
    var release = (ReleaseBatches) select(offer(release("", draft)).get(0));

    var sheet = release.read(new DocumentCheck(dist.toString(), false, true));

    assertThat(sheet.shortForm().orElseThrow().confirmation())
        .anyMatch(line -> line.startsWith("Key main: sign") && line.contains("notes"));
  }

  @Test
  void aSignatureOverAKeyOrACsrStopsTheWholeReleaseWithOrWithoutCopies() throws Exception {
    for (Batch.Entry rider :
        List.of(
            TestMandates.enclosing(TestKeySignatures.NAME, TestKeySignatures.ofType(0x18)),
            TestMandates.enclosing("notes", TestKeySignatures.inOtherVersions(0x20).get(0)),
            TestMandates.entry(OwnRequests.CSR_NAME + "CN=a"))) {
      String id = id(offer(release("", batch("main", "a", "one"), listing(rider))).get(0));

      assertThat(run("approve", id, "--document", dist.toString(), "--yes")).isIn(3, 6);
      assertThat(run("approve", id, "--yes")).isEqualTo(3);
      assertThat(server.posted).isEmpty();
      assertThat(run("refuse", id, "--reason", "not a file")).isZero();
      server.posted.clear();
    }
  }

  @Test
  void anEmptyNameOfACopyIsRefused() throws Exception {
    String id = id(offer(release("", batch("main", "a", "one"))).get(0));

    assertThat(run("approve", id, "--document", "", "--yes")).isEqualTo(1);
    assertThat(server.posted).isEmpty();
  }

  @Test
  void aDirectoryOfCopiesDoesNotGoWithADigest() throws Exception {
    SignedRequest batch = batch("main", "a", "one").sign();
    offer(List.of(batch));
    var copies = new DocumentCheck(dist.toString(), false);

    assertThatThrownBy(
            () -> PreparedApproval.of(ada, ada.asked(id(batch)), copies, Optional.of("00")))
        .hasMessage("give either --document or --digest");
  }

  @Test
  void aLicenceForTheCopyDoesNotPassAmongSeveralRequests() throws Exception {
    Octets app = TestMandates.content("app");
    String copy = Files.write(dist.resolve("app.zip"), app.toByteArray()).toString();
    long now = Instant.now().getEpochSecond();
    Latest latest =
        new Latest(1, RING.name(), "app", new Version("2"), app.sha256().hex(), now, now + 600);
    Octets terms =
        Octets.of(
            latest
                .unsigned((RSAPublicKey) RING.key("terms").orElseThrow().verificationKey())
                .octets());
    SignedRequest file = mandates.parent("main", "document", app);
    TestMandates.Draft draft = batch("terms", "a", "one");
    draft.purpose = "licence";
    draft.name = latest.title();
    draft.content = terms;
    SignedRequest licence = draft.sign();
    lists.put(file.request().digest(), app);
    lists.put(licence.request().digest(), terms);
    offer(List.of(file, licence));

    assertThat(run("approve", id(licence), id(file), "--document", copy, "--yes")).isEqualTo(1);
    assertThat(server.posted).isEmpty();
    assertThat(run("approve", id(file), id(file), "--document", copy, "--yes")).isZero();
    assertThat(run("approve", id(licence), "--document", copy, "--yes")).isZero();
  }

  @Test
  void copiesApproveNoEntryThatIsOnlyShown() throws Exception {
    Batch.Entry text = TestMandates.enclosing("install.sh", TestMandates.content("rm -r ~\n"));
    List<SignedRequest> parts = offer(release("", batch("main", "a", "one"), listing(text)));

    assertThat(run("approve", "--yes", id(parts.get(0)), "--document", dist.toString()))
        .isEqualTo(6);
    assertThat(server.posted).isEmpty();
    assertThatThrownBy(() -> prepare(parts.get(0))).hasMessageContaining("entry 1, install.sh");

    Files.writeString(dist.resolve("install.sh"), "rm -r ~\n");
    assertThat(run("approve", "--yes", id(parts.get(0)), "--document", dist.toString())).isZero();
  }

  @Test
  void aBatchOfKeySignaturesIsApprovedOnlyWithoutCopies() throws Exception {
    SignedRequest batch =
        listing(TestMandates.enclosing(TestKeySignatures.NAME, TestKeySignatures.ofType(0x18)))
            .sign();
    offer(List.of(batch));

    assertThat(run("approve", "--yes", id(batch), "--document", dist.toString())).isEqualTo(6);
    assertThat(server.posted).isEmpty();
    assertThat(run("approve", "--yes", id(batch))).isZero();
  }

  @Test
  void aCopyOfABatchsListOrOfAGrantsTermsApprovesNeither() throws Exception {
    for (Mandate mandate : List.of(mandates.batch("a"), mandates.grant(3))) {
      lists.put(mandate.parent().request().digest(), mandate.content());
      String id = id(offer(List.of(mandate.parent())).get(0));
      Path planted = Files.write(dist.resolve("app"), mandate.content().toByteArray());

      assertThat(run("approve", "--yes", id, "--document", planted.toString())).isEqualTo(1);
      assertThat(server.posted).isEmpty();
    }
  }

  @Test
  void offersAReleaseOnceAndNeverChoosesUnasked() throws Exception {
    List<SignedRequest> parts = offer(twoBatches());
    Map<String, String> waiting = InboxListing.fetch(ada, false, Listener.SILENT).choices();

    assertThat(ApproveCommand.choose(waiting, question -> " 1")).isEqualTo(id(parts.get(0)));
    for (String answer : List.of("", "2", "yes")) {
      assertThatThrownBy(() -> ApproveCommand.choose(waiting, question -> answer))
          .hasMessageContaining("nothing is signed");
    }
    assertThat(run("approve", "--yes")).isEqualTo(1);
    assertThat(server.posted).isEmpty();
  }

  @Test
  void namesTheKeyOfEachOutcome() throws Exception {
    ReleaseDecision decision =
        prepare(offer(twoBatches()).get(0)).submit(Duration.ofHours(1), "", line -> {});

    assertThat(Decisions.effects(decision.batches().get(0), "approve", /* inRelease= */ true))
        .containsExactly("key main: it needs more approvals");
  }

  @Test
  void aWrongFileOrAnEndedBatchStopsAll() throws Exception {
    List<SignedRequest> parts = offer(twoBatches());
    Files.writeString(dist.resolve("b"), "other");
    assertThatThrownBy(() -> prepare(parts.get(0)))
        .hasMessageContaining("is not the document of entry 1, b");

    show(parts.get(1), RequestView.REFUSED, Map.of());
    assertThatThrownBy(() -> prepare(parts.get(0))).hasMessageContaining("is refused");
  }

  @Test
  void namesAMissingSwappedOrRepeatedPartAndListsEachRequest() throws Exception {
    List<SignedRequest> parts = twoBatches();
    SignedRequest first = parts.get(0);
    SignedRequest swapped = named(batch("main", "evil", "evil"), parts.get(1).request().name());

    Map<String, List<SignedRequest>> cases =
        Map.of(
            "part 2 of 2 is missing",
            List.of(first),
            "was swapped",
            List.of(first, swapped),
            "part 2 of 2 is claimed by",
            List.of(first, parts.get(1), swapped));
    for (Map.Entry<String, List<SignedRequest>> one : cases.entrySet()) {
      offer(one.getValue());
      assertThatThrownBy(((Selection.Single) select(first))::requireApprovable)
          .hasMessageContaining(one.getKey());
      assertThat(inbox()).filteredOn(line -> !line.startsWith(" ")).hasSameSizeAs(one.getValue());
    }
    assertThat(run("approve", "--yes", id(first))).isEqualTo(6);
    assertThat(server.posted).isEmpty();
    assertThat(run("refuse", id(first), "--reason", "broken")).isZero();
    assertThat(server.posted).hasSize(1);
  }

  @Test
  void approvesNeitherAForeignPartNorOneThatComesAfterTheSheet() throws Exception {
    List<SignedRequest> parts = twoBatches();
    SignedRequest late = named(batch("main", "evil", "evil"), parts.get(1).request().name());
    var signer = MADE.identity(TestRing.REQUESTER);
    SignedRequest foreign =
        SignedRequest.sign(
            late.request().withNote("other"), signer.publicKey().serial(), signer::sign);
    offer(List.of(parts.get(0), foreign, parts.get(1)));

    ReleaseApproval shown = prepare(parts.get(0));
    assertThat(shown.sheet().release().warnings()).singleElement().asString().contains(id(foreign));
    assertThat(inbox()).anyMatch(line -> line.startsWith(id(foreign)));
    offer(List.of(parts.get(0), late));
    submit(shown);

    assertThat(approved()).containsExactly(id(parts.get(0)), id(parts.get(1)));
  }

  @Test
  void decidesOnHerOwnKeysByTheIdOfAnyPart() throws Exception {
    List<SignedRequest> parts =
        offer(release("", batch("code", "a", "one"), batch("main", "b", "two")));
    server.answers.remove(path(parts.get(0)));

    assertThat(sheet(parts.get(0))).contains("bind keys code, main", "left out  key code");
    submit(prepare(parts.get(0)));

    assertThat(approved()).containsExactly(id(parts.get(1)));
  }

  @Test
  void actsForAnotherOnEachBatchThatTheDelegationReaches() throws Exception {
    String certificate =
        new TestDelegation(PEOPLE, RING).plain("bob", "ada", Instant.now().plusSeconds(3600));
    server.put(
        "/v1/inbox/delegations",
        new DelegationView.Listing(
            List.of(
                new DelegationView(
                    "7c21".repeat(16),
                    "plain",
                    "bob",
                    List.of("ada"),
                    1,
                    1,
                    2,
                    List.of(),
                    0,
                    "active",
                    "",
                    certificate))));
    List<SignedRequest> parts =
        offer(
            release(
                "",
                batch("code", "a", "one"),
                batch("main", "b", "two"),
                batch("main", "c", "three")));

    assertThat(run("approve", "--yes", id(parts.get(0)), "--for", "bob")).isZero();

    assertThat(approved()).containsExactly(id(parts.get(1)), id(parts.get(2)));
    assertThat(server.posted)
        .map(text -> SignedApproval.again(text).approval().agent())
        .containsOnly("bob");
  }

  @Test
  void namesAPartThatTheCoordinatorWithholds() throws Exception {
    List<SignedRequest> parts = offer(twoBatches());
    server.answers.remove(path(parts.get(1)));

    assertThatThrownBy(((Selection.Single) select(parts.get(0)))::requireApprovable)
        .hasMessageContaining("withholds");
  }

  @Test
  void aRepeatSendsOnlyWhatFailed() throws Exception {
    List<SignedRequest> parts = offer(twoBatches());
    ReleaseApproval shown = prepare(parts.get(0));
    server.conflicts.add(() -> server.answers.remove(path(parts.get(0))));

    assertThatThrownBy(() -> submit(shown)).isInstanceOf(ApiException.class);
    assertThat(approved()).containsExactly(id(parts.get(1)));

    offer(parts);
    show(
        parts.get(1),
        RequestView.COLLECTING,
        server.posted.stream()
            .collect(
                Collectors.groupingBy(text -> SignedApproval.again(text).approval().device())));
    server.posted.clear();
    submit(prepare(parts.get(0)));
    assertThat(approved()).containsExactly(id(parts.get(0)));
  }

  @Test
  void refusesEveryPartUnlessItWasCancelledMeanwhile() throws Exception {
    List<SignedRequest> parts = offer(twoBatches());
    assertThat(run("refuse", id(parts.get(0)), "--reason", "wrong tag")).isZero();
    assertThat(server.paths)
        .contains(path(parts.get(0)) + "/dissent", path(parts.get(1)) + "/dissent");

    server.conflicts.add(() -> show(parts.get(0), RequestView.REFUSED, Map.of()));
    assertThat(
            ReleaseDecision.dissent(
                    (ReleaseBatches) select(parts.get(0)), Dissent.REFUSE, "no", Listener.SILENT)
                .batches())
        .hasSize(1);
  }

  @Test
  void countsOnlyTheChecksumsOfFilesThatThePreviousRoundSigned() throws Exception {
    List<SignedRequest> before =
        offer(
            release(
                "",
                batch("main", "a", "one"),
                batch("main", "b", "two"),
                batch("main", "c", "open")));
    before.subList(0, 2).forEach(part -> show(part, RequestView.COMPLETED, Map.of()));
    Files.writeString(dist.resolve("b"), "evil");
    Files.writeString(Files.createDirectory(dist.resolve("x")).resolve("a"), "one");
    Files.writeString(dist.resolve("a"), "evil");
    String sums =
        "%s *x/a\n%s  b\n%s  c\n%s  a\n"
            .formatted(hash("one"), hash("evil"), hash("open"), hash("evil"));
    String after = ReleaseGroup.claim(before.get(0)).release();
    List<SignedRequest> second = offer(release(after, batch("main", "SHA256SUMS", sums)));

    server.put(path(second.get(0)) + "/release", new ReleaseView(texts(second), texts(before)));
    assertThat(sheet(second.get(0)))
        .contains(
            "after     release " + after + ": files from",
            "not completed",
            "the coordinator says that it completed for key main",
            "index     SHA256SUMS: 4 files match your copies",
            "checksums 1 of 4 lines")
        .contains("line 2 is not", "line 3 is not", "line 4 is not")
        .doesNotContain("does not show you");

    server.answers.remove(path(before.get(2)));
    assertThat(sheet(second.get(0))).contains("does not show you its batch for key main");

    server.put(path(second.get(0)) + "/release", new ReleaseView(texts(second), texts(second)));
    assertThat(sheet(second.get(0))).contains("cannot be verified").doesNotContain("checksums");

    Files.writeString(dist.resolve("c"), "mine");
    assertThatThrownBy(() -> prepare(second.get(0))).hasMessageContaining("your copy of c differs");
  }

  @Test
  void anAgendaIsOneSheetMadeFromTheSignedBytes() throws Exception {
    List<SignedRequest> parts =
        offer(
            agenda(
                listing(keySignature("certify a friend", 0x18)),
                listing(keySignature("extend", 0x28))));

    assertThat(inbox())
        .singleElement()
        .asString()
        .contains("Agenda: from operator", "bind 1 subkey");
    assertThat(InboxListing.fetch(ada, false, Listener.SILENT).onlyAgenda())
        .contains(id(parts.get(0)));
    assertThat(readAgenda(parts.get(1)))
        .containsSubsequence("NEW subkeys do anything WITHOUT EXPIRY", "REVOKE these subkeys")
        .doesNotContain("friend", "extend");
    assertThat(run("approve", "--yes", id(parts.get(1)))).isZero();
    assertThat(approved()).containsExactly(id(parts.get(0)), id(parts.get(1)));
  }

  @Test
  void anAgendaShowsAnUnusualSignatureWithItsWarnings() throws Exception {
    assertThat(readAgenda(offer(agenda(listing(keySignature("extend", 0x19)))).get(0)))
        .contains("Read this one closely", "accepts a primary key", "WARNING");
  }

  @Test
  void noFileRidesAlongInAnAgenda() throws Exception {
    Octets file = TestMandates.content("#!/bin/sh");
    for (Batch.Entry rider :
        List.of(
            TestMandates.entry("a.jar"),
            TestMandates.enclosing("a.sh", file),
            TestMandates.entry(TestKeySignatures.NAME),
            TestMandates.enclosing(TestKeySignatures.NAME, file))) {
      List<SignedRequest> parts =
          offer(agenda(listing(keySignature("bind", 0x18)), listing(rider)));

      assertThatThrownBy(() -> readAgenda(parts.get(0))).hasMessageContaining("refuse the agenda");
      assertThat(run("approve", "--yes", id(parts.get(0)))).isEqualTo(3);
    }
    assertThat(approved()).isEmpty();
  }

  @Test
  void aBatchOfAReleaseCannotJoinAnAgenda() throws Exception {
    TestMandates.Draft files = batch("main", "b", "two");
    SignedRequest own = agenda(listing(keySignature("bind", 0x18)), files).get(0);
    offer(List.of(own, named(files, files.name.replace("agenda", "release"))));

    assertThat(run("approve", "--yes", id(own))).isEqualTo(6);
    assertThat(approved()).isEmpty();
  }

  /** Returns a signature of this type over the key main and a subkey, under a name that may lie. */
  private static Batch.Entry keySignature(String name, int type) throws IOException {
    Instant created = Instant.parse("2020-01-01T00:00:00Z");
    PublicKey main = RING.key("main").orElseThrow().verificationKey();
    PublicKey code = RING.key("code").orElseThrow().verificationKey();
    String trailer = "04%02x010800060502%08x04ff0000000c".formatted(type, created.getEpochSecond());
    return TestMandates.enclosing(
        "OpenPGP key signature: " + name,
        Octets.join(
            List.of(
                hashed(new OpenPgpKey(main, created)),
                hashed(new OpenPgpKey(code, created)),
                Octets.ofHex(trailer))));
  }

  private static Octets hashed(OpenPgpKey key) throws IOException {
    Octets body = Octets.of(key.packet().getEncodedContents());
    return Octets.ofHex("99%04x%s".formatted(body.length(), body.hex()));
  }

  private static List<SignedRequest> agenda(TestMandates.Draft... batches) {
    String id = ReleasePart.id(Stream.of(batches).map(TestMandates.Draft::sign).toList(), "");
    return IntStream.range(0, batches.length)
        .mapToObj(i ->
            named(
                batches[i],
                new ReleasePart(ReleasePart.Kind.AGENDA, id, i + 1, batches.length, "").name()))
        .toList();
  }

  private String readAgenda(SignedRequest part) throws Exception {
    var approval =
        new ReleaseApproval(
            (ReleaseBatches) select(part), new DocumentCheck("", false, true), Optional.empty());
    assertThat(approval.sheet().shortForm()).isEmpty();
    return String.join("\n", approval.sheet().lines());
  }

  private static String hash(String text) {
    return TestMandates.content(text).sha256().hex();
  }

  /** Writes Ada's copy of a file, and returns a batch of it. */
  private TestMandates.Draft batch(String key, String file, String text) throws IOException {
    Files.writeString(dist.resolve(file), text);
    TestMandates.Draft draft = mandates.use(mandates.batch(file), "draft");
    draft.key = key;
    draft.purpose = Batch.PURPOSE;
    draft.nonce = "0".repeat(32);
    draft.content =
        Batch.of(
                List.of(
                    new Batch.Entry(
                        file,
                        "document",
                        draft.request().alg(),
                        text.length(),
                        hash(text),
                        Octets.EMPTY,
                        null)))
            .encode();
    lists.put(draft.request().digest(), draft.content);
    return draft;
  }

  private TestMandates.Draft listing(Batch.Entry entry) throws IOException {
    TestMandates.Draft draft = batch("main", "a", "one");
    draft.content = Batch.of(List.of(entry)).encode();
    lists.put(draft.request().digest(), draft.content);
    return draft;
  }

  private List<SignedRequest> twoBatches() throws IOException {
    return release("", batch("main", "a", "one"), batch("main", "b", "two"));
  }

  private static List<SignedRequest> release(String after, TestMandates.Draft... batches) {
    String id = ReleasePart.id(Stream.of(batches).map(TestMandates.Draft::sign).toList(), after);
    return IntStream.range(0, batches.length)
        .mapToObj(i -> named(batches[i], new ReleasePart(id, i + 1, batches.length, after).name()))
        .toList();
  }

  private static SignedRequest named(TestMandates.Draft batch, String name) {
    batch.name = name;
    return batch.sign();
  }

  private List<SignedRequest> offer(List<SignedRequest> parts) {
    for (SignedRequest part : parts) {
      show(part, RequestView.COLLECTING, Map.of());
      server.answers.put(path(part) + "/content", lists.get(part.request().digest()).toByteArray());
      server.put(path(part) + "/release", new ReleaseView(texts(parts), List.of()));
    }
    server.put(
        "/v1/inbox",
        Map.of(
            "requests", parts.stream().map(part -> view(part, RequestView.COLLECTING)).toList()));
    return parts;
  }

  private void show(SignedRequest part, String state, Map<String, List<String>> chains) {
    server.put(
        path(part),
        Map.of(
            "view",
            view(part, state),
            "request",
            part.jws().text(),
            "content",
            true,
            "chains",
            chains));
  }

  static RequestView view(SignedRequest part, String state) {
    SigningRequest asked = part.request();
    return new RequestView(
        id(part),
        asked.name(),
        asked.key(),
        asked.alg(),
        "parallel",
        asked.digest(),
        asked.size(),
        asked.requester(),
        state,
        new RequestView.People(0, 4, "", List.of(), List.of()),
        new RequestView.Devices(3, 2, 3, "", List.of()),
        "",
        true,
        0,
        List.of(),
        List.of(),
        "",
        1,
        asked.notAfter(),
        0,
        "");
  }

  private static List<String> texts(List<SignedRequest> parts) {
    return parts.stream().map(part -> part.jws().text()).toList();
  }

  private static String id(SignedRequest part) {
    return part.id().hex();
  }

  private static String path(SignedRequest part) {
    return "/v1/inbox/" + id(part);
  }

  private List<String> inbox() throws InterruptedException {
    return InboxListing.fetch(ada, false, Listener.SILENT).lines();
  }

  private Selection select(SignedRequest part) throws InterruptedException {
    return Selection.toDecide(ada, id(part), Optional.empty());
  }

  private ReleaseApproval prepare(SignedRequest part) throws Exception {
    return new ReleaseApproval(
        (ReleaseBatches) select(part), new DocumentCheck(dist.toString(), false), Optional.empty());
  }

  private String sheet(SignedRequest part) throws Exception {
    return String.join("\n", prepare(part).sheet().lines());
  }

  private static void submit(ReleaseApproval approval) throws InterruptedException {
    assertThat(approval.submit(Duration.ofHours(1), "", Listener.SILENT).isPending()).isFalse();
  }

  private List<String> approved() {
    return server.posted.stream()
        .map(text -> SignedApproval.again(text).approval().request())
        .distinct()
        .toList();
  }

  private int run(String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--home", home.toString(), "--non-interactive"));
    all.addAll(List.of("--connection", home.resolve("ring.connection").toString()));
    all.addAll(List.of("--card", cards.resolve("ada.card").toString()));
    all.addAll(List.of("--pin-file", cards.resolve("pin").toString()));
    return CountersignCommand.commandLine(words).execute(all.toArray(String[]::new));
  }
}
