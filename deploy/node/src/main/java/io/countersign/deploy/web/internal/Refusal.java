package io.countersign.deploy.web.internal;

/** Ends a call to a {@link WebServer} with a problem document. The caller sees the message. */
public final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;

  public Refusal(int status, String code, String detail) {
    super(detail, null, false, false);
    this.status = status;
    this.code = code;
  }

  public static Refusal notFound(String detail) {
    return new Refusal(404, "not-found", detail);
  }

  Reply reply() {
    return Reply.problem(status, code, String.valueOf(getMessage()));
  }
}
