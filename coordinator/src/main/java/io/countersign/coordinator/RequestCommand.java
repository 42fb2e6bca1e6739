package io.countersign.coordinator;

import akka.actor.typed.ActorRef;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.function.Predicate;

/** What others may say to a {@link RequestEntity}. */
sealed interface RequestCommand extends RequestEntity.Message {
  record Submit(RequestInput.Submitted submitted, ActorRef<CoordinatorCommand.Reply> replyTo)
      implements RequestCommand {}

  /** To whom the request is another's it is not found. */
  record Show(Predicate<Matter> may, Duration waitFor, ActorRef<CoordinatorCommand.Reply> replyTo)
      implements RequestCommand {}

  record Decide(CoordinatorCommand.Decide decision) implements RequestCommand {}

  /** Its requester does not want it any more. */
  record Cancel(CoordinatorCommand.Cancel asked) implements RequestCommand {}

  record Arrived(String from, WireMessage message) implements RequestCommand {}

  /** Time passed or health changed. */
  record Wake() implements RequestCommand {}

  /** Everything sent before this is done; then it stops. */
  record Retire() implements RequestCommand {}
}
