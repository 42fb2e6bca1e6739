package io.countersign.coordinator;

import io.countersign.coordinator.internal.delegation.DelegationStore;
import io.countersign.coordinator.internal.entity.RequestActors;
import io.countersign.coordinator.internal.entity.RequestNotice;
import io.countersign.coordinator.internal.node.ConfigDistributor;
import io.countersign.coordinator.internal.node.CustodyActor;
import io.countersign.coordinator.internal.node.SecureChannel;
import io.countersign.coordinator.internal.pause.PauseStore;

/**
 * Internal messages of a {@link Coordinator}: its timers, and its children's notices as the message
 * adapters wrap them. Messages from outside are {@link CoordinatorCommand}s.
 */
sealed interface InternalMessage extends Coordinator.Message {
  /** The result of opening an envelope. */
  record FromChannel(SecureChannel.Notice notice) implements InternalMessage {}

  /** A report from a request's actor. */
  record FromRequest(RequestNotice notice) implements InternalMessage {}

  /** The outcome of applying a configuration record. */
  record FromDistributor(ConfigDistributor.Notice notice) implements InternalMessage {}

  /** A request or failure of the resharing actor. */
  record FromCustody(CustodyActor.Notice notice) implements InternalMessage {}

  /** A change of the delegations, or a failure to log one. */
  record FromDelegations(DelegationStore.Notice notice) implements InternalMessage {}

  /** A change of the pauses, or a failure to log one. */
  record FromPauses(PauseStore.Notice notice) implements InternalMessage {}

  /** A timer or termination message of the request actors. */
  record Supervision(RequestActors.Signal signal) implements InternalMessage {}

  /** The set of usable devices, keys or approvers changed. */
  record HealthChanged() implements InternalMessage {}

  /** An audit entry could not be written, so the action that it describes does not take effect. */
  record LogLost(Throwable cause) implements InternalMessage {}

  /** Messages of the halted state: try the audit log again, or the try succeeded. */
  enum Retry implements InternalMessage {
    DUE,
    SUCCEEDED
  }
}
