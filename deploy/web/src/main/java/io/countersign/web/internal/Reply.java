package io.countersign.web.internal;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The answer to a {@link Request}.
 *
 * @param type the media type, or empty for none
 * @param stream is sent in place of {@code body}, and closed when sending ends or fails
 */
public record Reply(
    int status,
    String type,
    Octets body,
    List<Map.Entry<String, String>> headers,
    Optional<Body> stream) {
  public static final String JSON = "application/json";
  public static final String BYTES = "application/octet-stream";
  public static final String PROBLEM = "application/problem+json";

  public Reply(int status, String type, Octets body) {
    this(status, type, body, List.of(), Optional.empty());
  }

  public static Reply ok(String type, byte[] body) {
    return new Reply(200, type, Octets.of(body));
  }

  public static Reply json(Object value) {
    return ok(JSON, Json.write(value));
  }

  /** Returns this reply with one more header. */
  public Reply with(String name, String value) {
    return new Reply(
        status,
        type,
        body,
        Stream.concat(headers.stream(), Stream.of(Map.entry(name, value))).toList(),
        stream);
  }

  /** Returns this reply with a streamed body. */
  public Reply streaming(Body bytes) {
    return new Reply(status, type, Octets.EMPTY, headers, Optional.of(bytes));
  }

  /** Returns the bytes to send, whether they are streamed or not. */
  public Body content() {
    return stream.orElseGet(() -> Body.of(body));
  }

  public boolean isFailure() {
    return status >= 400;
  }
}
