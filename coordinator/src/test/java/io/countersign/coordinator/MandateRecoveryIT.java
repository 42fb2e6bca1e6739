package io.countersign.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.journal.FaultyStore;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests batches and grants across the actors of a coordinator, and across its restart. */
class MandateRecoveryIT {
  private static final TestRing RING = Rings.SMALL;
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private final MandateSamples samples = new MandateSamples(RING, Instant.now());

  @Test
  void aLateEndOutlastsARestartWhileTheDevicesAreDown(@TempDir Path folder) {
    Mandate grant = samples.grant(3);
    CompletableFuture<DeviceProtocol.Veto> veto = new CompletableFuture<>();
    try (FakeNet net = new FakeNet(RING)) {
      net.devices.forEachName(net::kill);
      try (TestCoordinator first = TestCoordinator.start(RING, net, folder)) {
        first.submit(grant.parent(), grant.content().toByteArray());
        TestCoordinator.await(
            first.ask(
                to -> new CoordinatorCommand.Cancel(grant.parent().id(), TestRing.REQUESTER, to)));
        assertThat(end(first, grant, TestRing.REQUESTER))
            .isInstanceOf(CoordinatorCommand.Found.class);
      }
      net.watch(message -> {
        if (message instanceof DeviceProtocol.Veto sent) {
          veto.complete(sent);
        }
      });
      net.devices.forEachName(net::revive);
      try (TestCoordinator second = TestCoordinator.start(RING, net, folder)) {
        second.status();
        assertThat(veto)
            .succeedsWithin(TIMEOUT)
            .extracting(DeviceProtocol.Veto::request)
            .isEqualTo(grant.parent().id());
      }
    }
  }

  @Test
  void aLateEndThatCannotBeStoredIsNotConfirmed(@TempDir Path folder) throws IOException {
    Mandate grant = samples.grant(3);
    try (FakeNet net = new FakeNet(RING);
        TestCoordinator coordinator = TestCoordinator.start(RING, net, folder)) {
      coordinator.submit(grant.parent(), grant.content().toByteArray());
      TestCoordinator.await(
          coordinator.ask(
              to -> new CoordinatorCommand.Cancel(grant.parent().id(), TestRing.REQUESTER, to)));
      Path journal =
          Path.of(coordinator.system().settings().config().getString("countersign.journal.dir"));
      assertThat(journal).startsWith(folder);
      Files.createFile(Files.createDirectories(journal.resolve("ca")).resolve("vetoes"));

      assertThat(end(coordinator, grant, TestRing.REQUESTER))
          .isInstanceOf(CoordinatorCommand.Unwritable.class);
    }
  }

  @Test
  void racingUsesShareTheSlotsOfAGrantAndResumeAfterARestart(@TempDir Path folder) {
    Mandate grant = samples.grant(3);
    List<Integer> accepted = new ArrayList<>();
    Map<Octets, Integer> slots = new ConcurrentHashMap<>();
    CompletableFuture<DeviceProtocol.Veto> veto = new CompletableFuture<>();
    try (FakeNet net = new FakeNet(RING)) {
      net.devices.forEachName(net::kill);
      try (TestCoordinator first = TestCoordinator.start(RING, net, folder)) {
        first.submit(grant.parent(), grant.content().toByteArray());
        awaitApproval(first, grant);
        List<CompletionStage<CoordinatorCommand.Reply>> replies =
            IntStream.range(0, 8).mapToObj(n -> use(first, grant, n, n)).toList();
        for (int n = 0; n < replies.size(); n++) {
          CoordinatorCommand.Reply reply = TestCoordinator.await(replies.get(n));
          if (reply instanceof CoordinatorCommand.Accepted) {
            accepted.add(n);
          } else {
            assertThat(check(reply)).isEqualTo("mandate:used-up");
          }
        }
        assertThat(accepted).hasSize(3);
      }

      net.watch(message -> {
        if (message instanceof DeviceProtocol.PrepareUse prepare) {
          slots.put(prepare.prepare().request(), prepare.use().slot());
        } else if (message instanceof DeviceProtocol.Veto sent) {
          veto.complete(sent);
        }
      });
      net.devices.forEachName(net::revive);
      try (TestCoordinator second = TestCoordinator.start(RING, net, folder)) {
        for (int n : accepted) {
          assertThat(second.found(samples.use(grant, n, n).id(), TIMEOUT).signature()).isPresent();
        }
        assertThat(slots.values()).containsExactlyInAnyOrder(0, 1, 2);
        assertThat(check(TestCoordinator.await(use(second, grant, 20, 20))))
            .isEqualTo("mandate:used-up");
        assertThat(TestCoordinator.await(use(second, grant, accepted.get(0), 21)))
            .isInstanceOf(CoordinatorCommand.Accepted.class);

        String statement = samples.end(grant);
        TestCoordinator.await(
            second.ask(to ->
                new CoordinatorCommand.EndMandate(
                    grant.parent().id(), TestRing.REQUESTER, statement, to)));
        assertThat(TestCoordinator.await(veto).dissent()).isEqualTo(statement);
        assertThat(check(TestCoordinator.await(use(second, grant, accepted.get(0), 22))))
            .isEqualTo("mandate:ended");
      }
    }
  }

  @Test
  void anEndReachesAGrantThatIsStillToBeRecovered(@TempDir Path folder) {
    Mandate grant = samples.grant(3);
    try (FakeNet net = new FakeNet(RING)) {
      try (TestCoordinator first = TestCoordinator.start(RING, net, folder)) {
        first.submit(grant.parent(), grant.content().toByteArray());
      }
      try (TestCoordinator second = TestCoordinator.start(RING, net, folder)) {
        CoordinatorCommand.Reply reply = end(second, grant, TestRing.REQUESTER);
        assertThat(((CoordinatorCommand.Found) reply).view().reason())
            .isEqualTo("its requester ended it");

        Mandate other = samples.grant(4);
        second.submit(other.parent(), other.content().toByteArray());
        assertThat(end(second, other, "stranger")).isInstanceOf(CoordinatorCommand.NotFound.class);
        assertThat(second.found(other.parent().id(), Duration.ZERO).view().over()).isFalse();
      }
    }
  }

  @Test
  void theEndOfACancelledGrantStillReachesTheDevices(@TempDir Path folder) {
    Mandate grant = samples.grant(3);
    CompletableFuture<DeviceProtocol.Veto> veto = new CompletableFuture<>();
    try (FakeNet net = new FakeNet(RING);
        TestCoordinator coordinator = TestCoordinator.start(RING, net, folder)) {
      net.watch(message -> {
        if (message instanceof DeviceProtocol.Veto sent) {
          veto.complete(sent);
        }
      });
      coordinator.submit(grant.parent(), grant.content().toByteArray());
      TestCoordinator.await(
          coordinator.ask(
              to -> new CoordinatorCommand.Cancel(grant.parent().id(), TestRing.REQUESTER, to)));

      end(coordinator, grant, TestRing.REQUESTER);

      assertThat(TestCoordinator.await(veto).request()).isEqualTo(grant.parent().id());
    }
  }

  @Test
  void anEndOvertakesTheUsesThatWait(@TempDir Path folder) {
    Mandate grant = samples.grant(20);
    AtomicBoolean stalls = new AtomicBoolean();
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    try (FakeNet net = new FakeNet(RING);
        TestCoordinator coordinator =
            TestCoordinator.start(
                RING,
                net,
                folder,
                PatientLimits.DEFAULT,
                disk ->
                    new FaultyStore(
                        disk,
                        step -> {
                          if (stalls.get()) {
                            resumed.join();
                          }
                        }),
                new TestLog(folder.resolve("log")))) {
      coordinator.submit(grant.parent(), grant.content().toByteArray());
      awaitApproval(coordinator, grant);
      stalls.set(true);
      var uses = IntStream.range(0, 20).mapToObj(n -> use(coordinator, grant, n, n)).toList();
      CompletionStage<CoordinatorCommand.Reply> end =
          coordinator.ask(to ->
              new CoordinatorCommand.EndMandate(
                  grant.parent().id(), TestRing.REQUESTER, samples.end(grant), to));
      coordinator.status(); // The guardian has now passed on all calls.
      resumed.complete(true);

      TestCoordinator.await(end);
      assertThat(uses.subList(1, 20))
          .allMatch(use -> TestCoordinator.await(use) instanceof CoordinatorCommand.NotTaken);
    }
  }

  @Test
  void aFloodReachesSilentDevicesOnlyAsFarAsTheFirstWindow(@TempDir Path folder) {
    Mandate grant = samples.grant(20);
    try (FakeNet net = new FakeNet(RING);
        TestCoordinator coordinator =
            TestCoordinator.start(
                RING,
                net,
                folder,
                PatientLimits.DEFAULT,
                disk -> disk,
                new TestLog(folder.resolve("log")))) {
      coordinator.submit(grant.parent(), grant.content().toByteArray());
      awaitApproval(coordinator, grant);
      TestCoordinator.await(use(coordinator, grant, 0, 0));
      assertThat(coordinator.found(samples.use(grant, 0, 0).id(), TIMEOUT).signature()).isPresent();
      net.devices.forEachName(net::kill);

      IntStream.range(1, 20).forEach(n -> TestCoordinator.await(use(coordinator, grant, n, n)));

      assertThat(
              IntStream.range(1, 20)
                  .mapToObj(
                      n -> coordinator.found(samples.use(grant, n, n).id(), Duration.ZERO).view())
                  .filter(view -> view.attempts() > 0)
                  .count())
          .isEqualTo(8);
    }
  }

  private CoordinatorCommand.Reply end(
      TestCoordinator coordinator, Mandate grant, String requester) {
    return TestCoordinator.await(
        coordinator.ask(to ->
            new CoordinatorCommand.EndMandate(
                grant.parent().id(), requester, samples.end(grant), to)));
  }

  private static void awaitApproval(TestCoordinator coordinator, Mandate mandate) {
    String state = "";
    for (int tries = 0; tries < 400 && !state.equals(RequestView.APPROVED); tries++) {
      state = coordinator.found(mandate.parent().id(), Duration.ofMillis(100)).view().state();
    }
    assertThat(state).isEqualTo(RequestView.APPROVED);
  }

  private CompletionStage<CoordinatorCommand.Reply> use(
      TestCoordinator coordinator, Mandate grant, int document, long unique) {
    SignedRequest use = samples.use(grant, document, unique);
    return coordinator.ask(to ->
        new CoordinatorCommand.SubmitUse(
            use, MandateSamples.document(document), grant.parent().id(), OptionalInt.empty(), to));
  }

  private static String check(CoordinatorCommand.Reply reply) {
    return ((CoordinatorCommand.NotTaken) reply).why().check();
  }

  @Test
  void noRestartLetsAnEntryOfASignedSliceBeSignedAgain(@TempDir Path folder) {
    Mandate batch = samples.batch(5);
    Octets id = batch.parent().id();
    SignedRequest order = samples.order(batch, 0, 0, 1, 2);
    Path live = folder.resolve("live");
    AtomicBoolean copies = new AtomicBoolean();
    List<Path> crashes = new CopyOnWriteArrayList<>();
    FaultyStore.Fault copy =
        step -> {
          if (step == FaultyStore.Step.BEFORE_WRITE && copies.get()) {
            Path crash = folder.resolve("crash-" + crashes.size());
            try (Stream<Path> files = Files.walk(live)) {
              for (Path file : files.toList()) {
                Files.copy(file, crash.resolve(live.relativize(file)));
              }
            }
            crashes.add(crash);
          }
        };
    try (FakeNet net = new FakeNet(RING)) {
      try (TestCoordinator first =
          TestCoordinator.start(
              RING, net, live, PatientLimits.DEFAULT, disk -> new FaultyStore(disk, copy))) {
        first.submit(batch.parent(), batch.content().toByteArray());
        awaitApproval(first, batch);
        copies.set(true);
        TestCoordinator.await(
            first.ask(to ->
                new CoordinatorCommand.SubmitUse(
                    order, MandateSamples.content(0, 1, 2), id, OptionalInt.of(0), to)));
        assertThat(first.found(order.id(), TIMEOUT).signature()).isPresent();
        first.found(id, Duration.ofSeconds(1));
      }
      int withOrder = 0;
      SignedRequest alone = samples.use(batch, 1, 1);
      for (Path crash : crashes) {
        try (TestCoordinator next = TestCoordinator.start(RING, net, crash)) {
          // A burst, so that some arrive while the journal is being read.
          var replies =
              IntStream.range(0, 2000)
                  .mapToObj(_ -> {
                    LockSupport.parkNanos(200_000);
                    return next.ask(to ->
                        new CoordinatorCommand.SubmitUse(
                            alone, MandateSamples.document(1), id, OptionalInt.of(1), to));
                  })
                  .toList();
          if (next.show(order.id(), Duration.ZERO) instanceof CoordinatorCommand.NotFound) {
            continue; // The crash came before the order was stored.
          }
          withOrder++;
          assertThat(replies)
              .noneMatch(
                  reply -> TestCoordinator.await(reply) instanceof CoordinatorCommand.Accepted);
          assertThat(next.found(order.id(), TIMEOUT).signature()).isPresent();
        }
      }
      assertThat(withOrder).isGreaterThan(1);
    }
  }
}
