package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.internal.Patience.Need;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends API calls to whichever coordinator is serving. If one is unreachable or stands by, the call
 * goes to the next, so every call must be idempotent. Safe for concurrent use.
 */
public final class Coordinators {

  /** Only a large CRL makes a longer body. It gets more time, to cross a slow link. */
  private static final int LARGE_BODY = 2 * 1024 * 1024;

  private static final Duration LARGE_UPLOAD = Duration.ofSeconds(60);

  /** How Java's HTTP client says that a connection ended before the answer. */
  static final Pattern CLOSED =
      Pattern.compile("EOF reached|received no bytes|closed locally|Connection reset|Broken pipe");

  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final List<String> TRY_NEXT = List.of("standby", "timeout", "journal-unwritable");

  private volatile List<CoordinatorConnection> connections;
  private volatile Optional<Patience> patience = Optional.empty();
  private final Need need;

  /** One or more exchanges that must all go to the same coordinator. */
  @FunctionalInterface
  public interface Call<T> {
    T on(CoordinatorConnection connection) throws InterruptedException;
  }

  public Coordinators(List<CoordinatorConnection> connections) {
    this(connections, Need.REQUIRED);
  }

  private Coordinators(List<CoordinatorConnection> connections, Need need) {
    this.need = need;
    this.connections = List.copyOf(connections);
  }

  public List<CoordinatorConnection> connections() {
    return connections;
  }

  /** Uses other coordinators from the next call on. */
  public void replace(List<CoordinatorConnection> others) {
    connections = List.copyOf(others);
  }

  /** Lets every call from now on try until a command's wait ends. Returns this. */
  public Coordinators waitBy(Patience value) {
    patience = Optional.of(value);
    return this;
  }

  public Optional<Patience> patience() {
    return patience;
  }

  /** Begins a wait, and returns as much of the wanted time as the command's wait allows. */
  public Duration allow(Duration wanted) {
    return patience.map(limit -> limit.allow(wanted)).orElse(wanted);
  }

  /**
   * Returns these connections for calls that a command can do without, and so does not wait for.
   */
  public Coordinators optional() {
    return patience.map(new Coordinators(connections, Need.OPTIONAL)::waitBy).orElse(this);
  }

  /**
   * Runs the call on each coordinator in turn, until one serves or the time is over: that of a
   * takeover, or the command's {@link Patience}. It then fails with the answer of a coordinator, if
   * the last round got one, because that says why.
   */
  public <T> T call(Call<T> call) throws InterruptedException {
    return call(call, tries(need, Duration.ZERO));
  }

  private Optional<Patience.Tries> tries(Need kind, Duration hold) {
    return patience.map(limit -> limit.new Tries(kind, hold, connections.size() > 1));
  }

  private <T> T call(Call<T> call, Optional<Patience.Tries> tries) throws InterruptedException {
    Deadline takeover = Deadline.after(Patience.TAKEOVER);
    while (true) {
      List<CoordinatorConnection> all = connections;
      try {
        T answer = round(all, call, tries);
        patience.ifPresent(Patience::answered);
        return answer;
      } catch (ClientException e) {
        if (all.get(firstToTry(all)).isOfLaptopBetweenMeetings()) {
          tries.ifPresent(ended -> ended.giveUp(e));
          throw e;
        }
        if (tries.isPresent()) {
          tries.get().pauseOrThrow(e);
        } else if (all.size() == 1 || !isForAnother(e) || !takeover.pause(PAUSE)) {
          throw e;
        }
      }
    }
  }

  /** Tries each coordinator once, or a lone one twice if its connection was closed. */
  private <T> T round(List<CoordinatorConnection> all, Call<T> call, Optional<Patience.Tries> tries)
      throws InterruptedException {
    int count = all.size();
    int first = firstToTry(all);
    ClientException answer = null;
    for (int tried = 1; ; tried++) {
      int index = (first + tried - 1) % count;
      try {
        all.get(index).setPassedOver(false);
        return call.on(all.get(index));
      } catch (ClientException e) {
        if (count == 1 && tried == 1 && wasClosedEarly(e)) {
          continue;
        }
        if (count == 1) {
          throw withAdviceIfAnotherServes(e);
        }
        if (!isForAnother(e) || all.get(index).isOfLaptopBetweenMeetings()) {
          throw e;
        }
        all.get(index).setPassedOver(true);
        tries.ifPresent(Patience.Tries::failed);
        // The error of the one that serves says more than that another stands by.
        boolean saysMore = answer == null || !e.code().equals("standby");
        answer = e.status() != 0 && saysMore ? e : answer;
        if (tried == count) {
          throw answer != null ? answer : e;
        }
      }
    }
  }

  /**
   * Returns the index of the first coordinator that no client over the same sockets has passed
   * over, or 0 if there is none. The others are tried last, because a lost site costs a whole
   * timeout.
   */
  private static int firstToTry(List<CoordinatorConnection> all) {
    return (int) all.stream().takeWhile(CoordinatorConnection::wasPassedOver).count() % all.size();
  }

  /** Returns true if another coordinator may serve the call that failed so. */
  private static boolean isForAnother(ClientException failure) {
    return failure.status() == 0 || TRY_NEXT.contains(failure.code());
  }

  private static ClientException withAdviceIfAnotherServes(ClientException failure) {
    String message = String.valueOf(failure.getMessage());
    return failure.code().equals("standby") && message.contains(" answers for the ring")
        ? new ClientException(
            failure.code(),
            failure.status(),
            message
                + ". This client knows no other coordinator: ask an administrator for a new connection file, or for a welcome file that completes client.conf")
        : failure;
  }

  /** A server may close a connection that was kept open just as the next call goes out. */
  private static boolean wasClosedEarly(ClientException failure) {
    return failure.status() == 0 && CLOSED.matcher(String.valueOf(failure.getMessage())).find();
  }

  /** Sends a GET. The coordinator may hold its answer for up to {@code wait} (0 to 60 s). */
  public byte[] get(String path, Duration wait) throws InterruptedException {
    Need kind = wait.isPositive() && need == Need.REQUIRED ? Need.POLL : need;
    return send(path, kind, wait, Duration.ZERO, HttpRequest.Builder::GET);
  }

  /** Sends a POST with a JSON body; {@code wait} is as for {@link #get}. */
  public byte[] post(String path, Duration wait, Object body) throws InterruptedException {
    byte[] json = Json.write(body);
    return send(
        path,
        need,
        wait,
        json.length > LARGE_BODY ? LARGE_UPLOAD : Duration.ZERO,
        request ->
            request
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(json)));
  }

  /** Submits a signed request, with its document and any approvals collected in advance. */
  public byte[] submit(
      String signedRequest, @Nullable Octets content, List<String> approvals, Duration wait)
      throws InterruptedException {
    return submit(
        signedRequest,
        content,
        approvals.isEmpty() ? Map.of() : Map.of("approvals", approvals),
        wait);
  }

  /** Submits a signed request with further fields of the body. */
  byte[] submit(
      String signedRequest, @Nullable Octets content, Map<String, Object> fields, Duration wait)
      throws InterruptedException {
    return post("/v1/requests", wait, submission(signedRequest, content, fields));
  }

  static Map<String, Object> submission(
      String signedRequest, @Nullable Octets content, Map<String, Object> fields) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("request", signedRequest);
    body.putAll(fields);
    if (content != null) {
      body.put("content", Base64.getEncoder().encodeToString(content.toByteArray()));
    }
    return body;
  }

  private byte[] send(
      String path,
      Need kind,
      Duration wait,
      Duration upload,
      UnaryOperator<HttpRequest.Builder> method)
      throws InterruptedException {
    String target = wait.toSeconds() == 0 ? path : path + "?wait=" + wait.toSeconds();
    Optional<Patience.Tries> tries = tries(kind, wait);
    return call(
        connection -> {
          Duration answer =
              tries.map(Patience.Tries::answerTime).orElse(CoordinatorConnection.ANSWER);
          return connection.send(target, answer.plus(wait).plus(upload), method);
        },
        tries);
  }
}
