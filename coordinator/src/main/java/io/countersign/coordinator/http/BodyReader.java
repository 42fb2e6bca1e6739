package io.countersign.coordinator.http;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.MediaTypes;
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
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads JSON request bodies, with limits on size, time and concurrent uploads. Thread-safe. */
final class BodyReader {
  private static final int PARTS = 4;

  /** Larger bodies are parsed and checked off the transport's thread. */
  private static final int SHORT_BYTES = 16 * 1024;

  /** The further bytes that a submission may have for the largest CRL, in base64. */
  private static final long CRL_BYTES = (LargeContent.MAX_BYTES + 2L) / 3 * 4;

  private static final Duration CRL_TIME = Duration.ofSeconds(60);

  /** Submissions over the ordinary limit that may arrive at once, each from another requester. */
  private static final int CRL_UPLOADS = 2;

  private static final AttributeKey<Uploader> UPLOADER =
      AttributeKey.create("uploader", Uploader.class);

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
   * @return fails with {@link Problem} {@code bad-request} if it is malformed, and as {@code
   *     toStrict} does if it is too large or too slow
   * @throws Problem {@code unsupported-media-type}, {@code too-large} or {@code busy}
   */
  <T> CompletionStage<T> read(HttpRequest request, Class<T> form) {
    return read(request, Optional.empty(), form);
  }

  /**
   * Like {@link #read(HttpRequest, Class)}.
   *
   * @param card the authenticated approver, if their card is the call's only credential
   */
  <T> CompletionStage<T> read(HttpRequest request, Optional<String> card, Class<T> form) {
    requireJson(request);
    if (form.equals(SubmitBody.class) && mayBeLargeCrl(request)) {
      return largeCrl(request).thenApply(form::cast);
    }
    return whole(request, card).thenApply(body -> parsed(body, form));
  }

  /**
   * Returns true if the declared length is too much for anything but a CRL, and a key signs CRLs.
   */
  private boolean mayBeLargeCrl(HttpRequest request) {
    long length = request.entity().getContentLengthOption().orElse(0);
    return length > limits.bodyOctets() && length <= limits.bodyOctets() + CRL_BYTES && signsCrls();
  }

  private boolean signsCrls() {
    return ring.keys().stream()
        .anyMatch(key -> key.record().purposes().contains(ContentKind.CRL.purpose()));
  }

  private CompletionStage<SubmitBody> largeCrl(HttpRequest request) {
    long most = limits.bodyOctets() + CRL_BYTES;
    Runnable free = crlSlots.forRequester(uploader(request).name(), 1);
    return request
        .entity()
        .withSizeLimit(most)
        .toStrict(CRL_TIME.toMillis(), most, system)
        .thenApplyAsync(
            body -> requireCrl(parsed(body, SubmitBody.class), body.getData().length()),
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

  /** Discards the body of an operation that takes none. */
  void ignore(HttpRequest request) {
    request.discardEntityBytes(system);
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
  private static void requireJson(HttpRequest request) {
    request
        .getHeader("Content-Encoding")
        .filter(header -> !header.value().equalsIgnoreCase("identity"))
        .ifPresent(
            header -> {
              throw Problem.unsupportedMediaType(
                  "the body must not be compressed, got " + Name.printable(header.value()));
            });
    ContentType type = request.entity().getContentType();
    if (!type.mediaType().equals(MediaTypes.APPLICATION_JSON)) {
      throw Problem.unsupportedMediaType(
          "the body must be application/json, got " + Name.printable(type.toString()));
    }
  }

  private CompletionStage<HttpEntity.Strict> whole(HttpRequest request, Optional<String> card) {
    if (request.entity().getContentLengthOption().orElse(0) > limits.bodyOctets()) {
      throw tooLarge();
    }
    if (request.entity() instanceof HttpEntity.Strict strict
        && strict.getData().length() <= SHORT_BYTES) {
      return CompletableFuture.completedFuture(strict);
    }
    Runnable free = request.entity().isStrict() ? () -> {} : takeSlot(request, card);
    return request
        .entity()
        .toStrict(limits.bodyTime().toMillis(), limits.bodyOctets(), system)
        .whenComplete((body, failure) -> free.run());
  }

  private Runnable takeSlot(HttpRequest request, Optional<String> card) {
    Uploader from = card.map(name -> new Uploader(name, true)).orElseGet(() -> uploader(request));
    return from.isCard()
        ? slots.forCard(from.name(), maxPerRequester())
        : slots.forRequester(from.name(), maxPerRequester());
  }

  /** Returns the call with its body counted against an authenticated requester's quota. */
  static HttpRequest ofRequester(HttpRequest request, String name) {
    return request.addAttribute(UPLOADER, new Uploader(name, false));
  }

  /** Returns the call with its body counted against an authenticated card's quota. */
  static HttpRequest ofCard(HttpRequest request, String name) {
    return request.addAttribute(UPLOADER, new Uploader(name, true));
  }

  private Uploader uploader(HttpRequest request) {
    return request
        .getAttribute(UPLOADER)
        .orElseGet(() -> new Uploader(ClientIdentity.name(request, ring), false));
  }

  private static <T> T parsed(HttpEntity.Strict body, Class<T> form) {
    try {
      return Json.read("body", body.getData().toArrayUnsafe(), form);
    } catch (EvidenceException e) {
      throw Problem.badRequest(String.valueOf(e.getMessage()));
    }
  }
}
