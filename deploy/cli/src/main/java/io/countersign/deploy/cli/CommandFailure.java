package io.countersign.deploy.cli;

/**
 * An expected failure of a command, with a non-zero exit code and a message that names the cause
 * and the next step.
 */
public final class CommandFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ExitCode exit;

  public CommandFailure(ExitCode exit, String message) {
    super(message);
    this.exit = exit;
  }

  public ExitCode exit() {
    return exit;
  }
}
