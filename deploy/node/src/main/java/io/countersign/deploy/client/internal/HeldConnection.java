package io.countersign.deploy.client.internal;

import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The pinned HTTPS connection to one node's held-key service. Safe for concurrent use. */
public final class HeldConnection {
  /** A node may have to generate an RSA key before it answers. */
  private static final Duration ANSWER = Duration.ofSeconds(60);

  private static final Pattern CAUSE = Pattern.compile("cannot be reached (\\(.*\\)): ");

  private final HeldAt at;
  private final CoordinatorConnection https;

  public HeldConnection(HeldAt at) {
    this.at = at;
    this.https = new CoordinatorConnection(at.node(), at.address(), at.tls());
  }

  /**
   * Posts JSON and returns the body of the answer.
   *
   * @throws ClientException with status 0 if the node cannot be reached, or else with the code and
   *     detail of its refusal
   */
  public byte[] post(String path, byte[] json) throws InterruptedException {
    try {
      return https.send(
          path,
          ANSWER,
          request ->
              request
                  .header("Content-Type", "application/json")
                  .POST(HttpRequest.BodyPublishers.ofByteArray(json)));
    } catch (ClientException e) {
      Matcher cause = CAUSE.matcher(String.valueOf(e.getMessage()));
      if (e.status() != 0 || !cause.find()) {
        throw e;
      }
      throw new ClientException(
          e.code(),
          0,
          "node %s at %s cannot be reached %s: check your network, or ask its operator to start it"
              .formatted(at.node(), at.address(), cause.group(1)));
    }
  }
}
