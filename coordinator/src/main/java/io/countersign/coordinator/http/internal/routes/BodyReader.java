package io.countersign.coordinator.http.internal.routes;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Body;
import io.countersign.web.internal.BodyException;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads JSON request bodies, with limits on size, time and concurrent uploads. Thread-safe. */
final class BodyReader {
  private static final int PARTS = 4;

  /** A body of up to this size needs no upload slot if it comes right behind its head. */
  private static final int SHORT_BYTES = 16 * 1024;

  /** The time that such a body gets when no slot is free. */
  private static final Duration RIGHT_BEHIND = Duration.ofMillis(500);

  /** The further bytes that a submission may have for the largest CRL, in base64. */
  private static final long CRL_BYTES = (LargeContent.MAX_BYTES + 2L) / 3 * 4;

  private static final Duration CRL_TIME = Duration.ofSeconds(60);

  /** Submissions over the ordinary limit that may arrive at once, each from another requester. */
  private static final int CRL_UPLOADS = 2;

  private record Uploader(String name, boolean isCard) {}

  private final UploadSlots crlSlots = new UploadSlots(CRL_UPLOADS);
  private final ActorSystem<?> system;
  private final HttpSetup.Limits limits;
  private final UploadSlots slots;
  private final Ring ring;

  BodyReader(ActorSystem<?> system, HttpSetup setup) {
    this.system = system;
    this.limits = setup.limits();
    this.slots = new UploadSlots(limits.bodies());
    this.ring = setup.ring();
  }

  /**
   * Returns the upload limit per requester. If there are several, each leaves a quarter for the
   * others. All cards without a certificate count as one more.
   */
  private int maxPerRequester() {
    boolean shared =
        ring.parties(Role.REQUESTER).size() > 1
            || Feature.CARD_CONNECTIONS.in(ring.formatVersion());
    return limits.bodies() - (shared ? limits.bodies() / PARTS : 0);
  }

  /**
   * Parses the body as the given type.
   *
   * @return fails with {@link Problem} {@code bad-request} if it is malformed, and with {@link
   *     BodyException} if it is too large or too slow
   * @throws Problem {@code unsupported-media-type}, {@code too-large} or {@code busy}
   */
  <T> CompletionStage<T> read(Request request, Class<T> form) {
    return read(request, Optional.empty(), form);
  }

  /**
   * Like {@link #read(Request, Class)}.
   *
   * @param card the authenticated approver, if their card is the call's only credential
   */
  <T> CompletionStage<T> read(Request request, Optional<String> card, Class<T> form) {
    requireJson(request);
    if (form.equals(SubmitBody.class) && mayBeLargeCrl(request)) {
      return largeCrl(request).thenApply(form::cast);
    }
    return whole(request, card).thenApply(body -> parsed(body, form));
  }

  /**
   * Returns true if the declared length is too much for anything but a CRL, and a key signs CRLs.
   */
  private boolean mayBeLargeCrl(Request request) {
    long length = request.body().length().orElse(0);
    return length > limits.bodyOctets() && length <= limits.bodyOctets() + CRL_BYTES && signsCrls();
  }

  private boolean signsCrls() {
    return ring.keys().stream()
        .anyMatch(key -> key.record().purposes().contains(ContentKind.CRL.purpose()));
  }

  private CompletionStage<SubmitBody> largeCrl(Request request) {
    long most = limits.bodyOctets() + CRL_BYTES;
    Runnable free = crlSlots.forRequester(uploader(request).name(), 1);
    return request
        .body()
        .read(most, CRL_TIME)
        .thenApplyAsync(
            body -> requireCrl(parsed(body, SubmitBody.class), body.length),
            system.dispatchers().lookup(DispatcherSelector.blocking()))
        .whenComplete((body, failure) -> free.run());
  }

  /** Requires that only a CRL takes the body over the ordinary limit. */
  private SubmitBody requireCrl(SubmitBody body, long length) {
    long content = body.content().map(Octets::length).orElse(0);
    try {
      if (length - content / 3 * 4 <= limits.bodyOctets()
          && LargeContent.applies(SignedRequest.again(body.request()).purpose(), content)) {
        return body;
      }
    } catch (EvidenceException e) {
      throw Problem.refused(e, Optional.empty());
    }
    throw tooLarge();
  }

  Problem tooLarge() {
    return Problem.tooLarge(
        "the body is over "
            + limits.bodyOctets()
            + " bytes"
            + (signsCrls()
                ? "; only a request for a CRL of up to 8 MiB may have more, if it states its"
                    + " Content-Length"
                : ""));
  }

  Problem tooSlow() {
    return Problem.slowBody("the body did not arrive within " + limits.bodyTime());
  }

  /** Rejects other media types, and compressed bodies because their real size is unknown. */
  private static void requireJson(Request request) {
    request
        .header("Content-Encoding")
        .filter(encoding -> !encoding.equalsIgnoreCase("identity"))
        .ifPresent(encoding -> {
          throw Problem.unsupportedMediaType(
              "the body must not be compressed, got " + Name.printable(encoding));
        });
    if (!request.mediaType().equals(Reply.JSON)) {
      throw Problem.unsupportedMediaType(
          "the body must be application/json, got " + Name.printable(request.mediaType()));
    }
  }

  private CompletionStage<byte[]> whole(Request request, Optional<String> card) {
    Body body = request.body();
    if (body.length().orElse(0) > limits.bodyOctets()) {
      throw tooLarge();
    }
    Runnable free;
    try {
      free = takeSlot(request, card);
    } catch (Problem busy) {
      if (body.length().orElse(Long.MAX_VALUE) > SHORT_BYTES) {
        throw busy;
      }
      return body.read(SHORT_BYTES, RIGHT_BEHIND)
          .exceptionallyCompose(late -> CompletableFuture.failedFuture(busy));
    }
    return body.read(limits.bodyOctets(), limits.bodyTime())
        .whenComplete((bytes, failure) -> free.run());
  }

  private Runnable takeSlot(Request request, Optional<String> card) {
    Uploader from = card.map(name -> new Uploader(name, true)).orElseGet(() -> uploader(request));
    return from.isCard()
        ? slots.forCard(from.name(), maxPerRequester())
        : slots.forRequester(from.name(), maxPerRequester());
  }

  /** Returns the call with its body counted against an authenticated requester's quota. */
  static Request ofRequester(Request request, String name) {
    return request.withNote(new Uploader(name, false));
  }

  /** Returns the call with its body counted against an authenticated card's quota. */
  static Request ofCard(Request request, String name) {
    return request.withNote(new Uploader(name, true));
  }

  private Uploader uploader(Request request) {
    return request
        .note(Uploader.class)
        .orElseGet(() -> new Uploader(ClientIdentity.name(request, ring), false));
  }

  private static <T> T parsed(byte[] body, Class<T> form) {
    try {
      return Json.read("body", body, form);
    } catch (EvidenceException e) {
      throw Problem.badRequest(String.valueOf(e.getMessage()));
    }
  }
}
