package io.countersign.deploy.bench;

/** A request of a bench was not signed, so there is nothing to measure; the message says why. */
public final class NotSignedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  NotSignedException(String message) {
    super(message);
  }
}
