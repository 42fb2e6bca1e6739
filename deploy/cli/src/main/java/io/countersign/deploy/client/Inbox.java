package io.countersign.deploy.client;

import io.countersign.agent.Card;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.coordinator.InboxView;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.AgentCall;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;

/**
 * One approver's inbox ({@code /v1/inbox}). Their card signs each call, over a fresh challenge from
 * the coordinator. The TLS connection uses a requester's identity. Safe for concurrent use.
 */
public final class Inbox {
  private static final String PATH = "/v1/inbox";
  private static final String CALL = "Countersign-Call";
  private static final int NONCE_OCTETS = 16;

  private final ApiClient api;
  private final Ring ring;
  private final Card card;
  private final SecureRandom random = new SecureRandom();

  private record Challenge(String coordinator, String challenge) {}

  private record Evidence(String evidence) {}

  private record Requests(List<RequestView> requests) {}

  public Inbox(ApiClient api, Ring ring, Card card) {
    this.api = api;
    this.ring = ring;
    this.card = card;
  }

  /**
   * Lists the requests that the approver's device could sign, newest first, as the coordinator
   * reports them.
   */
  public List<RequestView> list() throws InterruptedException {
    return read(call(PATH, "", Duration.ZERO), Requests.class).requests();
  }

  /**
   * Returns a request's state, as soon as it ends or the wait is over.
   *
   * @param wait 0 to 60 s
   * @throws ApiException {@code not-found} unless the approver's device could sign the request
   */
  public InboxView show(String id, Duration wait) throws InterruptedException {
    String query = wait.isZero() ? "" : "?wait=" + wait.toSeconds();
    return read(call(PATH + "/" + id + query, "", wait), InboxView.class);
  }

  /** Returns the document, which the caller must check against the request's digest. */
  public Octets content(String id) throws InterruptedException {
    return Octets.of(call(PATH + "/" + id + "/content", "", Duration.ZERO));
  }

  /**
   * Submits an approval. Idempotent.
   *
   * @throws ApiException if the approval is rejected
   */
  public InboxView approve(String id, String approval) throws InterruptedException {
    return read(call(PATH + "/" + id + "/approval", approval, Duration.ZERO), InboxView.class);
  }

  /**
   * Submits a refusal or a withdrawal.
   *
   * @throws ApiException if it is rejected
   */
  public InboxView dissent(String id, String dissent) throws InterruptedException {
    return read(call(PATH + "/" + id + "/dissent", dissent, Duration.ZERO), InboxView.class);
  }

  /**
   * @param evidence the signed object to submit; empty for a read-only call
   */
  private byte[] call(String target, String evidence, Duration wait) throws InterruptedException {
    return api.ask(line -> call(line, target, evidence, wait));
  }

  /**
   * Gets the challenge from the coordinator that receives the call, so the signed call is useless
   * at any other.
   */
  private byte[] call(CoordinatorConnection line, String target, String evidence, Duration wait)
      throws InterruptedException {
    byte[] nonce = new byte[NONCE_OCTETS];
    random.nextBytes(nonce);
    byte[] given =
        line.send("/v1/challenge", CoordinatorConnection.ANSWER, HttpRequest.Builder::GET);
    AgentCall call =
        new AgentCall(
            AgentCall.VERSION,
            ring.genesis().hex(),
            line.coordinator(),
            card.name(),
            read(given, Challenge.class).challenge(),
            HexFormat.of().formatHex(nonce),
            evidence.isEmpty() ? "GET" : "POST",
            target,
            evidence.isEmpty()
                ? ""
                : Octets.of(evidence.getBytes(StandardCharsets.UTF_8)).sha256().hex());
    String signed = call.sign(card.serial(), card::sign);
    return line.send(
        target,
        CoordinatorConnection.ANSWER.plus(wait),
        request ->
            evidence.isEmpty()
                ? request.header(CALL, signed)
                : request
                    .header(CALL, signed)
                    .header("Content-Type", "application/json")
                    .POST(
                        HttpRequest.BodyPublishers.ofByteArray(
                            Json.write(new Evidence(evidence)))));
  }

  private static <T> T read(byte[] body, Class<T> type) {
    return Json.readIgnoringUnknown("api", body, type);
  }
}
