package io.countersign.coordinator.http.internal.routes;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An API error, sent as {@code application/problem+json} (RFC 9457). */
final class Problem extends RuntimeException {
  private static final String BUSY = "busy";
  private static final int UNAUTHORIZED = 401;

  /** The challenge for a caller without credentials (RFC 6750). */
  static final String BEARER = "Bearer realm=\"countersign\"";

  /** The challenge for a caller with an invalid token. */
  static final String INVALID_TOKEN = BEARER + ", error=\"invalid_token\"";

  private static final String NOT_YET = "not-yet";

  private final int status;
  private final String title;
  private final String code;
  private final String check;
  private final String detail;
  private final @Nullable String request;
  private final transient List<Map.Entry<String, String>> headers;

  /** The JSON body of an error response. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Document(
      String type,
      String title,
      int status,
      String detail,
      String code,
      @Nullable String request) {}

  private Problem(
      int status,
      String title,
      String code,
      String check,
      String detail,
      @Nullable String request,
      List<Map.Entry<String, String>> headers) {
    super(code + ": " + detail, null, false, false);
    this.status = status;
    this.title = title;
    this.code = code;
    this.check = check;
    this.detail = detail;
    this.request = request;
    this.headers = headers;
  }

  static Problem badRequest(String detail) {
    return of(400, "The request cannot be read", "bad-request", detail);
  }

  /**
   * @param status the HTTP status that the parser chose
   */
  static Problem unreadable(int status, String detail) {
    return of(status, "The request cannot be read", "bad-request", detail);
  }

  static Problem badToken(String detail) {
    return of(
            UNAUTHORIZED, "Not a token", "bad-token", "the access token is not accepted: " + detail)
        .unauthenticated(INVALID_TOKEN);
  }

  /** Returns this problem with status 401 and a challenge. */
  Problem unauthenticated(String challenge) {
    return new Problem(
        UNAUTHORIZED, title, code, check, detail, request, header("WWW-Authenticate", challenge));
  }

  boolean hasCheck(Set<String> checks) {
    return check != null && checks.contains(check);
  }

  static Problem notForTokens(String detail) {
    return of(403, "Not for access tokens", "not-for-tokens", detail);
  }

  static Problem notARequester(String detail) {
    return of(403, "Not a requester", "not-a-requester", detail);
  }

  static Problem notAConsole(String detail) {
    return of(403, "Not a console's node", "not-a-console", detail);
  }

  static Problem notYourRequest(String detail, Octets request) {
    String code = "not-your-request";
    return new Problem(403, "Not your request", code, code, detail, request.hex(), List.of());
  }

  static Problem notFound(String detail) {
    return of(404, "Not found", "not-found", detail);
  }

  static Problem tooManyResponses() {
    return busy("too many large responses are in progress: try again", Duration.ofSeconds(1));
  }

  /** The ordinary answer to a client that looks for a newer record. It is not logged. */
  static Problem notYet(String detail) {
    return new Problem(404, "Not found", "not-found", NOT_YET, detail, null, List.of());
  }

  /**
   * The answer for a key whose OpenPGP certificate is to come from its master key. It is not
   * logged.
   */
  static Problem offered(String detail) {
    return new Problem(404, "Not found", "offered", NOT_YET, detail, null, List.of());
  }

  static Problem methodNotAllowed(String detail, List<String> allowed) {
    String code = "method-not-allowed";
    String allow = String.join(", ", allowed);
    return new Problem(
        405,
        "Method not allowed",
        code,
        code,
        detail + "; use " + allow,
        null,
        header("Allow", allow));
  }

  static Problem slowBody(String detail) {
    return of(408, "The body is too slow", "slow-body", detail);
  }

  static Problem notSigned(String detail, String request) {
    String code = "not-signed";
    return new Problem(409, "Not signed", code, code, detail, request, List.of());
  }

  static Problem ambiguousId(String detail) {
    return of(409, "Ambiguous id", "ambiguous-id", detail);
  }

  static Problem outdated(String code, String detail) {
    return of(409, "Outdated", code, detail);
  }

  static Problem tooLarge(String detail) {
    return of(413, "Too large", "too-large", detail);
  }

  static Problem unsupportedMediaType(String detail) {
    return of(415, "Unsupported media type", "unsupported-media-type", detail);
  }

  /**
   * @param request the id of the refused request, if known
   */
  static Problem refused(EvidenceException why, Optional<Octets> request) {
    return new Problem(
        422,
        "Refused",
        "refused",
        why.check(),
        String.valueOf(why.getMessage()),
        request.map(Octets::hex).orElse(null),
        List.of());
  }

  /** Answers alike for an unknown name and a wrong card. Only the log gets the real check. */
  static Problem unknownCard(EvidenceException why) {
    return new Problem(
        422,
        "Refused",
        "refused",
        why.check(),
        "call:card: this card is not registered in the ring: ask an administrator for 'countersign"
            + " member add' or 'replace-card'",
        null,
        List.of());
  }

  static Problem busy(String detail, Duration retryAfter) {
    return new Problem(503, "Busy", BUSY, BUSY, detail, null, retry(retryAfter));
  }

  static Problem unwritable(String detail, Duration retryAfter) {
    String code = "journal-unwritable";
    return new Problem(
        503, "The journal cannot be written", code, code, detail, null, retry(retryAfter));
  }

  static Problem standby(String who) {
    String code = "standby";
    String detail = "this coordinator stands by: " + who;
    return new Problem(503, "Standby", code, code, detail, null, retry(Duration.ofSeconds(1)));
  }

  static Problem timeout() {
    return new Problem(
        503,
        "No answer in time",
        "timeout",
        "timeout",
        "the coordinator did not answer in time; sending the same request again is safe",
        null,
        retry(Duration.ofSeconds(1)));
  }

  static Problem internal() {
    return of(
        500, "Internal error", "internal", "unexpected error in the coordinator; see its log");
  }

  private static Problem of(int status, String title, String code, String detail) {
    return new Problem(status, title, code, code, detail, null, List.of());
  }

  private static List<Map.Entry<String, String>> retry(Duration after) {
    return header("Retry-After", Long.toString(after.toSeconds()));
  }

  private static List<Map.Entry<String, String>> header(String name, String value) {
    return List.of(Map.entry(name, value));
  }

  /**
   * Returns the audit entry for a client's error. Empty for server errors and for ordinary answers
   * such as {@code not-signed}.
   *
   * @param client the party's name by its certificate, or {@code unknown}
   */
  Optional<CoordinatorCommand.Refused> refusal(String client) {
    boolean refused = status < 500 && status != 409 && !check.equals(NOT_YET) || code.equals(BUSY);
    return refused
        ? Optional.of(
            new CoordinatorCommand.Refused(
                check, client, Optional.ofNullable(request).map(Octets::ofHex), detail))
        : Optional.empty();
  }

  Document document() {
    return new Document("urn:countersign:" + code, title, status, detail, code, request);
  }

  Reply response() {
    return new Reply(
        status, Reply.PROBLEM, Octets.of(Json.write(document())), headers, Optional.empty());
  }
}
