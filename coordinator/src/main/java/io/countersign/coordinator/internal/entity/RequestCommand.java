package io.countersign.coordinator.internal.entity;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.internal.combine.CombineOutcome;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.request.RequestInput;
import io.countersign.coordinator.internal.support.Backlog.Awaited;
import io.countersign.coordinator.internal.support.Backlog.Deferred;
import io.countersign.coordinator.internal.support.Backlog.Quota;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The messages that a {@link RequestEntity} receives. */
sealed interface RequestCommand {
  /** Returns how many may wait. The coordinator's own messages have no limit. */
  default Optional<Quota> quota() {
    return Optional.empty();
  }

  record Submit(RequestInput.Submitted submitted, ActorRef<CoordinatorCommand.Reply> replyTo)
      implements RequestCommand {
    @Override
    public Optional<Quota> quota() {
      return Quota.ofCaller(submitted.request().request().requester(), replyTo);
    }
  }

  /**
   * Asks for the request's state. Replies NotFound unless {@code may} allows the caller to see it.
   */
  record Show(
      String caller,
      Predicate<ResolvedRequest> may,
      Duration waitFor,
      ActorRef<CoordinatorCommand.Reply> replyTo)
      implements RequestCommand {
    @Override
    public Optional<Quota> quota() {
      return Quota.ofCaller(caller, replyTo);
    }
  }

  record ShowChains(CoordinatorCommand.ShowChains asked) implements RequestCommand {
    @Override
    public Optional<Quota> quota() {
      return Quota.ofCaller(asked.agent(), asked.replyTo());
    }
  }

  record ShowTimeline(ActorRef<CoordinatorCommand.Reply> replyTo) implements RequestCommand {
    @Override
    public Optional<Quota> quota() {
      return Quota.ofCaller("consoles", replyTo);
    }
  }

  record Decide(CoordinatorCommand.Decide decision) implements RequestCommand {
    @Override
    public Optional<Quota> quota() {
      return Quota.ofCaller(decision.agent(), decision.replyTo());
    }
  }

  /** The requester cancels the request. */
  record Cancel(CoordinatorCommand.Cancel asked) implements RequestCommand {
    @Override
    public Optional<Quota> quota() {
      return Quota.ofCaller(asked.requester(), asked.replyTo());
    }
  }

  /** The requester ends this batch or grant, with a verified statement. */
  record End(CoordinatorCommand.EndMandate asked) implements RequestCommand {
    @Override
    public Optional<Quota> quota() {
      return Quota.ofCaller(asked.requester(), asked.replyTo());
    }
  }

  /** Asks this batch or grant to let a use in. A refusal or an end overtakes the waiting uses. */
  record AdmitUse(CoordinatorCommand.SubmitUse asked) implements RequestCommand, Deferred {
    @Override
    public Optional<Quota> quota() {
      return Quota.ofCaller(asked.request().request().requester(), asked.replyTo());
    }
  }

  /** Asks this batch or grant to report its state, for a use that waits for it. */
  record Announce() implements RequestCommand {}

  /** Tells this batch that an entry is signed. */
  record EntrySigned(List<Integer> slots) implements RequestCommand, Deferred {}

  /** Stores the entries of this batch that were signed since its last write. */
  record StoreEntries() implements RequestCommand, Deferred {}

  /** An input that needs no reply. */
  record Input(RequestInput input) implements RequestCommand {}

  record Arrived(String from, WireMessage message) implements RequestCommand {
    @Override
    public Optional<Quota> quota() {
      return Quota.ofNode(from);
    }
  }

  /** Time passed or health changed. */
  record Wake() implements RequestCommand {}

  /** Stops the actor after all earlier messages are processed. */
  record Retire() implements RequestCommand, Deferred {}

  /** Sent to itself after an open request was recovered from the journal. */
  record Begin() implements RequestCommand {}

  /** The delegations, on which this request's approvals depend, were read from the journal. */
  record DelegationsRead() implements RequestCommand, Awaited {}

  /** The CA database has granted or refused a reservation of the {@link CaGate}. */
  record CaChecked(Object reservation, Optional<EvidenceException> refusal)
      implements RequestCommand {}

  /** The result of a combining job. */
  record Computed(int attempt, CombineOutcome outcome) implements RequestCommand {}

  /** The audit entries of the step with this number are synced. */
  record Recorded(long number, List<LogRecord> records) implements RequestCommand, Awaited {}

  /** The audit entries of a step could not be written. */
  record LogLost(Throwable cause) implements RequestCommand, Awaited {}
}
