package io.countersign.deploy.client;

import io.countersign.client.ClientException;
import java.util.concurrent.TimeoutException;

/** {@code /v1} did not do what was asked: it was not reached, or it answered with a problem. */
public final class ApiException extends RuntimeException {
  private static final long serialVersionUID = 1L;


  private final String code;
  private final int status;

  ApiException(String code, int status, String message) {
    super(message);
    this.code = code;
    this.status = status;
  }


  /** The HTTP status, or 0 if there was no answer. */
  public int status() {
    return status;
  }

  /** The problem's code, or {@code unreachable}. */
  public String code() {
    return code;
  }

  /** Whether the same request may be sent again with hope. */
  public boolean transientFailure() {
    return new ClientException(code, status, "").transientFailure();
  }


  /** Whether the ring's rules refuse the request. */
  public boolean refused() {
    return status == 422 || status == 403;
  }
}
