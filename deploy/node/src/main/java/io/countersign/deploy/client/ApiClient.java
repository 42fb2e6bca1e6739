package io.countersign.deploy.client;

import io.countersign.assessment.internal.NotableRequests;
import io.countersign.assessment.internal.PauseView;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.client.ClientException;
import io.countersign.client.ca.internal.DeviceCrls;
import io.countersign.client.ca.internal.acme.ValidatorReports;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.client.internal.Coordinators;
import io.countersign.client.internal.CrlAnswer;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.Submitter;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.TokenView;
import io.countersign.coordinator.internal.custody.RecordProgress;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.coordinator.internal.history.HistoryPage;
import io.countersign.coordinator.internal.history.HistoryQuery;
import io.countersign.coordinator.internal.history.UsedFormats;
import io.countersign.coordinator.internal.retention.ArchivingView;
import io.countersign.deploy.client.internal.CoordinatorState;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.http.HttpRequest;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client of the coordinators' HTTP API ({@code docs/reference/api.md}). If client.conf names
 * several coordinators, it fails over to the one that is serving; every call is idempotent. Safe
 * for concurrent use.
 */
public final class ApiClient {

  private static final int NOT_FOUND = 404;

  private final Coordinators coordinators;

  public ApiClient(ClientConfig config, NodeKeys keys, Clock clock) {
    RecordFiles records = new RecordFiles(keys.records().file(0));
    this.coordinators =
        new Coordinators(
            config.coordinators().stream()
                .map(one ->
                    new CoordinatorConnection(
                        one.name(), one.api().toString(), keys.ring(), keys.tls(), records, clock))
                .toList());
  }

  /** Creates a client over existing connections. The type is internal. */
  public ApiClient(Coordinators coordinators) {
    this.coordinators = coordinators;
  }

  /** The most requests that a coordinator lists. */
  private static final int REQUESTS_MAX = 1000;

  /** An operation of the client library. */
  @FunctionalInterface
  interface Operation<T> {
    T run() throws InterruptedException;
  }

  static <T> T translating(Operation<T> operation) throws InterruptedException {
    try {
      return operation.run();
    } catch (ClientException e) {
      throw ApiException.of(e);
    }
  }

  /** Returns a submitter that uses this client's connections. The types are internal. */
  public Submitter submitter(PendingRequests pending, Clock clock) {
    return new Submitter(coordinators, pending, clock);
  }

  /** Returns this client's connections. The type is internal. */
  public Coordinators connections() {
    return coordinators;
  }

  <T> T ask(Coordinators.Call<T> call) throws InterruptedException {
    return translating(() -> coordinators.call(call));
  }

  /** Returns each configured coordinator's state: "serves", "stands by" or "does not answer". */
  public Map<String, String> coordinators() throws InterruptedException {
    Map<String, String> all = new LinkedHashMap<>();
    coordinatorStates().forEach((name, state) -> all.put(name, state.text()));
    return all;
  }

  /** Returns each configured coordinator's state. The type is internal. */
  public Map<String, CoordinatorState> coordinatorStates() throws InterruptedException {
    Map<String, CoordinatorState> all = new LinkedHashMap<>();
    for (CoordinatorConnection line : coordinators.connections()) {
      CoordinatorState state;
      try {
        byte[] _ = line.send("/v1/health", CoordinatorConnection.ANSWER, HttpRequest.Builder::GET);
        state = CoordinatorState.SERVING;
      } catch (ClientException e) {
        state =
            switch (e.code()) {
              case "unreachable" -> CoordinatorState.UNREACHABLE;
              case "standby" -> CoordinatorState.STANDBY;
              default -> CoordinatorState.SERVING;
            };
      }
      all.put(line.coordinator(), state);
    }
    return all;
  }

  /**
   * Submits a request. Idempotent.
   *
   * @param content the document, if the request's form is {@code content}
   * @throws ApiException if the request was not accepted
   */
  public RequestView submit(String signedRequest, @Nullable Octets content)
      throws InterruptedException {
    return submit(signedRequest, content, Duration.ZERO);
  }

  /**
   * Submits a request and waits briefly, so that a fast result needs no second call.
   *
   * @param wait 0 to 60 s
   */
  public RequestView submit(String signedRequest, @Nullable Octets content, Duration wait)
      throws InterruptedException {
    return submit(signedRequest, content, List.of(), wait);
  }

  /**
   * Submits a request with approvals that were collected in advance.
   *
   * @param approvals compact JWS; one invalid approval gets the request rejected
   */
  public RequestView submit(
      String signedRequest, @Nullable Octets content, List<String> approvals, Duration wait)
      throws InterruptedException {
    return read(
        translating(() -> coordinators.submit(signedRequest, content, approvals, wait)),
        RequestView.class);
  }

  /**
   * Returns a request's state, as soon as it ends or the wait is over.
   *
   * @param wait 0 to 60 s
   */
  public RequestView show(String id, Duration wait) throws InterruptedException {
    return read(get("/v1/requests/" + id, wait), RequestView.class);
  }

  /** Cancels one of this requester's requests and returns its state. */
  public RequestView cancel(String id) throws InterruptedException {
    return read(post("/v1/requests/" + id + "/cancel", Map.of()), RequestView.class);
  }

  private record Requests(List<RequestView> requests) {}

  /** This requester's requests, newest first, at most 1000. */
  public List<RequestView> requests() throws InterruptedException {
    List<RequestView> all = new ArrayList<>();
    String path = "/v1/requests";
    List<RequestView> page;
    do {
      page = read(get(path, Duration.ZERO), Requests.class).requests();
      all.addAll(page);
      path = page.isEmpty() ? path : "/v1/requests?after=" + page.get(page.size() - 1).id();
    } while (!page.isEmpty() && all.size() < REQUESTS_MAX);
    return all;
  }

  /** Returns an excerpt of a device's log, unverified. The types are internal. */
  public LogExcerpt.Signed deviceLog(LogQuestion question) throws InterruptedException {
    return read(
        get("/v1/requests/device-log?" + question.parameters(), Duration.ZERO),
        LogExcerpt.Signed.class);
  }

  /** Returns a page of all that this requester ever asked for. The types are internal. */
  public HistoryPage history(HistoryQuery query, int limit, String after)
      throws InterruptedException {
    return read(
        get("/v1/requests/history?" + query.parameters(limit, after), Duration.ZERO),
        HistoryPage.class);
  }

  /** Returns the formats of the ring's latest signatures. The type is internal. */
  public UsedFormats usedFormats() throws InterruptedException {
    return read(get("/v1/requests/formats", Duration.ZERO), UsedFormats.class);
  }

  /** Returns a signed request's signature, unverified. */
  public Octets signature(String id) throws InterruptedException {
    return Octets.of(get("/v1/requests/" + id + "/signature", Duration.ZERO));
  }

  /** Extracts the unverified signature from a result of {@link #submit} or {@link #show}. */
  public static Octets signature(RequestView signed) {
    try {
      return Octets.of(Base64.getDecoder().decode(signed.signature()));
    } catch (IllegalArgumentException notBase64) {
      return Octets.EMPTY; // The empty signature verifies under no key.
    }
  }

  /** Returns a signed request's evidence file, unverified. */
  public byte[] evidence(String id) throws InterruptedException {
    return get("/v1/requests/" + id + "/evidence", Duration.ZERO);
  }

  /**
   * A coordinator's current configuration record.
   *
   * @param hash SHA-256 of its payload, in hex
   */
  public record RecordTaken(long sequence, String hash) {}

  /**
   * Returns a configuration record, which the caller must verify.
   *
   * @param sequence 1 or more
   * @return empty if there is no record with that number yet
   */
  public Optional<String> record(long sequence) throws InterruptedException {
    try {
      return Optional.of(
          read(
                  get("/v1/records/" + sequence, Duration.ZERO),
                  CoordinatorConnection.RecordBody.class)
              .record());
    } catch (ApiException e) {
      if (e.status() == NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Submits the ring's next configuration record. Idempotent.
   *
   * @throws ApiException if it was rejected
   */
  public RecordTaken take(String record) throws InterruptedException {
    return read(
        post("/v1/records", new CoordinatorConnection.RecordBody(record)), RecordTaken.class);
  }

  /** The latest version of the ring's records that each node reads; unknown nodes are left out. */
  public Map<String, Integer> formatVersions() throws InterruptedException {
    return formatVersions(name -> true);
  }

  /** The same, as the coordinators that {@code ask} selects by name know it. */
  public Map<String, Integer> formatVersions(Predicate<String> ask) throws InterruptedException {
    return translating(() -> AnnouncedVersions.of(connections(ask)));
  }

  /**
   * Returns each node's software hash or its first 8 digits; unknown nodes are left out.
   *
   * @param ask selects, by name, the coordinators to ask
   */
  public Map<String, String> builds(Predicate<String> ask) throws InterruptedException {
    return AnnouncedVersions.builds(connections(ask));
  }

  private List<CoordinatorConnection> connections(Predicate<String> ask) {
    return coordinators.connections().stream()
        .filter(line -> ask.test(line.coordinator()))
        .toList();
  }

  private record Tokens(List<TokenView> tokens) {}

  /** This requester's access tokens. */
  public List<TokenView> tokens() throws InterruptedException {
    return read(get("/v1/tokens", Duration.ZERO), Tokens.class).tokens();
  }

  /**
   * Registers an access token. Idempotent.
   *
   * @param hash SHA-256 of the token, which itself is never sent
   * @param may the permission, as in {@link TokenView#may}
   */
  public TokenView makeToken(String name, Octets hash, String may, int days)
      throws InterruptedException {
    Map<String, Object> body = Map.of("name", name, "sha256", hash.hex(), "may", may, "days", days);
    return read(post("/v1/tokens", body), TokenView.class);
  }

  /** Revokes one of this requester's tokens. */
  public TokenView endToken(String name) throws InterruptedException {
    return read(post("/v1/tokens/" + name + "/end", Map.of()), TokenView.class);
  }

  public StatusView status() throws InterruptedException {
    return read(get("/v1/status", Duration.ZERO), StatusView.class);
  }

  /** Returns the state of the keys' shares and of pending resharings. */
  public CustodyView custody() throws InterruptedException {
    return read(get("/v1/custody", Duration.ZERO), CustodyView.class);
  }

  /** Returns the devices' statements about records, unverified. The type is internal. */
  public RecordProgress progress() throws InterruptedException {
    return read(get("/v1/records/progress", Duration.ZERO), RecordProgress.class);
  }

  /** Returns the evidence of the parties. The type is internal. */
  public SignsOfLife signs() throws InterruptedException {
    return read(get("/v1/signs", Duration.ZERO), SignsOfLife.class);
  }

  /** Returns live grants and differing builds. The type is internal. */
  public NotableRequests oversight() throws InterruptedException {
    return read(get("/v1/oversight", Duration.ZERO), NotableRequests.class);
  }

  /** Returns why old requests cannot be archived; empty if they can. */
  public String archivingFailure() throws InterruptedException {
    return read(get("/v1/archiving", Duration.ZERO), ArchivingView.class).failure();
  }

  /**
   * Returns the state of the shares that approvers lock. The ring's records must be of version 3.
   */
  public LocksView locks() throws InterruptedException {
    return read(get("/v1/locks", Duration.ZERO), LocksView.class);
  }

  /** Returns what the devices know of a key's CRLs beyond the CA database. The type is internal. */
  public DeviceCrls deviceCrls(String key) throws InterruptedException {
    return DeviceCrls.read(get("/v1/keys/" + key + "/" + DeviceCrls.RESOURCE, Duration.ZERO));
  }

  /** Asks which validators of an ACME key are ready. The type is internal. */
  public ValidatorReports validators(String key) throws InterruptedException {
    return ValidatorReports.read(get(ValidatorReports.path(key), Duration.ZERO));
  }

  /** Returns the newest CRL of a key in DER, unverified. */
  public Octets crl(String key) throws InterruptedException {
    return CrlAnswer.read(get("/v1/keys/" + key + "/crl", Duration.ZERO));
  }

  /** Lists all delegations and roles of a ring of version 3. The type is internal. */
  public List<DelegationView> delegations() throws InterruptedException {
    return read(get("/v1/delegations", Duration.ZERO), DelegationView.Listing.class).delegations();
  }

  /** Lists the pauses in force and the latest that ended. The type is internal. */
  public List<PauseView> pauses() throws InterruptedException {
    return read(get("/v1/pauses", Duration.ZERO), PauseView.Listing.class).pauses();
  }

  /** Passes on a rehearsal's question, and returns its answer so far. The types are internal. */
  public Answer rehearse(Question question) throws InterruptedException {
    return read(post("/v1/rehearsal", question), Answer.class);
  }

  private byte[] post(String path, Object body) throws InterruptedException {
    return translating(() -> coordinators.post(path, Duration.ZERO, body));
  }

  private byte[] get(String path, Duration wait) throws InterruptedException {
    return translating(() -> coordinators.get(path, wait));
  }

  private static <T> T read(byte[] body, Class<T> type) {
    return Json.readIgnoringUnknown("api", body, type);
  }
}
