package io.countersign.coordinator.http;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.scaladsl.model.IllegalUriException;
import io.countersign.coordinator.http.internal.Listener;
import io.countersign.coordinator.http.internal.ResponseBudget;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.sealed.Answer;
import io.countersign.protocol.internal.sealed.Call;
import io.countersign.protocol.internal.sealed.SealedException;
import io.countersign.protocol.internal.sealed.SealedRecipient;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Serves {@code POST /v1/sealed}, by which a browser reaches the routes for cards through a web
 * server that can neither read nor alter the call. Anybody can seal a call, so the call inside is
 * checked as if it had come over a connection without a certificate.
 */
final class SealedRoutes {
  /** Marks the answer to a sealed call of an approver, with their name. */
  static final AttributeKey<String> CARD = AttributeKey.create("card", String.class);

  /** Shorter bodies take no upload slot: the connection limit bounds their memory. */
  private static final int SHORT_BYTES = 32 * 1024;

  private final ActorSystem<?> system;
  private final HttpSetup setup;
  private final SealedRecipient recipient;
  private final HttpApi.Answers cards;
  private final ResponseBudget budget;
  private final Executor worker;

  /**
   * Separate from the slots of authenticated callers, which a stranger must not be able to take.
   */
  private final UploadSlots slots;

  /**
   * @param cards answers the call inside, and marks the answer with {@link #CARD}
   */
  SealedRoutes(
      ActorSystem<?> system,
      HttpSetup setup,
      SealedRecipient recipient,
      HttpApi.Answers cards,
      ResponseBudget budget) {
    this.system = system;
    this.setup = setup;
    this.recipient = recipient;
    this.cards = cards;
    this.budget = budget;
    this.worker = system.dispatchers().lookup(DispatcherSelector.blocking());
    this.slots = new UploadSlots(setup.limits().bodies());
  }

  static boolean isSealed(HttpRequest request) {
    return Routes.segments(request).equals(List.of("v1", "sealed"));
  }

  CompletionStage<HttpResponse> answer(HttpRequest request) {
    if (!request.method().equals(HttpMethods.POST)) {
      throw Problem.methodNotAllowed("a sealed call is posted", List.of("POST"));
    }
    return body(request).thenComposeAsync(body -> open(request, body.getData().toArray()), worker);
  }

  private CompletionStage<HttpEntity.Strict> body(HttpRequest request) {
    HttpSetup.Limits limits = setup.limits();
    long length =
        request
            .entity()
            .getContentLengthOption()
            .orElseThrow(() -> Problem.badRequest("a sealed call must state its Content-Length"));
    if (length > limits.bodyOctets()) {
      throw Problem.tooLarge("the body is over " + limits.bodyOctets() + " bytes");
    }
    Runnable free =
        length <= SHORT_BYTES
            ? () -> {}
            : slots.forRequester(
                ClientIdentity.name(request, setup.ring()), Math.max(1, limits.bodies() / 4));
    return request
        .entity()
        .toStrict(limits.bodyTime().toMillis(), limits.bodyOctets(), system)
        .whenComplete((body, failure) -> free.run());
  }

  private CompletionStage<HttpResponse> open(HttpRequest request, byte[] sealed) {
    CompletableFuture<String> card = new CompletableFuture<>();
    try {
      return recipient
          .serve(
              sealed, (call, session) -> dispatch(Listener.within(request, requestOf(call)), card))
          .thenApply(answer -> respond(sealed, answer, card));
    } catch (SealedException e) {
      String detail = String.valueOf(e.getMessage());
      throw e.check().equals(SealedException.BUSY)
          ? Problem.busy(detail, Duration.ofMinutes(1))
          : Problem.refused(new EvidenceException(e.check(), detail), Optional.empty());
    }
  }

  /**
   * @param card is completed before the answer if the call was an approver's
   */
  private CompletionStage<Answer> dispatch(HttpRequest call, CompletableFuture<String> card) {
    return cards
        .to(call)
        .thenCompose(
            response -> {
              response.getAttribute(CARD).ifPresent(card::complete);
              return response
                  .entity()
                  .toStrict(setup.limits().answer().toMillis(), system)
                  .thenApply(
                      body ->
                          new Answer(
                              response.status().intValue(),
                              body.getContentType().toString(),
                              Octets.of(body.getData().toArrayUnsafe())));
            });
  }

  private HttpResponse respond(byte[] call, byte[] answer, CompletableFuture<String> card) {
    HttpResponse response =
        HttpResponse.create().withEntity(ContentTypes.APPLICATION_OCTET_STREAM, answer);
    if (!card.isDone()) {
      recipient.forget(call);
      return response;
    }
    return budget.bounded(response, card.join()).addAttribute(CARD, card.join());
  }

  /** Returns the call as a request. One that HTTP could not carry becomes a request for nothing. */
  private static HttpRequest requestOf(Call call) {
    try {
      HttpRequest request =
          HttpRequest.create(call.target())
              .withMethod(
                  HttpMethods.lookup(call.method()).orElseThrow(IllegalArgumentException::new));
      if (!call.authorization().isEmpty()) {
        request = request.addHeader(RawHeader.create(AgentCalls.HEADER, call.authorization()));
      }
      return call.body().length() == 0
          ? request
          : request.withEntity(ContentTypes.parse(call.contentType()), call.body().toByteArray());
    } catch (IllegalArgumentException | IllegalUriException malformed) {
      return HttpRequest.create("/");
    }
  }
}
