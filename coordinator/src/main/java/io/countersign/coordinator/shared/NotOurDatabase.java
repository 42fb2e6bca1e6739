package io.countersign.coordinator.shared;

/** Thrown if the database belongs to another ring or an incompatible version of Countersign. */
public final class NotOurDatabase extends RuntimeException {
  private static final long serialVersionUID = 1L;

  NotOurDatabase(String message) {
    super(message);
  }
}
