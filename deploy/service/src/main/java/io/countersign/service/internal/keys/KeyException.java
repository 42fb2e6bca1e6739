package io.countersign.service.internal.keys;

import org.jspecify.annotations.Nullable;

/** The key server cannot do what was asked. The message never contains a key. */
public final class KeyException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The kind of failure. */
  public enum Kind {
    /** A later call, or another server, may succeed. */
    UNAVAILABLE,
    /** The store holds something that no service of this domain wrote there, or is out of date. */
    DAMAGED,
    /** The request is wrong or not allowed. */
    REFUSED
  }

  private final Kind kind;

  KeyException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  static KeyException sealed() {
    return unavailable("the service is sealed: unseal it");
  }

  static KeyException unavailable(String message) {
    return new KeyException(Kind.UNAVAILABLE, message, null);
  }

  static KeyException refused(String message) {
    return new KeyException(Kind.REFUSED, message, null);
  }

  static KeyException damaged(String problem) {
    return new KeyException(
        Kind.DAMAGED,
        problem + ": find out who wrote to the store, and restore it from the latest backup",
        null);
  }
}
