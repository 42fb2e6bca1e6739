package io.countersign.deploy.client;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.Card;
import io.countersign.assessment.internal.PauseView;
import io.countersign.client.internal.Attachments;
import io.countersign.client.internal.Coordinators;
import io.countersign.client.internal.CrlAnswer;
import io.countersign.coordinator.InboxView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.ca.CrlContext;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.coordinator.internal.history.HistoryPage;
import io.countersign.coordinator.internal.history.HistoryQuery;
import io.countersign.coordinator.internal.pause.HeldRequests;
import io.countersign.coordinator.internal.request.ReleaseView;
import io.countersign.deploy.client.internal.CardCalls;
import io.countersign.deploy.client.internal.CardConnection;
import io.countersign.deploy.client.internal.ChainedView;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One approver's inbox ({@code /v1/inbox}). Their card signs each call, over a fresh challenge from
 * the coordinator. The TLS connection uses a requester's identity, or none. Safe for concurrent
 * use.
 */
public final class Inbox {
  private static final String PATH = "/v1/inbox";

  private final Transport transport;
  private final CardCalls calls;

  /** The person or role for whom the card acts; empty for its own inbox. */
  private final String principal;

  @FunctionalInterface
  private interface Transport {
    byte[] ask(Coordinators.Call<byte[]> call) throws InterruptedException;
  }

  private record Requests(List<RequestView> requests) {}

  private record StoredCertificate(Octets certificate) {}

  private record Questions(List<Question> questions) {}

  public Inbox(ApiClient api, Ring ring, Card card) {
    this(api, ring, (ApproverCard) card);
  }

  /** Opens the inbox of any kind of card, over a requester's connection. */
  public Inbox(ApiClient api, Ring ring, ApproverCard card) {
    this(api::ask, new CardCalls(ring.genesis(), card));
  }

  private Inbox(Transport transport, CardCalls calls) {
    this(transport, calls, "");
  }

  private Inbox(Transport transport, CardCalls calls, String principal) {
    this.transport = transport;
    this.calls = calls;
    this.principal = principal;
  }

  /**
   * Returns the inbox of a person who has delegated to this card's holder, or of a role that they
   * hold. This card still signs the calls. Only the delegated keys' requests are visible, and every
   * call fails with {@code delegation:none} and the reason unless a delegation is in force.
   */
  public Inbox actingFor(String principal) {
    return new Inbox(transport, calls, Name.require("principal", principal));
  }

  /**
   * Lists the delegations from and to this card's holder, and their roles. The type is internal.
   */
  public List<DelegationView> delegations() throws InterruptedException {
    return delegations("", "");
  }

  /**
   * Registers a certificate that this card signed. Idempotent.
   *
   * @throws ApiException if it is rejected
   */
  public DelegationView delegate(String certificate) throws InterruptedException {
    return delegations("", certificate).get(0);
  }

  /**
   * Submits a revocation that this card signed, which the coordinator stores and forwards to the
   * devices. Idempotent.
   *
   * @throws ApiException if it is rejected
   */
  public DelegationView revokeDelegation(String revocation) throws InterruptedException {
    return delegations("/revocation", revocation).get(0);
  }

  private List<DelegationView> delegations(String path, String evidence)
      throws InterruptedException {
    byte[] body = call(PATH + "/delegations" + path, evidence, Duration.ZERO);
    return read(body, DelegationView.Listing.class).delegations();
  }

  /** Brings the records of a card's own connection up to date, and opens its inbox. */
  public static Inbox over(CardConnection connection, ApproverCard card)
      throws InterruptedException {
    Ring ring =
        ApiClient.translating(() -> {
          connection.synchronize();
          return connection.ring();
        });
    return new Inbox(
        call -> ApiClient.translating(() -> connection.call(call)),
        new CardCalls(ring.genesis(), card));
  }

  /**
   * Lists the requests that the approver's device could sign, newest first, as the coordinator
   * reports them.
   */
  public List<RequestView> list() throws InterruptedException {
    return read(call(PATH, "", Duration.ZERO), Requests.class).requests();
  }

  /** Returns an excerpt of a device's log, unverified. The types are internal. */
  public LogExcerpt.Signed deviceLog(LogQuestion question) throws InterruptedException {
    return read(
        call(PATH + "/device-log?" + question.parameters(), "", Duration.ZERO),
        LogExcerpt.Signed.class);
  }

  /** Returns a page of all requests for the approver's keys. The types are internal. */
  public HistoryPage history(HistoryQuery query, int limit, String after)
      throws InterruptedException {
    return read(
        call(PATH + "/history?" + query.parameters(limit, after), "", Duration.ZERO),
        HistoryPage.class);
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

  /** Like {@link #show}, without waiting and with the approvals so far. */
  public ChainedView showWithChains(String id) throws InterruptedException {
    return ChainedView.of(call(PATH + "/" + id, "", Duration.ZERO));
  }

  /** Returns the document, which the caller must check against the request's digest. */
  public Octets content(String id) throws InterruptedException {
    return Octets.of(call(PATH + "/" + id + "/content", "", Duration.ZERO));
  }

  /** Returns the evidence file of a signed request in the {@link #history}, unverified. */
  public byte[] evidence(String id) throws InterruptedException {
    return call(PATH + "/history/" + id + "/evidence", "", Duration.ZERO);
  }

  /** Returns the newest CRL of a request's key, if there is one. The caller must verify it. */
  public Optional<Octets> newestCrl(String id) throws InterruptedException {
    return find(PATH + "/" + id + "/crl").map(CrlAnswer::read);
  }

  /** Returns some certificates that a request's CRL newly revokes. The caller must verify them. */
  public List<Octets> revokedCertificates(String id) throws InterruptedException {
    return find(PATH + "/" + id + "/revoked")
        .map(body -> read(body, CrlContext.Revoked.class).certificates())
        .orElse(List.of());
  }

  /** Returns the batches of a request's release, unverified. The type is internal. */
  public Optional<ReleaseView> release(String id) throws InterruptedException {
    return find(PATH + "/" + id + "/release").map(body -> read(body, ReleaseView.class));
  }

  /** Returns the text with this SHA-256 that a record names, if the coordinator has it. */
  public Optional<Octets> attachment(String sha256) throws InterruptedException {
    return find(Attachments.PATH + "/" + sha256).map(body -> Attachments.verified(sha256, body));
  }

  /** Returns a key's OpenPGP certificate, unchecked, if the coordinator gives one. */
  public Optional<Octets> openPgpCertificate(String key) throws InterruptedException {
    return find("/v1/keys/" + key + "/openpgp")
        .map(body -> read(body, StoredCertificate.class).certificate());
  }

  private Optional<byte[]> find(String target) throws InterruptedException {
    try {
      return Optional.of(call(target, "", Duration.ZERO));
    } catch (ApiException e) {
      if (e.status() == 404) {
        return Optional.empty();
      }
      throw e;
    }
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
   * Submits a person's approvals, one for each of their devices. All are accepted or none.
   *
   * @throws ApiException if they are rejected
   */
  public InboxView approveAll(String id, List<String> approvals) throws InterruptedException {
    return approve(id, String.join(" ", approvals));
  }

  /**
   * Submits a refusal or a withdrawal.
   *
   * @throws ApiException if it is rejected
   */
  public InboxView dissent(String id, String dissent) throws InterruptedException {
    return read(call(PATH + "/" + id + "/dissent", dissent, Duration.ZERO), InboxView.class);
  }

  /** Lists the pauses in force and the latest that ended, unverified. The type is internal. */
  public List<PauseView> pauses() throws InterruptedException {
    return readPauses(call(PATH + "/pauses", "", Duration.ZERO));
  }

  /**
   * Lists the requests that end with one pause, or else with all, unverified. The type is internal.
   */
  public HeldRequests held(Optional<String> pause) throws InterruptedException {
    String target = PATH + "/pauses/requests" + pause.map(id -> "?pause=" + id).orElse("");
    return read(call(target, "", Duration.ZERO), HeldRequests.class);
  }

  /** Submits a pause that this card signed, and returns the {@link #pauses}. Idempotent. */
  public List<PauseView> pause(String signed) throws InterruptedException {
    return readPauses(call(PATH + "/pauses", signed, Duration.ZERO));
  }

  /** Submits this card's consent to end pauses, and returns the {@link #pauses}. Idempotent. */
  public List<PauseView> resume(String signed) throws InterruptedException {
    return readPauses(call(PATH + "/pauses/resume", signed, Duration.ZERO));
  }

  private static List<PauseView> readPauses(byte[] body) {
    return read(body, PauseView.Listing.class).pauses();
  }

  /** Returns the rehearsals' questions that wait for this card. Their type is internal. */
  public List<Question> rehearsals() throws InterruptedException {
    return read(call(PATH + "/rehearsal", "", Duration.ZERO), Questions.class).questions();
  }

  /** Submits the answer to one of the {@link #rehearsals}. */
  public void rehearsed(Answer answer) throws InterruptedException {
    String text = new String(Json.write(answer), StandardCharsets.UTF_8);
    var _ = call(PATH + "/rehearsal", text, Duration.ZERO);
  }

  /**
   * @param evidence the signed object to submit; empty for a read-only call
   */
  private byte[] call(String target, String evidence, Duration wait) throws InterruptedException {
    String whole =
        principal.isEmpty()
            ? target
            : target + (target.contains("?") ? "&" : "?") + "for=" + principal;
    return transport.ask(line -> calls.send(line, whole, evidence, wait));
  }

  private static <T> T read(byte[] body, Class<T> type) {
    return Json.readIgnoringUnknown("api", body, type);
  }
}
