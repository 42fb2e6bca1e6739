package io.countersign.deploy.client;

import io.countersign.client.ClientException;

/** A failed API call: no coordinator was reachable, or it answered with an error. */
public final class ApiException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String code;
  private final int status;

  ApiException(String code, int status, String message) {
    super(message);
    this.code = code;
    this.status = status;
  }

  /** Returns the same failure as this type. */
  public static ApiException of(ClientException failure) {
    return new ApiException(failure.code(), failure.status(), String.valueOf(failure.getMessage()));
  }

  /** The HTTP status, or 0 if there was no answer. */
  public int status() {
    return status;
  }

  /** The problem's code, or {@code unreachable}. */
  public String code() {
    return code;
  }

  /** Returns true if the same call may succeed later. */
  public boolean transientFailure() {
    return new ClientException(code, status, "").transientFailure();
  }

  /** Returns true if the ring's rules refuse the request. */
  public boolean refused() {
    return status == 422 || status == 403;
  }
}
