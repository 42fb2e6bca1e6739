package io.countersign.deploy.drill;

import java.io.IOException;

/**
 * Thrown when the machine is too busy to arm devices within a trial's short limits. The batch of
 * trials is then repeated.
 */
final class MachineTooBusyException extends IOException {
  private static final long serialVersionUID = 1L;

  MachineTooBusyException(String message) {
    super(message);
  }
}
