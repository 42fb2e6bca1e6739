package io.countersign.deploy.local;

/** A failure to start or stop a ring's supervisor. The message gives the next step. */
public final class SupervisionException extends Exception {
  private static final long serialVersionUID = 1L;

  public SupervisionException(String message) {
    super(message);
  }
}
