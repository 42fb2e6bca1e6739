package io.countersign.coordinator;

/**
 * Internal messages of a {@link Coordinator}: its timers, and its children's notices as the message
 * adapters wrap them. Messages from outside are {@link CoordinatorCommand}s.
 */
sealed interface CoordinatorNews extends Coordinator.Message {
  /** The result of opening an envelope. */
  record FromChannel(Switchboard.Notice notice) implements CoordinatorNews {}

  /** A report from a request's actor. */
  record FromRequest(RequestNotice notice) implements CoordinatorNews {}

  /** The outcome of applying a configuration record. */
  record FromDistributor(Registrar.Notice notice) implements CoordinatorNews {}

  /** A timer or termination message of the request actors. */
  record Supervision(RequestActors.Signal signal) implements CoordinatorNews {}

  /** The set of usable devices, keys or approvers changed. */
  record HealthChanged() implements CoordinatorNews {}

  /** An audit entry could not be written, so the action that it describes does not take effect. */
  record LogLost(Throwable cause) implements CoordinatorNews {}

  /** Messages of the halted state: try the audit log again, or the try succeeded. */
  enum Retry implements CoordinatorNews {
    DUE,
    SUCCEEDED
  }
}
