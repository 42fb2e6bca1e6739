package io.countersign.deploy.cli.internal.inbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.ApprovalSheet;
import io.countersign.admin.ApproverClient;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.approving.DocumentCheck;
import io.countersign.admin.internal.approving.InboxListing;
import io.countersign.admin.internal.approving.PreparedApproval;
import io.countersign.admin.internal.approving.Seats;
import io.countersign.admin.internal.approving.Sheet;
import io.countersign.admin.internal.session.DelegationText;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.OwnHand;
import io.countersign.agent.internal.CardLocation;
import io.countersign.client.Outcome;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.cli.internal.history.DiffCommand;
import io.countersign.deploy.cli.internal.history.HistoryCommand;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Inbox;
import io.countersign.deploy.client.internal.CardConnection;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.deploy.tls.TlsIdentity;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.ApprovalV2;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A person with a card and a connection file, against a coordinator that may lie. */
class OwnConnectionIT {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final TestPeople PEOPLE = new TestPeople(MADE);
  private static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");
  private static final byte[] DOCUMENT = "Pay one.".getBytes(StandardCharsets.UTF_8);

  @TempDir private static Path cards;
  private static ApproverCard card;
  private static String handOver;

  @TempDir private Path home;
  private final Ring ring = MADE.freshRing();
  private SignedRequest request =
      MADE.request(DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "any", Instant.now());
  private String id = request.id().hex();
  private FakeCoordinator server;
  private RequestView.People decided = new RequestView.People(0, 4, "", List.of(), List.of());

  @BeforeAll
  static void enrol() throws IOException {
    DurableFiles.create(cards.resolve("pin"), "correct horse".getBytes(StandardCharsets.UTF_8));
    card = CardLocation.of(cards.resolve("ada.card")).create("ada", "correct horse".toCharArray());
    EnrolmentFile enrolment = EnrolmentFile.signedBy(card, List.of(), Instant.now());
    Ring first = MADE.freshRing();
    RingChange change = PEOPLE.handOver(first, "bob", "cy");
    long end = Instant.now().plus(Duration.ofDays(100)).getEpochSecond();
    String key = enrolment.enrolment().userKey();
    List<String> keys = List.of(RingRecord.SWA, TestRing.MAIN);
    DEVICES.forEach(
        d -> change.put(new RingRecord.AgentEntry("ada", d, "", key, end, false, keys)));
    change.policy(policy ->
        policy
            .with(new AccessPolicy.Person("ada", "", "", enrolment.jws()))
            .with(new AccessPolicy.Key(TestRing.MAIN, Map.of(), false, false, true, false)));
    handOver = PEOPLE.take(first, change);
  }

  @AfterAll
  static void closeCard() {
    card.close();
  }

  @BeforeEach
  void serve() throws IOException {
    server = new FakeCoordinator(MADE.tls(TestRing.COORDINATOR), List.of(MADE.text(), handOver));
    server.put("/v1/inbox/delegations", new DelegationView.Listing(List.of()));
    Files.writeString(home.resolve("ring.connection"), file(server).text());
    ring.take(ring.next(handOver));
    show(request.request().name(), Map.of());
    server.answers.put("/v1/inbox/" + id + "/content", DOCUMENT);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void approvesAtEveryDeviceAndFollowsWhoeverCameFirst() {
    SignedApproval bob = PEOPLE.approve(ring, "bob", "device-2", request, "");
    server.conflicts.add(
        () -> show(request.request().name(), Map.of("device-2", List.of(bob.jws().text()))));

    assertThat(run("approve", "--yes", id, "--valid-for", "2m", "--format", "json")).isZero();

    List<SignedApproval> sent = server.posted.stream().map(SignedApproval::again).toList();
    assertThat(sent).map(one -> one.approval().device()).isEqualTo(DEVICES);
    assertThat(sent).map(SignedApproval::after).containsExactly("", bob.link(), "");
    assertThat(sent).allMatch(one -> one.approval().expires() == one.approval().issued() + 120);
  }

  @Test
  void approvesSeveralRequestsInTurn() {
    String first = id;
    request =
        MADE.request(DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512, "any", Instant.now());
    id = request.id().hex();
    show(request.request().name(), Map.of());
    server.answers.put("/v1/inbox/" + id + "/content", DOCUMENT);

    assertThat(run("approve", "--yes", first, id, "--format", "json")).isEqualTo(1);
    assertThat(server.posted).isEmpty();
    assertThat(run("approve", "--yes", first, id)).isZero();
    assertThat(server.posted)
        .map(text -> SignedApproval.again(text).approval().request())
        .containsExactly(first, first, first, id, id, id);
  }

  @Test
  void refusesAnotherDocumentThanWasAskedFor() {
    server.answers.put("/v1/inbox/" + id + "/content", "Pay two.".getBytes(StandardCharsets.UTF_8));

    assertThat(run("inbox", id)).isEqualTo(6);
    assertThat(run("approve", "--yes", id)).isEqualTo(6);
    assertThat(server.posted).isEmpty();
  }

  @Test
  void approvesNothingWithoutYes() {
    assertThat(run("approve", id)).isEqualTo(3);
    assertThat(run("approve", id, "--format", "json")).isEqualTo(3);
    assertThat(server.posted).isEmpty();
  }

  @Test
  void showsTheHistoryToACard() {
    assertThat(run(new CommandLine(new HistoryCommand()))).isZero();
    assertThat(run(new CommandLine(new DiffCommand()), "0", "1", "--format", "json")).isZero();
    assertThat(run(new CommandLine(new DiffCommand()), "0", "2")).isEqualTo(1);
  }

  @Test
  void listsDelegationsAndTheRequestsThatWaitUnderThem() {
    String text = "ada for bob, until 6 January 2027";
    String certificate =
        new TestDelegation(PEOPLE, ring).plain("bob", "ada", Instant.parse("2027-01-06T12:00:00Z"));
    DelegationView view =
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
            text,
            certificate);
    server.put("/v1/inbox/delegations", new DelegationView.Listing(List.of(view)));
    server.put("/v1/inbox", Map.of("requests", List.of(view(request.request().name()))));

    assertThat(run("inbox")).isZero();
    assertThat(run("inbox", "--format", "json")).isZero();
    assertThat(run(new CommandLine(new DelegationsCommand()))).isZero();
    assertThat(new Seats("ada", ring, List.of(view)).forOthers(view("any"))).containsExactly(view);
    assertThat(new Seats("cy", ring, List.of(view)).forOthers(view("any"))).isEmpty();
    assertThat(DelegationText.line(view))
        .isEqualTo("7c217c217c21  active   " + text + " (plain; all keys but the admin key)");
  }

  @Test
  void refusesAListThatLies() {
    server.put(
        "/v1/inbox",
        Map.of("requests", List.of(view("harmless.txt"), view(request.request().name()))));

    assertThat(run("inbox")).isEqualTo(6);
    assertThat(server.paths)
        .as("it goes on to the next")
        .filteredOn(path -> path.endsWith(id))
        .hasSize(2);
  }

  @Test
  void followsNoForgedApproval() {
    String elsewhere = PEOPLE.approve(ring, "bob", "device-1", request, "").jws().text();
    show(request.request().name(), Map.of("device-2", List.of(elsewhere)));

    assertThat(run("approve", "--yes", id)).isEqualTo(6);
    assertThat(server.posted).isEmpty();
  }

  @Test
  void aPersonCannotApproveTheirOwnRequest() {
    AccessPolicy.Requester own =
        new AccessPolicy.Requester(
            TestRing.REQUESTER, "ada", List.of(RingRecord.SWA, TestRing.MAIN));
    PEOPLE.take(ring, RingChange.of(ring).policy(policy -> policy.with(own)));

    assertThatThrownBy(() -> approveWith(card)).hasMessageContaining("approval:own");
  }

  @Test
  void aCardThatFailsMidwayYieldsNoApproval() {
    ApproverCard pulled =
        new ApproverCard() {
          private int signatures;

          @Override
          public String name() {
            return card.name();
          }

          @Override
          public RSAPublicKey publicKey() {
            return card.publicKey();
          }

          @Override
          public byte[] sign(byte[] message) {
            if (++signatures == 2) {
              throw new IllegalStateException("the card was removed");
            }
            return card.sign(message);
          }

          @Override
          public void close() {}
        };

    assertThatThrownBy(() -> approveWith(pulled)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void survivesARenewedCertificateWithAStaleCacheOrNone() throws Exception {
    assertThat(synchronize(file(server), "stale").sequence()).isEqualTo(1);
    TlsIdentity renewed =
        SelfSigned.identity(
            TestRing.COORDINATOR, Instant.now().minusSeconds(60), Duration.ofDays(9));
    ConnectionFile old = file(server);
    String renewal =
        PEOPLE.take(
            ring, RingChange.of(ring).renew(TestRing.COORDINATOR, renewed.certificate(), false));
    try (FakeCoordinator later =
        new FakeCoordinator(UnjudgedTls.server(renewed), List.of(MADE.text(), handOver, renewal))) {
      ConnectionFile.Coordinator first = old.coordinators().get(0);
      ConnectionFile both =
          new ConnectionFile(
              old.ring(),
              old.genesis(),
              old.sequence(),
              old.hash(),
              List.of(
                  first, new ConnectionFile.Coordinator(first.name(), later.api(), first.tlsKey())),
              Optional.empty());
      server.close();

      assertThat(synchronize(both, "stale").sequence()).isEqualTo(2);
      assertThat(synchronize(both, "empty").sequence()).isEqualTo(2);
    }
  }

  @Test
  void asksAnUnpinnedServerForRecordsOnly() throws IOException {
    try (FakeCoordinator other =
        new FakeCoordinator(MADE.tls(TestRing.REQUESTER), List.of(MADE.text(), handOver))) {
      assertThatThrownBy(() -> synchronize(file(other), "cache"))
          .isInstanceOf(ApiException.class)
          .hasMessageContaining("tls:");
      assertThat(other.paths).allMatch(path -> path.matches("/v1/(challenge|records/.*)"));
    }
  }

  @Test
  void isNeverRolledBack() throws InterruptedException {
    synchronize(file(server), "cache");
    server.answers.remove("/v1/records/1");

    assertThat(synchronize(file(server), "cache").sequence()).isEqualTo(1);
    assertThatThrownBy(() -> synchronize(file(server), "empty"))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining("names record 1");
  }

  @Test
  void readsAConnectionFileAsSavedOnWindowsAndExplainsADamagedOne() throws IOException {
    String text = file(server).text();
    Path saved = Files.writeString(home.resolve("saved"), "\ufeff" + text.replace("\n", " \r\n"));

    assertThat(ConnectionFile.read(saved)).isEqualTo(file(server));
    for (String bad :
        List.of(
            "",
            text.substring(0, 200),
            text.replace("version = 1", "version = 2"),
            text.replace("localhost", "a/b"),
            text + "more = 1")) {
      Files.writeString(saved, bad);
      assertThatThrownBy(() -> ConnectionFile.read(saved))
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("countersign member connection");
    }
  }

  @Test
  void theClientListsReadsAndApproves() throws Exception {
    server.put("/v1/inbox", Map.of("requests", List.of(view(request.request().name()))));
    try (ApproverClient ada = client("correct horse")) {
      assertThat(ada.waiting()).containsExactly(id);
      ApprovalSheet sheet = ada.read(id, Files.write(home.resolve("own"), DOCUMENT));
      assertThat(sheet.content().orElseThrow()).isEqualTo(DOCUMENT);
      assertThat(sheet.lines()).contains("request   " + id);
      assertThat(server.posted).isEmpty();

      assertThat(ada.approve(sheet)).isEqualTo(Outcome.DONE);
    }
    assertThat(server.posted)
        .map(one -> SignedApproval.again(one).approval().device())
        .isEqualTo(DEVICES);
  }

  @Test
  void theSheetLeadsWithTheHeadlineAndShowsOnlyVerifiedComments() throws Exception {
    show(
        request.request().name(),
        Map.of(
            "device-1",
            List.of(commented("bob", "bob", "Checked"), commented("cy", "bob", "Forged"))));

    try (Approver ada = approver()) {
      List<String> lines = Sheet.of(ada, ada.asked(id)).lines();
      assertThat(lines.get(0)).startsWith("Document: sign ").contains(request.request().name());
      assertThat(lines)
          .containsSubsequence(
              "comment   bob says: \"Checked\"",
              "request   " + id,
              "approving yours is not the last approval: others must approve too",
              "refusing  is final for you, but others can still approve the request")
          .noneMatch(line -> line.contains("Forged"));
    }
  }

  @Test
  void theListAndTheQuestionShowARefusal() throws Exception {
    var no = new RequestView.DeclinedView("cy", "device-1", true, "wrong     draft");
    decided = new RequestView.People(1, 2, "", List.of("bob"), List.of(no));
    show(request.request().name(), Map.of());
    server.put("/v1/inbox", Map.of("requests", List.of(view(request.request().name()))));
    String refusal = "refused   cy (person): \"wrong draft\"";

    try (Approver ada = approver()) {
      Sheet sheet = Sheet.of(ada, ada.asked(id));
      assertThat(sheet.confirmation())
          .endsWith(refusal, "Yours is the last approval: this signs now.");
      assertThat(sheet.refusing()).contains("too few others");
      assertThat(InboxListing.fetch(ada, false, Listener.SILENT).lines())
          .endsWith("  " + refusal)
          .first()
          .asString()
          .startsWith(id + "  open      Document: sign ");
    }
  }

  @Test
  void aRequestNoLongerWaitsForOneWhoApprovedItForAColleague() throws Exception {
    Instant until = Instant.now().plus(Duration.ofDays(1));
    Via via = new Via(new TestDelegation(PEOPLE, ring).plain("bob", "ada", until), List.of());
    Map<String, List<String>> chains = new HashMap<>();
    for (String device : DEVICES) {
      Approval approval = PEOPLE.approve(ring, "bob", device, request, "").approval();
      chains.put(
          device,
          List.of(
              SignedApproval.sign(approval, AgentKind.PERSON, "", via, card.serial(), card::sign)
                  .jws()
                  .text()));
    }
    show(request.request().name(), chains);
    server.put("/v1/inbox", Map.of("requests", List.of(view(request.request().name()))));

    try (Approver ada = approver()) {
      assertThat(InboxListing.fetch(ada, false, Listener.SILENT).requests()).isEmpty();
      assertThat(InboxListing.fetch(ada, true, Listener.SILENT).requests()).hasSize(1);
    }
  }

  private void upgrade() {
    server.put("/v1/records/2", Map.of("record", PEOPLE.upgrade(ring, 6)));
  }

  /** Asks for bytes that no sheet can show, and returns a copy of them. */
  private String askForBinary() throws IOException {
    byte[] binary = {0, 1, 2, (byte) 0xff};
    request =
        MADE.request(binary, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "any", Instant.now());
    id = request.id().hex();
    show(request.request().name(), Map.of());
    server.answers.put("/v1/inbox/" + id + "/content", binary);
    return Files.write(home.resolve("own"), binary).toString();
  }

  private PreparedApproval prepared(Approver person, String copy) throws Exception {
    return PreparedApproval.of(
        person, person.asked(id), new DocumentCheck(copy, false), Optional.empty());
  }

  private Optional<Seen> stated(PreparedApproval approval) throws InterruptedException {
    server.posted.clear();
    approval.submit(Duration.ofHours(1), "", Listener.SILENT);
    return SignedApproval.again(server.posted.get(0)).seen();
  }

  @Test
  void theLastQuestionSaysThatNothingWasComparedInAnOlderRingToo() throws Exception {
    String copy = askForBinary();

    try (Approver ada = approver()) {
      assertThat(prepared(ada, "").sheet().confirmation().toString())
          .contains("NOT COMPARED", "--document FILE");
      assertThat(prepared(ada, copy).sheet().confirmation().toString())
          .contains("only that the two are equal")
          .doesNotContain("NOT COMPARED");
      assertThat(stated(prepared(ada, copy))).isEmpty();
    }
  }

  @Test
  void anApprovalStatesWhatWasSeenAndALaterCopyDoesNotChangeIt() throws Exception {
    upgrade();

    try (Approver ada = approver()) {
      assertThat(stated(prepared(ada, ""))).contains(Seen.SHOWN);
      String copy = askForBinary();
      assertThat(stated(prepared(ada, copy))).contains(Seen.MATCHED);
      assertThat(stated(prepared(ada, ""))).contains(Seen.NOTHING);

      Map<String, List<String>> chains = new HashMap<>();
      server.posted.forEach(
          one -> chains.put(SignedApproval.again(one).approval().device(), List.of(one)));
      show(request.request().name(), chains);
      List<String> told = new ArrayList<>();
      Sheet sheet = prepared(ada, copy).submit(Duration.ofHours(1), "", told::add).sheet();

      assertThat(told).singleElement().asString().contains("request withdraw " + id);
      assertThat(sheet.lines()).contains("seen      compared nothing: ada");
      assertThat(sheet.json().at("/seenBy/ada").asText()).isEqualTo("nothing");
    }
  }

  private String commented(String author, String signer, String comment) {
    Approval approval = PEOPLE.approve(ring, author, "device-1", request, "").approval();
    return ApprovalV2.of(approval, AgentKind.PERSON, "", Via.NONE)
        .withComment(comment)
        .sign(ring.agent(author).orElseThrow().serial(), PEOPLE.signer(signer))
        .jws()
        .text();
  }

  private Approver approver() throws IOException, InterruptedException {
    ApproverCard own =
        CardLocation.of(cards.resolve("ada.card")).open("ada", "correct horse".toCharArray());
    return Approver.over(
        new CardConnection(file(server), home.resolve("cache"), own, warning -> {}), own);
  }

  @Test
  void theClientRefuses() throws Exception {
    try (ApproverClient ada = client("correct horse")) {
      assertThat(ada.refuse(id, "wrong draft")).isEqualTo(Outcome.DONE);
    }
    assertThat(server.posted).hasSize(1);
    assertThat(server.paths).endsWith("/v1/inbox/" + id + "/dissent");
  }

  @Test
  void theClientGivesEachFailureItsReason() throws Exception {
    assertFails(Reason.LOCAL, () -> client("wrong horse"));
    Path other = Files.writeString(home.resolve("own"), "Pay two.");
    try (ApproverClient ada = client("correct horse");
        ApproverClient second = client("correct horse")) {
      ApprovalSheet sheet = ada.read(id);
      assertFails(Reason.LOCAL, () -> second.approve(sheet));
      assertFails(Reason.REMOTE, () -> ada.read("ab".repeat(32)));
      assertFails(Reason.INTEGRITY, () -> ada.read(id, other));
      server.answers.put("/v1/inbox/" + id + "/content", Files.readAllBytes(other));
      assertFails(Reason.INTEGRITY, () -> ada.read(id));
    }
    assertThat(server.posted).isEmpty();
  }

  private static void assertFails(Reason reason, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            AdminException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  private ApproverClient client(String pin) throws IOException, InterruptedException {
    return ApproverClient.open(
        cards.resolve("ada.card").toString(),
        pin.toCharArray(),
        home.resolve("ring.connection"),
        home.resolve("records"),
        Listener.SILENT);
  }

  private List<SignedApproval> approveWith(ApproverCard with) {
    return new OwnHand(ring, with, Clock.systemUTC())
        .approveAll(
            request.id(), request.jws().text(), Octets.of(DOCUMENT), Map.of(), Duration.ofHours(1));
  }

  private Ring synchronize(ConnectionFile file, String cache) throws InterruptedException {
    CardConnection connection = new CardConnection(file, home.resolve(cache), card, warning -> {});
    var _ = Inbox.over(connection, card);
    return connection.ring();
  }

  private ConnectionFile file(FakeCoordinator at) {
    return ConnectionFile.of(
        ring, List.of(new ClientConfig.Coordinator(TestRing.COORDINATOR, at.api())));
  }

  private void show(String name, Map<String, List<String>> chains) {
    server.put(
        "/v1/inbox/" + id,
        Map.of(
            "view",
            view(name),
            "request",
            request.jws().text(),
            "content",
            true,
            "chains",
            chains));
  }

  private RequestView view(String name) {
    SigningRequest asked = request.request();
    return new RequestView(
        id,
        name,
        asked.key(),
        asked.alg(),
        "parallel",
        asked.digest(),
        asked.size(),
        asked.requester(),
        RequestView.COLLECTING,
        decided,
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

  private int run(String... words) {
    return run(CountersignCommand.commandLine(words), words);
  }

  private int run(CommandLine command, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--home", home.toString(), "--non-interactive"));
    all.addAll(List.of("--connection", home.resolve("ring.connection").toString()));
    all.addAll(List.of("--card", cards.resolve("ada.card").toString()));
    all.addAll(List.of("--pin-file", cards.resolve("pin").toString()));
    return command.execute(all.toArray(String[]::new));
  }
}
