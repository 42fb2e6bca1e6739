package io.countersign.deploy.bench.internal;

import java.io.IOException;

/** Thrown when a command that the bench runs fails or does not end in time. */
public final class StepFailedException extends IOException {
  private static final long serialVersionUID = 1L;

  StepFailedException(String message) {
    super(message);
  }
}
