package io.countersign.agent.internal.console;

import java.util.Locale;

/** Ends a call of the key store. Its message is shown to the person. */
final class Refusal extends RuntimeException {
  private static final long serialVersionUID = 1L;

  enum Code {
    CALL(400),
    FACTOR(400),
    SIGN_IN(401),
    SESSION(401),
    INVITATION(403),
    SIGNATURE(403),
    CONSENT(403),
    RECORD(403),
    CONFLICT(409),
    THROTTLED(429),
    HALTED(503);

    private final int status;

    Code(int status) {
      this.status = status;
    }
  }

  private record Body(String code, String detail, long retryAfter) {}

  private final Code code;
  private final long retryAfter;

  Refusal(Code code, String detail) {
    this(code, detail, 0);
  }

  Refusal(Code code, String detail, long retryAfter) {
    super(detail, null, false, false);
    this.code = code;
    this.retryAfter = retryAfter;
  }

  static Refusal halted() {
    return new Refusal(
        Code.HALTED, "The node cannot write its audit log or its disk. Tell its operator.");
  }

  StoreAnswer answer() {
    String name = "console:" + code.name().toLowerCase(Locale.ROOT).replace('_', '-');
    return StoreAnswer.json(code.status, new Body(name, String.valueOf(getMessage()), retryAfter));
  }
}
