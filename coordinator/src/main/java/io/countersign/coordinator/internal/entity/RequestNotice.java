package io.countersign.coordinator.internal.entity;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.delegation.DelegationUses;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.request.RequestInput;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;

/** A report from a {@link RequestEntity} to its parent. */
public sealed interface RequestNotice {
  /** The request's current view, and the size of the document that it holds in memory. */
  record Updated(Octets id, RequestView view, long contentBytes) implements RequestNotice {}

  /** The state of a batch or grant. */
  record MandateChanged(RequestState mandate) implements RequestNotice {}

  /** A batch or grant let a use in. Its client is still waiting for a reply. */
  record UseAdmitted(RequestInput.Submitted use, ActorRef<CoordinatorCommand.Reply> client)
      implements RequestNotice {}

  /** A use was accepted or recovered, or has ended. */
  record UseChanged(RequestState use) implements RequestNotice {}

  /** An approval under a substitution with a count was stored. */
  record DelegationUsed(DelegationUses.Used use) implements RequestNotice {}

  /** The journal holds no events for this id. */
  record NotInJournal(Octets id) implements RequestNotice {}

  /** A new request could not be stored. Its clients are still waiting for a reply. */
  record NotStored(
      Octets id, ActorRef<RequestCommand> actor, List<ActorRef<CoordinatorCommand.Reply>> clients)
      implements RequestNotice {}

  /** The state of a request for a configuration record. It precedes its {@link Updated}. */
  record RecordRequested(RequestState state, RequestView view) implements RequestNotice {}

  /** The request produced a signed configuration record, which must now be applied (I3). */
  record ConfigSigned(String record) implements RequestNotice {}

  /** An audit entry could not be written. The clients are still waiting for a reply. */
  record LogFailed(Throwable cause, List<ActorRef<CoordinatorCommand.Reply>> clients)
      implements RequestNotice {}
}
