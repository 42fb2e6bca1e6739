package io.countersign.deploy.tls;

/** An unusable TLS key or secret file. The message names the file and the remedy. */
public final class TlsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public TlsException(String message) {
    super(message);
  }
}
