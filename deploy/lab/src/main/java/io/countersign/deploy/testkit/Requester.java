package io.countersign.deploy.testkit;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningResult;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Deadline;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorCommand.Reply;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * The client of a {@link RingTestKit}: asks the coordinator for signatures, and records requests
 * and answers in {@link DrillFiles} for later checking. Thread-safe.
 */
final class Requester {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(50);

  private final ActorSystem<?> system;
  private final RingKeys keys;
  private final Network network;
  private final DrillFiles files;
  private final Map<String, ToBeSigned> accepted = new ConcurrentHashMap<>();
  private final AtomicLong nonces = new AtomicLong();

  Requester(ActorSystem<?> system, RingKeys keys, Network network, DrillFiles files) {
    this.system = system;
    this.keys = keys;
    this.network = network;
    this.files = files;
  }

  String submit(Octets document, String mode) throws IOException, InterruptedException {
    if (!Set.of("parallel", "serial").contains(mode)) {
      throw new IllegalArgumentException("there is no mode " + mode + ": use parallel or serial");
    }
    var item =
        ToBeSigned.read(
            "document",
            keys.type().defaultAlgorithm(),
            new ByteArrayInputStream(document.toByteArray()));
    SignedRequest request = request(keys, item, mode, nonces.incrementAndGet());
    String id = request.id().hex();
    files.asked(id, document, mode, item.algorithm().label());
    Reply reply =
        ask(replyTo -> new CoordinatorCommand.Submit(request, item.content().orElse(null), replyTo))
            .orElseThrow(this::stopped);
    if (!(reply instanceof CoordinatorCommand.Accepted)) {
      throw new IllegalStateException("the coordinator did not accept the request: " + reply);
    }
    files.accepted(id);
    accepted.put(id, item);
    return id;
  }

  static SignedRequest request(RingKeys keys, ToBeSigned item, String mode, long nonce) {
    Instant now = Instant.now();
    var request =
        new SigningRequest(
            SigningRequest.VERSION,
            RingKeys.KEY,
            item.purpose(),
            item.algorithm().label(),
            mode,
            item.digest().hex(),
            item.size(),
            item.name(),
            item.content().isPresent() ? SigningRequest.FORM_CONTENT : SigningRequest.FORM_DIGEST,
            RingKeys.REQUESTER,
            now.getEpochSecond(),
            now.plus(Duration.ofDays(1)).getEpochSecond(),
            "%032x".formatted(nonce));
    IdentitySigner signer = keys.fixture().identity(RingKeys.REQUESTER);
    return SignedRequest.sign(request, signer.publicKey().serial(), signer::sign);
  }

  void awaitAll(Deadline end) throws IOException, InterruptedException {
    for (String id : accepted.keySet()) {
      await(id, end);
    }
  }

  SigningResult await(String id, Deadline end) throws IOException, InterruptedException {
    ToBeSigned item = accepted.get(id);
    if (item == null) {
      throw new IllegalArgumentException("there is no request " + id + ": use an id from submit");
    }
    while (true) {
      Optional<SigningResult> seen =
          ask(replyTo ->
                  new CoordinatorCommand.Show(
                      Octets.ofHex(id), RingKeys.REQUESTER, Duration.ZERO, replyTo))
              .map(reply -> result(id, item, reply));
      if (end.hasPassed() || seen.filter(one -> one.status().hasEnded()).isPresent()) {
        SigningResult result = seen.orElseThrow(this::stopped);
        files.told(result);
        return result;
      }
      Thread.sleep(POLL.toMillis());
    }
  }

  private SigningResult result(String id, ToBeSigned item, Reply reply) {
    if (!(reply instanceof CoordinatorCommand.Found found)) {
      throw new AssertionError("request " + id + " was accepted, but the answer now is " + reply);
    }
    Optional<Octets> signature = found.signature().map(verified -> verified.octets());
    if (signature.isPresent() && !item.isSignedBy(keys.publicKey(), signature.get())) {
      throw new AssertionError("the signature of request " + id + " does not verify");
    }
    RequestView view = found.view();
    return new SigningResult(
        new RequestStatus(id, view.state(), view.missing(), view.reason(), view.canSucceed()),
        signature);
  }

  /** Returns the reply, or empty if the coordinator is stopped. One that is busy is asked again. */
  private Optional<Reply> ask(Function<ActorRef<Reply>, CoordinatorCommand> question)
      throws InterruptedException {
    Deadline end = Deadline.after(TIMEOUT);
    while (true) {
      Optional<Reply> reply = askOnce(question);
      if (reply.filter(CoordinatorCommand.Busy.class::isInstance).isEmpty() || end.hasPassed()) {
        return reply;
      }
      Thread.sleep(POLL.toMillis());
    }
  }

  private Optional<Reply> askOnce(Function<ActorRef<Reply>, CoordinatorCommand> question)
      throws InterruptedException {
    // With the lock, no action can stop the coordinator between the question and its reply.
    synchronized (network) {
      Optional<ActorRef<CoordinatorCommand>> coordinator = network.coordinator();
      if (coordinator.isEmpty()) {
        return Optional.empty();
      }
      try {
        CompletionStage<Reply> reply =
            AskPattern.ask(coordinator.get(), question::apply, TIMEOUT, system.scheduler());
        return Optional.of(reply.toCompletableFuture().get());
      } catch (ExecutionException e) {
        throw new AssertionError("the coordinator does not answer: " + network.problems(), e);
      }
    }
  }

  private IllegalStateException stopped() {
    return new IllegalStateException("the coordinator is stopped: bring it back first");
  }
}
