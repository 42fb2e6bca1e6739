package io.countersign.client;

import io.countersign.protocol.internal.text.AddressSecrets;

/** A failed API call: no coordinator was reachable, or it answered with an error. */
public final class ClientException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String code;
  private final int status;

  public ClientException(String code, int status, String message) {
    super(AddressSecrets.hide(message));
    this.code = code;
    this.status = status;
  }

  /** Returns the HTTP status, or 0 if there was no answer. */
  public int status() {
    return status;
  }

  /** Returns the API's error code, or {@code unreachable}. */
  public String code() {
    return code;
  }

  /** Returns true if the same call may succeed later: no answer, HTTP 408 or HTTP 503. */
  public boolean transientFailure() {
    return status == 0 || status == 408 || status == 503;
  }
}
