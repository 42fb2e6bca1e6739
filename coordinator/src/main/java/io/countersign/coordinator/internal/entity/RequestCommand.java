package io.countersign.coordinator.internal.entity;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.internal.combine.CombineOutcome;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.request.RequestInput;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** What others may say to a {@link RequestEntity}. */
sealed interface RequestCommand {
  record Submit(RequestInput.Submitted submitted, ActorRef<CoordinatorCommand.Reply> replyTo)
      implements RequestCommand {}

  /** To whom the request is another's it is not found. */
  record Show(
      Predicate<ResolvedRequest> may, Duration waitFor, ActorRef<CoordinatorCommand.Reply> replyTo)
      implements RequestCommand {}

  record Decide(CoordinatorCommand.Decide decision) implements RequestCommand {}

  /** Its requester does not want it any more. */
  record Cancel(CoordinatorCommand.Cancel asked) implements RequestCommand {}

  record Arrived(String from, WireMessage message) implements RequestCommand {}

  /** Time passed or health changed. */
  record Wake() implements RequestCommand {}

  /** Everything sent before this is done; then it stops. */
  record Retire() implements RequestCommand {}

  /** Sent to itself after an open request was recovered from the journal. */
  record Begin() implements RequestCommand {}

  /** The result of a combining job. */
  record Computed(int attempt, CombineOutcome outcome) implements RequestCommand {}

  /** The audit entries of the step with this number are synced. */
  record Recorded(long number, List<LogRecord> records) implements RequestCommand {}

  /** The audit entries of a step could not be written. */
  record LogLost(Throwable cause) implements RequestCommand {}
}
