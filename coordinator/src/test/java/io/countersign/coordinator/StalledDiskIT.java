package io.countersign.coordinator;

import static io.countersign.coordinator.TestCoordinator.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AskPattern;
import io.countersign.coordinator.CoordinatorCommand.Busy;
import io.countersign.coordinator.CoordinatorCommand.Found;
import io.countersign.coordinator.CoordinatorCommand.NotFound;
import io.countersign.coordinator.CoordinatorCommand.Reply;
import io.countersign.coordinator.CoordinatorCommand.TokenReply;
import io.countersign.coordinator.journal.FaultyStore;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a coordinator that gets many calls while it waits for its disk (I6). */
class StalledDiskIT {
  private static final byte[] DOCUMENT = {1, 2, 3};
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final int PER_CALLER = 512;

  /** More than Akka's stashes hold. */
  private static final int CALLS = 5000;

  private final FakeNet net = new FakeNet(Rings.SMALL);
  private final SignedRequest request =
      Rings.SMALL.request(
          DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());
  private final AtomicBoolean stallsNextWrite = new AtomicBoolean();
  private final CompletableFuture<Boolean> stalled = new CompletableFuture<>();
  private final CompletableFuture<Boolean> writeSucceeds = new CompletableFuture<>();
  private TestLog log;
  private TestCoordinator coordinator;

  @BeforeEach
  void acceptARequest(@TempDir Path folder) {
    log = new TestLog(folder.resolve("log"));
    net.agentsSilent(true);
    coordinator =
        TestCoordinator.start(
            Rings.SMALL,
            net,
            folder,
            CoordinatorLimits.defaults(),
            disk -> new FaultyStore(disk, this::fault),
            log);
    assertThat(coordinator.submit(request, DOCUMENT))
        .isInstanceOf(CoordinatorCommand.Accepted.class);
  }

  @AfterEach
  void end() {
    log.letGo();
    writeSucceeds.complete(true);
    coordinator.close();
    net.close();
  }

  @Test
  void answersEveryCallThatWaitedForTheJournal() {
    stallJournal(this::cancel);
    var polls = many(i -> poll("caller-" + i));

    writeSucceeds.complete(true);

    assertThat(polls).allMatch(poll -> await(poll) instanceof NotFound);
    assertThat(state(poll(TestRing.REQUESTER))).isEqualTo("refused");
  }

  @Test
  void answersEveryCallThatWaitedForTheAuditLog() throws InterruptedException {
    log.hold();
    var cancel = cancel();
    log.awaitHeld();
    var polls = many(i -> poll("caller-" + i));

    log.letGo();

    assertThat(polls).allMatch(poll -> await(poll) instanceof NotFound);
    assertThat(state(cancel)).isEqualTo("refused");
  }

  @Test
  void answersEveryCallThatWaitedForARecoveryAndSigns() {
    stallJournal(() -> net.agentsSilent(false));
    var polls = many(i -> poll("caller-" + i));

    writeSucceeds.complete(false);

    assertThat(polls).allMatch(poll -> await(poll) instanceof NotFound);
    assertThat(coordinator.found(request.id(), TIMEOUT).view().state()).isEqualTo("signed");
  }

  @Test
  void answersEveryTokenChangeThatWaited() {
    Octets hash = Octets.of(new byte[32]);
    var make =
        new TokenQuestion.Make(
            TestRing.REQUESTER, "build", hash, hash, TokenView.READ, Duration.ofHours(1));
    stallJournal(() -> askTokens(make));
    var changes = many(i -> askTokens(new TokenQuestion.End("caller-" + i, "none")));

    writeSucceeds.complete(true);

    assertThat(changes).noneMatch(change -> await(change) instanceof Busy);
  }

  @Test
  void refusesOnlyTheCallsBeyondOneCallersLimitAndAtOnce() {
    stallJournal(this::cancel);
    var polls = many(i -> poll(TestRing.REQUESTER));
    var otherCaller = poll("another");
    var otherKind = cancel();
    assertThat(polls.subList(PER_CALLER, CALLS)).allMatch(poll -> await(poll) instanceof Busy);
    assertThat(await(poll(TestRing.REQUESTER))).isInstanceOf(Busy.class);

    writeSucceeds.complete(true);

    assertThat(polls.subList(0, PER_CALLER)).allMatch(poll -> await(poll) instanceof Found);
    assertThat(await(otherCaller)).isInstanceOf(NotFound.class);
    assertThat(state(otherKind)).isEqualTo("refused");
    assertThat(state(poll(TestRing.REQUESTER))).isEqualTo("refused");
  }

  private void stallJournal(Runnable write) {
    stallsNextWrite.set(true);
    write.run();
    await(stalled);
  }

  private void fault(FaultyStore.Step step) throws IOException {
    if (step == FaultyStore.Step.WITHIN_WRITE && stallsNextWrite.getAndSet(false)) {
      stalled.complete(true);
      if (!writeSucceeds.join()) {
        throw new IOException("No space left on device");
      }
    }
  }

  /** Returns once the guardian has passed on all calls. */
  private <T> List<CompletionStage<T>> many(IntFunction<CompletionStage<T>> call) {
    List<CompletionStage<T>> calls = IntStream.range(0, CALLS).mapToObj(call).toList();
    assertThat(coordinator.status().open()).isOne();
    return calls;
  }

  private CompletionStage<Reply> poll(String caller) {
    return coordinator.ask(
        to -> new CoordinatorCommand.Show(request.id(), caller, Duration.ZERO, to));
  }

  private CompletionStage<Reply> cancel() {
    return coordinator.ask(
        to -> new CoordinatorCommand.Cancel(request.id(), TestRing.REQUESTER, to));
  }

  private CompletionStage<TokenReply> askTokens(TokenQuestion question) {
    return AskPattern.ask(
        coordinator.system(),
        (ActorRef<TokenReply> to) -> new CoordinatorCommand.AskTokens(question, to),
        TIMEOUT,
        coordinator.system().scheduler());
  }

  private static String state(CompletionStage<Reply> reply) {
    return ((Found) await(reply)).view().state();
  }
}
