package io.countersign.protocol.engine.internal.token;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A failed call of a PKCS#11 token. The message gives the cause and the next step. */
public final class TokenException extends IOException {
  private static final long serialVersionUID = 1L;

  private final TokenProblem problem;
  private final String detail;
  private final String token;

  public TokenException(TokenProblem problem, String detail) {
    this(problem, detail, "");
  }

  TokenException(TokenProblem problem, String detail, String token) {
    super(detail + ": " + problem.cure());
    this.problem = problem;
    this.detail = detail;
    this.token = token;
  }

  /** Returns true if a token is among the causes of a failure. */
  public static boolean caused(@Nullable Throwable failure) {
    return failure != null && (failure instanceof TokenException || caused(failure.getCause()));
  }

  public TokenProblem problem() {
    return problem;
  }

  String detail() {
    return detail;
  }

  /** Returns the description of the token that answered, or the empty string. */
  String token() {
    return token;
  }
}
