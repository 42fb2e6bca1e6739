package io.countersign.deploy.console.internal;

import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.web.internal.Reply;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/** A server to which the console passes calls. Its errors become the caller's. Thread-safe. */
final class Upstream {
  /** Longer than the coordinator's longest wait. */
  private static final Duration ANSWER = Duration.ofSeconds(75);

  /** The largest real answer is a CRL of 8 MiB in base64. Each is held in a node's small heap. */
  static final int ANSWER_BYTES = 11 * 1024 * 1024;

  private static final Pattern CAUSE = Pattern.compile("cannot be reached (\\(.*\\)): ");
  private static final int BAD_GATEWAY = 502;

  private final CoordinatorConnection https;

  /**
   * @param address {@code HOST:PORT}, from the configuration or the ring's record
   */
  Upstream(String name, String address, SSLContext tls) {
    this.https = new CoordinatorConnection(name, address, tls, ANSWER_BYTES);
  }

  byte[] get(String target) throws InterruptedException {
    return send(target, CoordinatorConnection.ANSWER, HttpRequest.Builder::GET);
  }

  /** Passes on a call's body, and nothing else of it. */
  Reply relay(String path, String type, WebRoute.Call call) throws InterruptedException {
    return Reply.ok(type, post(path, call.body().read(), "Content-Type", type));
  }

  /**
   * @param headers names and values in turn
   */
  byte[] post(String path, byte[] body, String... headers) throws InterruptedException {
    return send(
        path,
        ANSWER,
        request -> request.headers(headers).POST(HttpRequest.BodyPublishers.ofByteArray(body)));
  }

  private byte[] send(String target, Duration wait, UnaryOperator<HttpRequest.Builder> complete)
      throws InterruptedException {
    try {
      return https.send(target, wait, complete);
    } catch (ClientException e) {
      String message = String.valueOf(e.getMessage());
      if (e.status() != 0) {
        throw new Refusal(
            Refusal.isStatus(e.status()) ? e.status() : BAD_GATEWAY, e.code(), message);
      }
      Matcher cause = CAUSE.matcher(message);
      throw new Refusal(
          BAD_GATEWAY,
          "unreachable",
          "%s cannot be reached%s: try again, or tell its operator"
              .formatted(https.coordinator(), cause.find() ? " " + cause.group(1) : ""),
          e);
    }
  }
}
