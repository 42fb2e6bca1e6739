package io.countersign.deploy.bench;

/** Thrown when a benchmark request was not signed, which leaves nothing to measure. */
public final class NotSignedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  NotSignedException(String message) {
    super(message);
  }
}
