package io.countersign.protocol.log;

/** Thrown if the log directory is locked by another process, or by another log in this process. */
public final class LogInUse extends LogException {
  private static final long serialVersionUID = 1L;

  LogInUse(String message) {
    super(message, null);
  }
}
