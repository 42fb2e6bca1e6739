package io.countersign.coordinator.http.internal.routes;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.sealed.Answer;
import io.countersign.protocol.internal.sealed.Call;
import io.countersign.protocol.internal.sealed.SealedException;
import io.countersign.protocol.internal.sealed.SealedRecipient;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Body;
import io.countersign.web.internal.Peer;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import io.countersign.web.internal.ResponseBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Serves {@code POST /v1/sealed}, by which a browser reaches the routes for cards through a web
 * server that can neither read nor alter the call. Anybody can seal a call, so the call inside is
 * checked as if it had come over a connection without a certificate.
 */
final class SealedRoutes {
  /** Answers the call inside. */
  interface CardRoutes {
    /**
     * @param onCard is told the approver's name before the answer, if their call has succeeded
     */
    CompletionStage<Reply> answer(Request call, Consumer<String> onCard);
  }

  /** Shorter bodies take no upload slot: the connection limit bounds their memory. */
  private static final int SHORT_BYTES = 32 * 1024;

  private final HttpSetup setup;
  private final SealedRecipient recipient;
  private final CardRoutes cards;
  private final ResponseBudget budget;
  private final Executor worker;

  /**
   * Separate from the slots of authenticated callers, which a stranger must not be able to take.
   */
  private final UploadSlots slots;

  SealedRoutes(
      ActorSystem<?> system,
      HttpSetup setup,
      SealedRecipient recipient,
      CardRoutes cards,
      ResponseBudget budget) {
    this.setup = setup;
    this.recipient = recipient;
    this.cards = cards;
    this.budget = budget;
    this.worker = system.dispatchers().lookup(DispatcherSelector.blocking());
    this.slots = new UploadSlots(setup.limits().bodies());
  }

  static boolean isSealed(Request request) {
    return request.segments().equals(List.of("v1", "sealed"));
  }

  CompletionStage<Reply> answer(Request request) {
    if (!request.isPost()) {
      throw Problem.methodNotAllowed("a sealed call is posted", List.of("POST"));
    }
    return body(request).thenComposeAsync(body -> open(request, body), worker);
  }

  private CompletionStage<byte[]> body(Request request) {
    HttpSetup.Limits limits = setup.limits();
    long length =
        request
            .body()
            .length()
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
        .body()
        .read(limits.bodyOctets(), limits.bodyTime())
        .whenComplete((body, failure) -> free.run());
  }

  private CompletionStage<Reply> open(Request request, byte[] sealed) {
    CompletableFuture<String> card = new CompletableFuture<>();
    try {
      return recipient
          .serve(sealed, (call, session) -> dispatch(requestOf(call, request.peer()), card))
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
  private CompletionStage<Answer> dispatch(Request call, CompletableFuture<String> card) {
    return cards
        .answer(call, card::complete)
        .thenApply(reply -> new Answer(reply.status(), reply.type(), reply.body()));
  }

  private Reply respond(byte[] call, byte[] answer, CompletableFuture<String> card) {
    Reply response = Reply.ok(Reply.BYTES, answer);
    if (!card.isDone()) {
      recipient.forget(call);
      return response;
    }
    return budget.bounded(response, card.join());
  }

  /**
   * Returns the call as a request without a certificate, whose proof counts for the connection. One
   * that HTTP could not carry becomes a request for nothing.
   */
  private static Request requestOf(Call call, Peer outer) {
    Peer peer = new Peer(outer.address(), Optional.empty(), outer::proved);
    List<Map.Entry<String, String>> headers = new ArrayList<>();
    if (!call.authorization().isEmpty()) {
      headers.add(Map.entry(AgentCalls.HEADER, call.authorization()));
    }
    headers.add(Map.entry("Content-Type", call.contentType()));
    try {
      return Request.of(call.method(), call.target(), headers, Body.of(call.body()), peer);
    } catch (IllegalArgumentException malformed) {
      return Request.of("GET", "/", List.of(), Body.of(Octets.EMPTY), peer);
    }
  }
}
