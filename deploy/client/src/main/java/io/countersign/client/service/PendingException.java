package io.countersign.client.service;

/**
 * A signature with a key of the ring that still waits for approvers or devices. The request stays
 * open: {@link ServiceClient#awaitSignature} continues the wait.
 */
public final class PendingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String request;

  PendingException(String request, String missing) {
    super("request " + request + " is not signed yet" + (missing.isEmpty() ? "" : ": " + missing));
    this.request = request;
  }

  /** Returns the id of the ring's request. */
  public String request() {
    return request;
  }
}
