package io.countersign.deploy.web.internal;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import org.jspecify.annotations.Nullable;

/** Ends a call to a {@link WebServer} with a problem document. The caller sees the message. */
public final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;

  private record Problem(String code, String detail) {}

  public Refusal(int status, String code, String detail) {
    this(status, code, detail, null);
  }

  public Refusal(int status, String code, String detail, @Nullable Throwable cause) {
    super(detail, cause, false, false);
    this.status = status;
    this.code = code;
  }

  public static Refusal notFound(String detail) {
    return new Refusal(404, "not-found", detail);
  }

  public static Refusal tooManyCalls() {
    return new Refusal(429, "too-many-calls", "too many calls: try again in a second");
  }

  public static Refusal stopping() {
    return new Refusal(503, "busy", "the server is stopping: try again");
  }

  /** Returns true if the number is the status of an error. */
  public static boolean isStatus(int status) {
    return status >= 400 && status <= 599;
  }

  public int status() {
    return status;
  }

  public String code() {
    return code;
  }

  public Reply reply() {
    return new Reply(
        status,
        Reply.PROBLEM,
        Octets.of(Json.write(new Problem(code, String.valueOf(getMessage())))));
  }
}
