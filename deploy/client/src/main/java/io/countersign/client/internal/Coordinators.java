package io.countersign.client.internal;

import io.countersign.client.ClientException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends API calls to whichever coordinator is serving. If one is unreachable or stands by, the call
 * goes to the next, so every call must be idempotent. Safe for concurrent use.
 */
public final class Coordinators {
  /** Long enough for a standby to take over. */
  private static final Duration FAILOVER = Duration.ofSeconds(15);

  /** Only a large CRL makes a longer body. It gets more time, to cross a slow link. */
  private static final int LARGE_BODY = 2 * 1024 * 1024;

  private static final Duration LARGE_UPLOAD = Duration.ofSeconds(60);

  /** How Java's HTTP client says that a connection ended before the answer. */
  static final Pattern CLOSED =
      Pattern.compile("EOF reached|received no bytes|closed locally|Connection reset|Broken pipe");

  private static final long PAUSE_MILLIS = 200;
  private static final List<String> TRY_NEXT = List.of("standby", "timeout", "journal-unwritable");

  private volatile List<CoordinatorConnection> connections;
  private volatile int current;

  /** One or more exchanges that must all go to the same coordinator. */
  @FunctionalInterface
  public interface Call<T> {
    T on(CoordinatorConnection connection) throws InterruptedException;
  }

  /** Begins after those that were passed over, because a lost site costs a whole timeout. */
  public Coordinators(List<CoordinatorConnection> connections) {
    this.connections = List.copyOf(connections);
    this.current =
        (int) connections.stream().takeWhile(CoordinatorConnection::wasPassedOver).count();
  }

  public List<CoordinatorConnection> connections() {
    return connections;
  }

  /** Uses other coordinators from the next call on. */
  public void replace(List<CoordinatorConnection> others) {
    connections = List.copyOf(others);
  }

  /**
   * Runs the call on each coordinator in turn, until one serves or the failover time is over. It
   * then fails with the answer of a coordinator, if the last round got one, because that says why.
   */
  public <T> T call(Call<T> call) throws InterruptedException {
    Deadline end = Deadline.after(FAILOVER);
    List<CoordinatorConnection> all = connections;
    int count = all.size();
    ClientException answer = null;
    int answeredAt = 0;
    for (int tries = 1; ; tries++) {
      int index = current % count;
      try {
        all.get(index).setPassedOver(false);
        return call.on(all.get(index));
      } catch (ClientException e) {
        if (count == 1 && tries == 1 && wasClosedEarly(e)) {
          continue;
        }
        if (count == 1) {
          throw withAdviceIfAnotherServes(e);
        }
        if ((e.status() != 0 && !TRY_NEXT.contains(e.code()))
            || all.get(index).isOfLaptopBetweenMeetings()) {
          throw e;
        }
        all.get(index).setPassedOver(true);
        current = (index + 1) % count;
        if (e.status() != 0) {
          answer = e;
          answeredAt = tries;
        }
        if (tries >= count && end.hasPassed()) {
          throw answer != null && tries - answeredAt < count ? answer : e;
        }
        if (tries % count == 0) {
          TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
      }
    }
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
    return send(path, wait, Duration.ZERO, HttpRequest.Builder::GET);
  }

  /** Sends a POST with a JSON body; {@code wait} is as for {@link #get}. */
  public byte[] post(String path, Duration wait, Object body) throws InterruptedException {
    byte[] json = Json.write(body);
    return send(
        path,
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
      String path, Duration wait, Duration upload, UnaryOperator<HttpRequest.Builder> method)
      throws InterruptedException {
    String target = wait.toSeconds() == 0 ? path : path + "?wait=" + wait.toSeconds();
    return call(connection ->
        connection.send(target, CoordinatorConnection.ANSWER.plus(wait).plus(upload), method));
  }
}
