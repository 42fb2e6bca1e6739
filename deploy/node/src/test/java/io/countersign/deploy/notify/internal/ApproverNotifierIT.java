package io.countersign.deploy.notify.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.countersign.assessment.internal.PauseView;
import io.countersign.coordinator.internal.notice.AnnouncedRefusal;
import io.countersign.coordinator.internal.notice.AnnouncedRequest;
import io.countersign.coordinator.internal.notice.Announcement;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NotifyConfig;
import io.countersign.deploy.notify.internal.ReleaseNotices.Draft;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.DueRefresh;
import io.countersign.protocol.evidence.internal.oidc.JobBinding;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Notifications against an SMTP server and a web server on loopback. */
class ApproverNotifierIT {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final Clock CLOCK = Clock.fixed(Instant.ofEpochSecond(1), ZoneOffset.UTC);
  private static final AnnouncedRequest REQUEST = request("Größe %s.txt", "Release 2.4", 86_401);
  private static final String ID = REQUEST.signed().id().hex();
  private static final Announcement FIRST =
      new Announcement(Map.of("ada", "ada", "bo", "desk"), 0, true);

  private static AnnouncedRequest request(String name, String note, long notAfter) {
    SigningRequest request =
        new SigningRequest(
            1,
            "main",
            "document",
            "RSASSA-PKCS1-v1_5-SHA256",
            "any",
            "ab".repeat(32),
            5,
            name,
            "digest",
            "pipeline",
            1,
            notAfter,
            "cd".repeat(16));
    var signer = RING.identity(TestRing.REQUESTER);
    SignedRequest signed =
        SignedRequest.sign(request.withNote(note), signer.publicKey().serial(), signer::sign);
    return new AnnouncedRequest(
        RING.ring(),
        signed,
        Optional.empty(),
        () -> CompletableFuture.failedFuture(new IOException("the CA database is down")));
  }

  @BeforeAll
  static void serveAdaInAConsole() {
    TestPeople people = new TestPeople(RING);
    Ring ring = RING.ring();
    people.take(ring, people.handOver(ring, "bo", "cy"));
    people.take(
        ring,
        new TestDelegation(people, ring)
            .addServed(RingChange.of(ring), "ada", "agents-1", List.of("device-1")));
  }

  @TempDir Path directory;
  private GreenMail smtp;
  private ApproverNotifier notifier;

  private record Post(Headers headers, String body) {}

  @BeforeEach
  void start() {
    ServerSetup setup = new ServerSetup(0, "127.0.0.1", "smtp");
    setup.setServerStartupTimeout(60_000);
    smtp = new GreenMail(setup);
    notifier = new ApproverNotifier(directory, "harbour", CLOCK, List.of(Duration.ofMillis(1)));
  }

  @AfterEach
  void stop() {
    notifier.close();
    smtp.stop();
  }

  private NotifyConfig configure(String text) throws IOException {
    return NotifyConfig.read(Files.writeString(directory.resolve(NotifyConfig.FILE), text));
  }

  private NotifyConfig configureMail(String security) throws IOException {
    smtp.start();
    return configure(
        """
        consoles { agents-1 = "https://Console.example.org/", bo = "http://localhost:8080" }
        mail {
          server { host = "127.0.0.1", port = %d }
          security = %s
          from = "Ring Müller <ring@münchen.example>"
          to { ada = "ada@example.org", cy = "cy@example.org", pipeline = "Zoë <ci@example.org>" }
        }
        """
            .formatted(smtp.getSmtp().getPort(), security));
  }

  @Test
  void remindsOfARefreshOnceAWeekAcrossRestarts() throws Exception {
    configureMail("none");
    TestPeople people = new TestPeople(RING);
    Ring ring = RING.freshRing();
    people.take(ring, people.handOver(ring, "ada", "zoe"));
    DueRefresh due = new DueRefresh(List.of("main"), Instant.EPOCH);

    for (int day : List.of(0, 6, 7)) {
      try (var restarted = new ApproverNotifier(directory, "test", CLOCK, List.of())) {
        restarted.refreshDue(ring, due, Instant.EPOCH.plus(Duration.ofDays(day)));
        assertThat(smtp.waitForIncomingEmail(60_000, 1 + day / 7)).isTrue();
      }
    }

    assertThat(smtp.getReceivedMessages()).hasSize(2);
    assertThat(smtp.getReceivedMessages()[0].getContent().toString())
        .contains("due for key main, since 1970-01-01", "countersign key refresh --all");
  }

  @Test
  void mailsThatADeviceIsPausedAtItsSite() throws Exception {
    configureMail("none");
    TestPeople people = new TestPeople(RING);
    Ring ring = RING.freshRing();
    people.take(ring, people.handOver(ring, "ada", "bo"));

    notifier.devicePauseChanged(ring, "device-1", /* paused= */ true);

    assertThat(smtp.waitForIncomingEmail(60_000, 1)).isTrue();
    assertThat(smtp.getReceivedMessages()[0].getSubject())
        .endsWith("Device device-1 is paused at its site");
    assertThat(smtp.getReceivedMessages()[0].getContent().toString())
        .contains("countersign doctor")
        .doesNotContain("decide");
  }

  @Test
  void mailsWhoPausedWhenAndWhy() throws Exception {
    configureMail("none");
    TestPeople people = new TestPeople(RING);
    Ring ring = RING.freshRing();
    people.take(ring, people.handOver(ring, "ada", "bo"));

    notifier.pauseChanged(
        ring,
        new PauseView(
            ID,
            "",
            "bo",
            Pause.KEY,
            "main",
            "see https://evil.example/",
            60,
            PauseView.PAUSING,
            List.of(),
            List.of(),
            "swa",
            List.of(),
            List.of(),
            List.of()));

    assertThat(smtp.waitForIncomingEmail(60_000, 1)).isTrue();
    assertThat(smtp.getReceivedMessages()[0].getSubject()).endsWith("bo paused key main");
    assertThat(smtp.getReceivedMessages()[0].getContent().toString())
        .contains("by bo at 1970-01-01T00:01:00Z", "https[:]//evil[.]example/")
        .doesNotContain("decide");
  }

  private static List<ApproverNotifier.Message> unsent(
      ApproverNotifier by, NotifyConfig config, AnnouncedRequest request, Announcement announcement)
      throws InterruptedException {
    return by.unsent(config, List.of(by.draft(config, request, announcement)));
  }

  /** Returns the batches of a tagged job's release, one for each key. */
  private static List<AnnouncedRequest> release(String... keys) throws Exception {
    Instant now = Instant.parse("2030-01-01T00:00:00Z");
    MockIssuer.Job job = new MockIssuer().job(RING.ring(), now, Map.of("ref", "refs/tags/v2.4"));
    String id =
        ReleasePart.id(Stream.of(keys).map(key -> batch(job, now, key, "draft")).toList(), "");
    return IntStream.range(0, keys.length)
        .mapToObj(i -> batch(job, now, keys[i], new ReleasePart(id, i + 1, keys.length, "").name()))
        .map(signed -> new AnnouncedRequest(RING.ring(), signed, Optional.empty(), REQUEST.crl()))
        .toList();
  }

  private static SignedRequest batch(MockIssuer.Job job, Instant now, String key, String name) {
    long start = now.getEpochSecond();
    return job.sign(
        JobBinding.bound(
            new SigningRequest(
                1,
                key,
                "batch",
                "RSASSA-PKCS1-v1_5-SHA256",
                "any",
                "ab".repeat(32),
                5,
                name,
                "content",
                "pipeline",
                start,
                start + 600,
                "cd".repeat(16)),
            job.credential()));
  }

  @Test
  void mailsAReleaseOnceWithALinkToThePersonsOwnBatch() throws Exception {
    configureMail("none");
    List<AnnouncedRequest> parts = release("code", "packages", "source");

    notifier.waiting(parts.get(0), new Announcement(Map.of("bo", "bo"), 0, true));
    notifier.waiting(parts.get(2), FIRST);
    notifier.waiting(parts.get(1), FIRST);
    notifier.waiting(REQUEST, FIRST);

    assertThat(smtp.waitForIncomingEmail(60_000, 2)).isTrue();
    assertThat(smtp.getReceivedMessages())
        .extracting(MimeMessage::getSubject)
        .containsExactly(
            "[harbour] Release: acme/app, tag v2.4", "[harbour] Document: sign \"Größe %s.txt\"");
    assertThat((String) smtp.getReceivedMessages()[0].getContent())
        .contains("keys code, packages, source", "/#/request/" + parts.get(1).signed().id().hex());
  }

  @Test
  void aReleaseKeepsTheHeadlineOfABatchOfCertificates() throws Exception {
    NotifyConfig config = configureMail("none");
    List<AnnouncedRequest> parts = release("code", "ca");
    Draft files = notifier.draft(config, parts.get(0), FIRST);
    Draft other = notifier.draft(config, parts.get(1), FIRST);
    String headline = "Batch: sign 1 item (Certificate): example.org";
    Notice notice = other.notice().ofRelease(headline, List.of(), Map.of(), Map.of());
    Draft certificates = new Draft(other.request(), notice, other.announcement());

    assertThat(ReleaseNotices.joined(List.of(files, certificates)).summary())
        .isEqualTo("Release: acme/app, tag v2.4; " + headline);
  }

  @Test
  void theNameOfAReleaseHidesNoRequest() throws Exception {
    NotifyConfig config = configureMail("none");
    List<AnnouncedRequest> parts = release("code", "packages");
    Draft first = notifier.draft(config, parts.get(0), FIRST);
    Draft late = notifier.draft(config, parts.get(1), FIRST);
    List<List<Object>> timers = new ArrayList<>();
    ReleaseNotices held = new ReleaseNotices(timers::add);

    assertThat(held.add(first)).isEmpty();
    assertThat(held.due(timers.get(0))).containsExactly(List.of(first));
    assertThat(ReleaseNotices.joined(List.of(first)).summary()).endsWith("1 of 2 batches");
    assertThat(held.add(late)).isEmpty();
    assertThat(held.due(timers.get(1))).containsExactly(List.of(late));

    notifier.unsent(config, List.of(first)).get(0).delivery().attempt();
    assertThat(notifier.unsent(config, List.of(first))).isEmpty();
    assertThat(notifier.unsent(config, List.of(first, late))).hasSize(1);
  }

  @Test
  void mailsOnlyTheAwaitedPeopleWhoHaveAnAddress() throws Exception {
    NotifyConfig config = configureMail("none");

    assertThat(unsent(notifier, config, REQUEST, FIRST)).hasSize(1);

    notifier.waiting(REQUEST, FIRST);

    assertThat(smtp.waitForIncomingEmail(60_000, 1)).isTrue();
    MimeMessage mail = smtp.getReceivedMessages()[0];
    assertThat(mail.getHeader("To")).containsExactly("ada@example.org");
    assertThat(mail.getSubject()).isEqualTo("[harbour] Document: sign \"Größe %s.txt\"");
    assertThat((String) mail.getContent())
        .startsWith("Document: sign \"Größe %s.txt\"")
        .contains(
            "pipeline says: \"Release 2.4\"",
            " https://console.example.org/#/request/" + ID + "\r\n",
            "countersign inbox " + ID)
        .doesNotContain("localhost");
  }

  @Test
  void mailsARefusalToTheOtherApproversAndTheRequester() throws Exception {
    configureMail("none");

    notifier.refused(
        REQUEST,
        new AnnouncedRefusal("cy", "see \"https://a.example\"", Set.of("cy"), ""),
        Set.of("ada", "bo", "cy"));

    assertThat(smtp.waitForIncomingEmail(60_000, 2)).isTrue();
    assertThat(smtp.getReceivedMessages())
        .allSatisfy(mail -> {
          assertThat(mail.getHeader("From"))
              .containsExactly("=?UTF-8?Q?Ring_M=C3=BCller?= <ring@xn--mnchen-3ya.example>");
          assertThat(mail.getSubject()).startsWith("[harbour] Refused by cy: Document");
          assertThat((String) mail.getContent())
              .contains("cy says: \"see \\\"https[:]//a[.]example", "is still open");
        })
        .extracting(mail -> mail.getHeader("To")[0])
        .containsExactlyInAnyOrder("ada@example.org", "=?UTF-8?Q?Zo=C3=AB?= <ci@example.org>");
  }

  @Test
  void namesTheJobThatAsks() throws Exception {
    Instant now = Instant.parse("2030-01-01T00:00:00Z");
    SignedRequest signed =
        new MockIssuer().job(RING.ring(), now, Map.of()).request(new byte[1], now);
    var request = new AnnouncedRequest(RING.ring(), signed, Optional.empty(), REQUEST.crl());

    unsent(notifier, configureMail("none"), request, FIRST).get(0).delivery().attempt();

    assertThat((String) smtp.getReceivedMessages()[0].getContent())
        .containsSubsequence(
            "CI repository: acme/app", "CI branch: main", "CI commit: " + MockIssuer.COMMIT);
  }

  @Test
  void keepsARequestersAddressesAndEncodedWordsInert() throws Exception {
    AnnouncedRequest request =
        request("=?UTF-8?Q?other?=", "See https://a.example or b.example/login", 600);

    unsent(notifier, configureMail("none"), request, FIRST).get(0).delivery().attempt();

    MimeMessage mail = smtp.getReceivedMessages()[0];
    assertThat(mail.getSubject()).contains("= ?UTF-8?Q?other");
    assertThat((String) mail.getContent())
        .contains("https[:]//a[.]example or b[.]example/login")
        .containsOnlyOnce("://");
  }

  @Test
  void repeatsNothingAfterARestartButStillReminds() throws Exception {
    NotifyConfig config = configureMail("none");
    Announcement reminder = new Announcement(FIRST.people(), 1, true);
    unsent(notifier, config, REQUEST, FIRST).get(0).delivery().attempt();

    try (var restarted = new ApproverNotifier(directory, "harbour", CLOCK, List.of())) {
      assertThat(unsent(restarted, config, REQUEST, FIRST)).isEmpty();
      assertThat(unsent(restarted, config, REQUEST, new Announcement(FIRST.people(), 0, false)))
          .hasSize(1);
      unsent(restarted, config, REQUEST, reminder).get(0).delivery().attempt();
      assertThat(unsent(restarted, config, REQUEST, reminder)).isEmpty();
    }
    assertThat(smtp.getReceivedMessages()[1].getSubject()).endsWith("(reminder)");
  }

  @Test
  void withoutRemindersTellsOnlyThoseWhoWereNeverTold() throws Exception {
    unsent(notifier, configureMail("none"), REQUEST, FIRST).get(0).delivery().attempt();
    configure(Files.readString(directory.resolve(NotifyConfig.FILE)) + "reminders = false");

    notifier.waiting(REQUEST, new Announcement(Map.of("ada", "ada", "cy", "cy"), 1, true));

    assertThat(smtp.waitForIncomingEmail(60_000, 2)).isTrue();
    assertThat(smtp.getReceivedMessages())
        .extracting(mail -> mail.getHeader("To")[0])
        .containsExactlyInAnyOrder("ada@example.org", "cy@example.org");
  }

  @Test
  void forgetsTheReceiptsOfExpiredRequests() {
    Receipts receipts = new Receipts(directory, Clock.offset(CLOCK, Duration.ofHours(1)));
    SignedRequest expired = request("old", "", 600).signed();

    receipts.add(expired, List.of("one"));
    receipts.add(REQUEST.signed(), List.of("two"));

    assertThat(receipts.of(expired)).isEmpty();
    assertThat(receipts.of(REQUEST.signed())).containsExactly("two");
  }

  @Test
  void sendsNothingInClearToAServerWithoutStartTls() throws Exception {
    ApproverNotifier.Message mail =
        unsent(notifier, configureMail("starttls"), REQUEST, FIRST).get(0);

    assertThatThrownBy(mail.delivery()::attempt).hasMessageContaining("STARTTLS is required");
    assertThat(smtp.getReceivedMessages()).isEmpty();
    assertThat(directory.resolve("run/notified")).doesNotExist();
  }

  @Test
  void signsEachPostAndRetriesItUnderTheSameId() throws Exception {
    BlockingQueue<Post> posts = new LinkedBlockingQueue<>();
    AtomicInteger calls = new AtomicInteger();
    HttpServer web =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
    web.createContext(
        "/",
        call -> {
          Post post =
              new Post(
                  call.getRequestHeaders(),
                  new String(call.getRequestBody().readAllBytes(), UTF_8));
          call.sendResponseHeaders(calls.getAndIncrement() == 0 ? 503 : 204, -1);
          call.close();
          posts.add(post);
        });
    web.start();
    try {
      NotifyConfig config =
          configure(
              "consoles.bo = \"http://localhost:8080\", webhook = \"http://127.0.0.1:"
                  + web.getAddress().getPort()
                  + "/hook\"");
      notifier.waiting(REQUEST, FIRST);
      Post first = posts.poll(60, TimeUnit.SECONDS);
      Post second = posts.poll(60, TimeUnit.SECONDS);

      String id = second.headers().getFirst("webhook-id");
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(WebhookSecret.of(directory), "HmacSHA256"));
      mac.update((id + "." + second.headers().getFirst("webhook-timestamp") + ".").getBytes(UTF_8));
      assertThat(first.headers().getFirst("webhook-id")).isEqualTo(id);
      assertThat(second.headers().getFirst("webhook-signature"))
          .isEqualTo(
              "v1,"
                  + Base64.getEncoder().encodeToString(mac.doFinal(second.body().getBytes(UTF_8))));
      assertThat(Json.read("test", second.body().getBytes(UTF_8), Notice.class))
          .isEqualTo(
              new Notice(
                  1,
                  "request.waiting",
                  "harbour",
                  ID,
                  "pipeline",
                  "main",
                  "Größe %s.txt",
                  "1970-01-02T00:00:01Z",
                  List.of("ada", "bo"),
                  "",
                  "Document: sign \"Größe %s.txt\"",
                  "Release 2.4",
                  Map.of(),
                  Map.of("bo", "http://localhost:8080/#/request/" + ID + "/desk"),
                  "",
                  "",
                  new NamedFile("Größe %s.txt", 5, "ab".repeat(32), "", Map.of()),
                  null,
                  null));

      try (var standby =
          new ApproverNotifier(directory.resolve("standby"), "harbour", CLOCK, List.of())) {
        unsent(standby, config, REQUEST, FIRST).get(0).delivery().attempt();
      }
      assertThat(posts.poll(60, TimeUnit.SECONDS).headers().getFirst("webhook-id")).isEqualTo(id);
    } finally {
      web.stop(0);
    }
  }

  @Test
  void reportsAllProblemsOfTheFileAtOnce() {
    assertThatThrownBy(() ->
            configure(
                """
                webhook = "ftp://example.org"
                teams = "general", consoles { ada = "http://example.org" }
                mail {
                  server { host = localhost, port = 25 }
                  security = none, user = ring, password-file = smtp.password
                  oauth { token-url = "http://example.org", client-secret-file = s }
                  from = "ring@example.org\\r\\nBcc: other@example.org"
                  to { ada = "ada", Bo = "bo@example.org" }
                }
                """))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(
            "webhook must be http",
            "teams must be http",
            "consoles.ada: need https",
            "travels in clear",
            "password-file or oauth",
            "mail.oauth.token-url must be https",
            "mail.oauth.client-id is missing",
            "mail.from must be",
            "mail.to.ada must be",
            "mail.to.Bo");
  }
}
