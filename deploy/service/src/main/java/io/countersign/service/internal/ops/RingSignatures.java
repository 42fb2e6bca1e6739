package io.countersign.service.internal.ops;

import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningResult;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.RingAccess;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.Mechanism;
import io.countersign.service.internal.policy.Operation;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.Protection;
import io.countersign.service.internal.policy.Sentence;
import io.countersign.service.internal.storage.Storage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.interfaces.RSAPublicKey;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Signs with the ring's keys, through ordinary requests. Approvers see the caller and the sentence
 * as the document's name. Repeating a call repeats its request, with the approvals given so far.
 */
public final class RingSignatures {
  private interface Question {
    Answer ask() throws InterruptedException;
  }

  private final Requester requester;
  private final Tickets tickets;

  /**
   * @param access follows the ring's records
   * @param rows authenticated rows
   */
  public RingSignatures(RingAccess access, Storage rows, Clock clock) {
    this(new Requester.OfRing(access), rows, clock);
  }

  RingSignatures(Requester requester, Storage rows, Clock clock) {
    this.requester = requester;
    this.tickets = new Tickets(rows, clock);
  }

  static String uid(String key) {
    return "ring/" + key;
  }

  Optional<RSAPublicKey> publicKey(String key) {
    return requester.publicKey(key);
  }

  RSAPublicKey requiredKey(String key) {
    return publicKey(key)
        .orElseThrow(() ->
            new ServiceException(
                409,
                "no-ring-key",
                "the ring has no key " + key + ": create it, or correct the policy"));
  }

  Result sign(Call call, Plaintext plaintext, byte[] payload, Duration timeout)
      throws GeneralSecurityException, IOException {
    Protection side = call.outgoing();
    call.used(uid(side.key()), side.mechanism());
    requiredKey(side.key());
    Message message = Message.of(call, side.mechanism(), uid(side.key()), plaintext);
    ToBeSigned toBeSigned =
        read(call.caller().name() + ": " + call.sentence(), algorithm(side.mechanism()), message);
    Tickets.Ticket fresh = ticket(call, message, toBeSigned, payload.length > 0);
    Tickets.Ticket ticket = tickets.admit(fresh, payload);
    call.requested(ticket.id());
    try {
      return outcome(
          ticket, () -> requester.submit(ticket.request(), toBeSigned.content(), timeout));
    } catch (ClientException e) {
      if (ticket.equals(fresh) && e.status() / 100 == 4 && !e.transientFailure()) {
        tickets.close(ticket); // Never accepted, so it holds no approvals.
      }
      throw failure(e, ticket);
    }
  }

  private Tickets.Ticket ticket(Call call, Message message, ToBeSigned toBeSigned, boolean whole) {
    Protection side = call.outgoing();
    byte[] header = message.header();
    boolean attached = whole && header != null;
    List<String> repeated =
        List.of(
            requester.name(),
            call.caller().name(),
            call.sentence().toString(),
            side.key(),
            side.mechanism().toString(),
            toBeSigned.digest().hex(),
            side.managed() + " " + attached);
    return new Tickets.Ticket(
        Octets.of(Json.write(repeated)).sha256().hex(),
        requester.create(side.key(), toBeSigned),
        requester.name(),
        call.caller().name(),
        side.from(),
        side.to(),
        call.type().name(),
        side.key(),
        side.mechanism().toString(),
        toBeSigned.digest().hex(),
        header == null ? "" : new String(header, StandardCharsets.US_ASCII),
        attached);
  }

  private static ToBeSigned read(String name, SignatureAlgorithm algorithm, Message message)
      throws GeneralSecurityException, IOException {
    if (message.plaintext().isWhole()) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      message.feed(bytes::write);
      return ToBeSigned.read(name, algorithm, new ByteArrayInputStream(bytes.toByteArray()));
    }
    MessageDigest digest = MessageDigest.getInstance(algorithm.hashAlgorithm());
    long size = message.feed(digest::update);
    return new ToBeSigned(
        name, Purposes.DOCUMENT, algorithm, size, Octets.of(digest.digest()), Optional.empty());
  }

  private static SignatureAlgorithm algorithm(Mechanism mechanism) {
    return mechanism == Mechanism.PS256
        ? SignatureAlgorithm.RSASSA_PSS_SHA256
        : SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  }

  /** Follows a request for the caller who made it, if the policy still allows the sentence. */
  Result poll(Policy policy, Caller caller, String id, Duration timeout) {
    Tickets.Ticket ticket =
        tickets
            .withId(id)
            .filter(found -> found.caller().equals(caller.name()))
            .orElseThrow(() ->
                new ServiceException(
                    404,
                    "not-found",
                    "you have no such request: check the id, or repeat the call"));
    policy.decide(caller, new Sentence(Operation.SIGN, ticket.from(), ticket.to(), ticket.type()));
    try {
      return outcome(ticket, () -> requester.await(id, timeout));
    } catch (ClientException e) {
      throw failure(e, ticket);
    }
  }

  private Result outcome(Tickets.Ticket ticket, Question question) {
    Answer answer;
    try {
      answer = question.ask();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ServiceException(503, "unavailable", "the service is stopping: repeat the call");
    }
    SignatureAlgorithm algorithm = algorithm(Mechanism.named(ticket.mechanism()).orElseThrow());
    SigningResult result =
        answer.verified(
            requiredKey(ticket.key()),
            ToBeSigned.ofDigest(ticket.id(), algorithm, Octets.ofHex(ticket.digest())));
    RequestStatus status = result.status();
    if (result.signature().isPresent()) {
      return Message.output(
          ticket.header().isEmpty() ? null : ticket.header().getBytes(StandardCharsets.US_ASCII),
          tickets.payload(ticket),
          result.signature().get().toByteArray());
    }
    if (!status.hasEnded()) {
      return new Result.Pending(status);
    }
    tickets.close(ticket);
    throw new ServiceException(
        422,
        "not-signed",
        "request %s is %s (%s): the same call makes a new request"
            .formatted(ticket.id(), status.state(), status.reason()));
  }

  private ServiceException failure(ClientException cause, Tickets.Ticket ticket) {
    if (cause.transientFailure()) {
      return new ServiceException(
          503, "unavailable", "the ring does not answer: repeat the call; " + cause.getMessage());
    }
    if (!ticket.server().equals(requester.name())) {
      return new ServiceException(
          503, "unavailable", "service " + ticket.server() + " made this request: ask it");
    }
    return cause.status() / 100 == 4
        ? new ServiceException(422, "not-signed", "the ring refused: " + cause.getMessage())
        : new ServiceException(502, "ring-failed", String.valueOf(cause.getMessage()));
  }
}
