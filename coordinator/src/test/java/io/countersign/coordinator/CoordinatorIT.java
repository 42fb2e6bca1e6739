package io.countersign.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.BuildDifference;
import io.countersign.coordinator.internal.notice.AnnouncedRefusal;
import io.countersign.coordinator.internal.notice.AnnouncedRequest;
import io.countersign.coordinator.internal.notice.Announcement;
import io.countersign.coordinator.internal.notice.ApprovalListener;
import io.countersign.coordinator.internal.request.BlockedRequests;
import io.countersign.coordinator.internal.request.NotableRequestViews;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Refusal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a coordinator against fake devices and agents that may be slow, silent or wrong. */
class CoordinatorIT {
  private static final byte[] DOCUMENT = "A bill of lading.".getBytes(StandardCharsets.UTF_8);
  private static final Duration TIMEOUT = Duration.ofSeconds(50);
  private static final TestRing RING = Rings.LARGE;

  private final Path folder;
  private final FakeNet net = new FakeNet(RING);
  private TestCoordinator coordinator;

  CoordinatorIT(@TempDir Path folder) {
    this.folder = folder;
    this.coordinator = start("first", PatientLimits.DEFAULT);
  }

  private TestCoordinator start(String name, CoordinatorLimits limits) {
    return TestCoordinator.start(RING, net, folder.resolve(name), limits, disk -> disk);
  }

  /** Replaces the coordinator by one that has never heard of these devices. */
  private void restartWithout(CoordinatorLimits limits, String... devices) {
    coordinator.close();
    List.of(devices).forEach(net::kill);
    coordinator = start("second", limits);
    awaitUp(5 - devices.length);
  }

  @AfterEach
  void end() {
    coordinator.close();
    net.close();
  }

  @Test
  void signsInParallelWithASignatureThatTheJdkVerifies() throws GeneralSecurityException {
    Octets id = submit("parallel");

    CoordinatorCommand.Found found = coordinator.found(id, TIMEOUT);

    assertThat(found.view().state()).isEqualTo("signed");
    assertThat(found.view().signers()).hasSize(3);
    Signature verifier = Signature.getInstance("SHA256withRSA");
    verifier.initVerify(RING.ring().key(TestRing.MAIN).orElseThrow().publicKey());
    verifier.update(DOCUMENT);
    assertThat(verifier.verify(found.signature().orElseThrow().octets().toByteArray())).isTrue();
  }

  @Test
  void signsSeriallyTheSameOctets() {
    SignedRequest parallel = request("parallel");
    coordinator.submit(parallel, DOCUMENT);
    Octets serial = submit("serial");

    assertThat(octets(coordinator.found(serial, TIMEOUT)))
        .isEqualTo(octets(coordinator.found(parallel.id(), TIMEOUT)));
  }

  @Test
  void takesTheSameRequestOnceAndAnswersTheSame() {
    SignedRequest request = request("parallel");

    assertThat(coordinator.submit(request, DOCUMENT))
        .isInstanceOf(CoordinatorCommand.Accepted.class);
    BigInteger first = octets(coordinator.found(request.id(), TIMEOUT));

    assertThat(coordinator.submit(request, DOCUMENT)).isInstanceOf(CoordinatorCommand.Found.class);
    assertThat(octets(coordinator.found(request.id(), TIMEOUT))).isEqualTo(first);
  }

  @Test
  void losesTwoOfFiveDevicesMidAttemptAndAsksNobodyAgain() {
    restartWithout(PatientLimits.DEFAULT.withVoteDeadline(Duration.ofSeconds(2)));
    ConcurrentLinkedQueue<String> asked = new ConcurrentLinkedQueue<>();
    ConcurrentLinkedQueue<Integer> attempts = new ConcurrentLinkedQueue<>();
    net.watch(message -> {
      if (message instanceof AgentProtocol.AskApproval ask) {
        asked.add(ask.agent());
      }
      if (message instanceof DeviceProtocol.Prepare prepare) {
        if (attempts.isEmpty()) {
          prepare.plan().signers().stream().limit(2).forEach(i -> net.kill("device-" + i));
        }
        attempts.add(prepare.plan().attempt());
      }
    });

    RequestView view = coordinator.found(submit("parallel"), TIMEOUT).view();

    assertThat(view.state()).isEqualTo("signed");
    assertThat(view.attempts()).isGreaterThan(1);
    assertThat(view.culprits()).isEmpty();
    assertThat(asked).doesNotHaveDuplicates();
  }

  @Test
  void namesTheDevicesThatGaveWrongPartialSignaturesAndWorksAroundThem() {
    restartWithout(PatientLimits.DEFAULT, "device-4", "device-5");
    net.devices.get("device-1").lie();
    net.devices.get("device-2").lie();

    RequestView view = signedWithSparesOnceBlamed(request("parallel"));

    assertThat(view.signers()).containsExactlyInAnyOrder("device-3", "device-4", "device-5");
    assertThat(view.culprits())
        .extracting(RequestView.CulpritView::device)
        .containsExactlyInAnyOrder("device-1", "device-2");
  }

  /** Each position in the chain is checked differently, and the request id determines the order. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void namesTheDeviceThatGaveAWrongHopAndWorksAroundIt(int place) {
    restartWithout(PatientLimits.DEFAULT, "device-4", "device-5");
    SignedRequest request = request("serial");
    String liar = "device-" + AttemptPlan.order(List.of(1, 2, 3), request.id(), 1).get(place);
    net.devices.get(liar).lie();

    RequestView view = signedWithSparesOnceBlamed(request);

    assertThat(view.signers()).hasSize(3).doesNotContain(liar);
    assertThat(view.culprits()).extracting(RequestView.CulpritView::device).containsExactly(liar);
  }

  /** Only three devices are up at first, so the first attempt cannot avoid a liar. */
  private RequestView signedWithSparesOnceBlamed(SignedRequest request) {
    coordinator.submit(request, DOCUMENT);
    awaitView(request.id(), view -> !view.culprits().isEmpty());
    net.revive("device-4");
    net.revive("device-5");
    RequestView view = coordinator.found(request.id(), TIMEOUT).view();
    assertThat(view.state()).isEqualTo("signed");
    return view;
  }

  @Test
  void worksAroundASlowDevice() {
    restartWithout(PatientLimits.DEFAULT.withVoteDeadline(Duration.ofSeconds(2)));
    net.slow("device-3", Duration.ofHours(1));

    List<RequestView> views = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      views.add(coordinator.found(submit("parallel"), TIMEOUT).view());
    }

    assertThat(views)
        .allSatisfy(view -> {
          assertThat(view.state()).isEqualTo("signed");
          assertThat(view.signers()).doesNotContain("device-3");
        });
  }

  @Test
  void waitsForDevicesAndGoesOnByItselfWhenOneReturns() {
    restartWithout(PatientLimits.DEFAULT, "device-1", "device-2", "device-3");
    Octets id = submit("parallel");
    RequestView waiting = coordinator.found(id, Duration.ofSeconds(1)).view();
    assertThat(waiting.state()).isIn("waiting-for-devices", "collecting");
    assertThat(waiting.canSucceed()).isFalse();
    assertThat(waiting.devices().text())
        .isEqualTo("devices 2 of 5 (down: device-1, device-2, device-3)");
    awaitView(id, view -> view.state().equals(RequestView.WAITING));
    BlockedRequests blocked = BlockedRequests.get(coordinator.system());
    assertThat(blocked.oldestOfEachKey())
        .singleElement()
        .matches(one -> one.request().equals(id.hex()));

    net.revive("device-2");

    assertThat(coordinator.found(id, TIMEOUT).view().state()).isEqualTo("signed");
    assertThat(blocked.oldestOfEachKey()).isEmpty();
  }

  @Test
  void refusesWhenTooManyDeclineForGood() {
    net.agents
        .values()
        .forEach(node -> node.decline(node.node().replace("agents-", "agent-") + "-1", true));

    RequestView view = coordinator.found(submit("parallel"), TIMEOUT).view();

    assertThat(view.state()).isEqualTo("refused");
    assertThat(view.reason()).contains("declined (says no)");
  }

  @Test
  void saysThatItCannotSucceedWhileTooManyDecline() {
    awaitUp(5);
    for (int i = 1; i <= 3; i++) {
      net.agents.get("agents-" + i).decline("agent-" + i + "-1", false);
    }

    RequestView view =
        awaitView(
            submit("parallel"),
            seen -> seen.people().declined().size() == 3 && seen.people().approved().size() == 7);

    assertThat(view.state()).isEqualTo("collecting");
    assertThat(view.canSucceed()).isFalse();
    assertThat(view.missing()).matches("approvers 5 of 6 \\(needs: agent-[123]-1\\)");
  }

  @Test
  void aDifferingBuildIsNotifiedAndOutlastsItsRequest() throws InterruptedException {
    BlockingQueue<String> told = new LinkedBlockingQueue<>();
    net.notified =
        new ApprovalListener() {
          @Override
          public void waiting(AnnouncedRequest request, Announcement announcement) {}

          @Override
          public void refused(
              AnnouncedRequest request, AnnouncedRefusal refusal, Set<String> people) {
            told.add(refusal.by());
          }

          @Override
          public void ended(AnnouncedRequest request, String state, String reason) {}
        };
    restartWithout(PatientLimits.DEFAULT);
    Refusal differs =
        Refusal.of(
            Refusal.Code.NOT_AUTHORIZED,
            Rebuilders.DIFFERS,
            BuildDifference.reason("app.deb", "it is longer"));
    for (int i = 1; i <= 3; i++) {
      net.agents.get("agents-" + i).declineForNow("agent-" + i + "-1", differs);
    }

    Octets id = submit("parallel");

    List<String> names = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      names.add(told.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }
    assertThat(names).containsExactlyInAnyOrder("agent-1-1", "agent-2-1", "agent-3-1");
    coordinator
        .system()
        .tell(
            new CoordinatorCommand.Cancel(
                id, TestRing.REQUESTER, coordinator.system().ignoreRef()));
    RequestView ended = awaitView(id, RequestView::over);
    assertThat(NotableRequestViews.of(List.of(ended), RING.ring(), "").differences())
        .flatMap(BuildDifference::devices)
        .containsExactly("device-1", "device-2", "device-3");
  }

  @Test
  void signsManyRequestsAtOnce() {
    awaitUp(5);
    List<SignedRequest> requests = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      requests.add(request(i % 2 == 0 ? "parallel" : "serial"));
    }
    List<CompletionStage<CoordinatorCommand.Reply>> accepted =
        requests.stream()
            .map(r ->
                coordinator.ask(
                    replyTo -> new CoordinatorCommand.Submit(r, Octets.of(DOCUMENT), replyTo)))
            .toList();
    accepted.forEach(TestCoordinator::await);

    assertThat(requests)
        .allSatisfy(
            r -> assertThat(coordinator.found(r.id(), TIMEOUT).view().state()).isEqualTo("signed"));
    Instant until = Instant.now().plus(TIMEOUT);
    while (coordinator.status().open() > 0) {
      assertThat(Instant.now()).as("no request stays open").isBefore(until);
    }
  }

  /** Documents go to agents one request at a time, and no request is lost. */
  @Test
  @Tag("slow")
  void signsAllWhenFewCopiesMayBeOnTheirWay() {
    coordinator.close();
    try (TestCoordinator small =
        TestCoordinator.start(
            RING, net, folder.resolve("copies"), PatientLimits.of(100, 600), disk -> disk)) {
      List<SignedRequest> requests = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        requests.add(request("parallel"));
      }
      requests.forEach(r ->
          assertThat(small.submit(r, DOCUMENT)).isInstanceOf(CoordinatorCommand.Accepted.class));

      assertThat(requests)
          .allSatisfy(
              r -> assertThat(small.found(r.id(), TIMEOUT).view().state()).isEqualTo("signed"));
    }
  }

  @Test
  void refusesMoreOpenRequestsThanItsBound() {
    CoordinatorLimits eight = PatientLimits.of(8, CoordinatorLimits.defaults().openContentOctets());
    net.devices.forEachName(net::kill);
    try (TestCoordinator small =
        TestCoordinator.start(RING, net, folder.resolve("small"), eight, disk -> disk)) {
      small.submit(request("parallel"), DOCUMENT);
      small.submit(request("parallel"), DOCUMENT);

      assertThat(small.submit(request("parallel"), DOCUMENT))
          .isInstanceOfSatisfying(
              CoordinatorCommand.Busy.class,
              busy ->
                  assertThat(busy.detail())
                      .isEqualTo("2 requests of operator are open, at most 2"));
    }
  }

  private RequestView awaitView(Octets id, Predicate<RequestView> wanted) {
    Instant until = Instant.now().plus(TIMEOUT);
    RequestView view;
    do {
      view = coordinator.found(id, Duration.ofMillis(50)).view();
    } while (!wanted.test(view) && Instant.now().isBefore(until));
    assertThat(view).matches(wanted);
    return view;
  }

  private void awaitUp(int devices) {
    int allAgents =
        RING.ring().parties(Role.DEVICE).stream()
            .mapToInt(p -> RING.ring().agentsOf(p.name()).size())
            .sum();
    Instant until = Instant.now().plus(TIMEOUT);
    while (Instant.now().isBefore(until)) {
      long up = coordinator.status().devices().stream().filter(d -> d.state().equals("up")).count();
      long agents =
          coordinator.status().agents().stream().filter(a -> a.state().equals("up")).count();
      if (up == devices && agents == allAgents) {
        return;
      }
    }
    throw new AssertionError("not " + devices + " devices up: " + coordinator.status().devices());
  }

  private SignedRequest request(String mode) {
    return RING.request(DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, mode, Instant.now());
  }

  private Octets submit(String mode) {
    SignedRequest request = request(mode);
    assertThat(coordinator.submit(request, DOCUMENT))
        .isInstanceOf(CoordinatorCommand.Accepted.class);
    return request.id();
  }

  private static BigInteger octets(CoordinatorCommand.Found found) {
    return new BigInteger(1, found.signature().orElseThrow().octets().toByteArray());
  }
}
