package io.countersign.deploy.drill;

import java.io.IOException;

/** Thrown when a guard misbehaves in a way that prevents the drill from continuing. */
final class GuardViolationException extends IOException {
  private static final long serialVersionUID = 1L;

  GuardViolationException(String message) {
    super(message);
  }
}
