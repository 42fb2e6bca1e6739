package io.countersign.agent;

import static io.countersign.protocol.internal.rehearsal.Answer.FAILED;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.agent.AgentNode.Answer;
import io.countersign.agent.AgentNode.CardAnswered;
import io.countersign.agent.AgentNode.LogLost;
import io.countersign.agent.AgentNode.Message;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.WireException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The part of an {@link AgentNode} whose cards answer unlock offers and rehearsals. Only the node's
 * actor calls it.
 */
final class CardResponder {
  private static final int ANSWERS_AT_ONCE = 16;

  private final ActorContext<Message> context;
  private final AgentSetup setup;
  private final List<HostedAgent> hosted;
  private final SigningPool signers;
  private final GroupCommitter log;
  private final Consumer<Effect.Note> refusals;

  /** The answers that cards are computing, each as request id and agent. */
  private final Set<List<Object>> answering = new HashSet<>();

  /** True while a card answers a rehearsal. One at a time leaves the pool to approvals. */
  private final AtomicBoolean rehearsing = new AtomicBoolean();

  CardResponder(
      ActorContext<Message> context,
      AgentSetup setup,
      List<HostedAgent> hosted,
      SigningPool signers,
      GroupCommitter log,
      Consumer<Effect.Note> refusals) {
    this.context = context;
    this.setup = setup;
    this.hosted = hosted;
    this.signers = signers;
    this.log = log;
    this.refusals = refusals;
  }

  Behavior<Message> onAskAnswer(String from, AgentProtocol.AskAnswer ask) {
    ApproverCard card =
        hosted.stream()
            .map(HostedAgent::card)
            .filter(one ->
                one.name().equals(ask.agent())
                    && ask.request().length() == AgentNode.REQUEST_ID_BYTES)
            .findFirst()
            .orElseThrow(() ->
                new WireException(
                    "wire:payload", "malformed request id, or no such card on this node"));
    if (answering.size() < ANSWERS_AT_ONCE && answering.add(List.of(ask.request(), ask.agent()))) {
      Ring ring = setup.ring().snapshot();
      context.pipeToSelf(
          signers.run(() -> CardAnswers.ofMachine(ring, card, ask, setup.clock().instant())),
          (answer, failure) -> new CardAnswered(from, ask, answer, failure));
    }
    return Behaviors.same();
  }

  /** Sends an unlock answer once the log says that it was given (I7). */
  Behavior<Message> onCardAnswered(CardAnswered done) {
    AgentProtocol.AskAnswer ask = done.ask();
    UnlockAnswer answer = done.answer();
    answering.remove(List.of(ask.request(), ask.agent()));
    if (answer == null) {
      Throwable failure = Objects.requireNonNull(done.failure());
      Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
      String check = cause instanceof EvidenceException e ? e.check() : "card";
      refusals.accept(new Effect.Note(ask.request(), check, String.valueOf(cause.getMessage())));
      return Behaviors.same();
    }
    LogEntry entry =
        LogEntry.of(
            "unlock-answered",
            ask.request().hex(),
            Map.of("agent", ask.agent(), "device", ask.device(), "offer", answer.offer().hex()));
    var reply = new AgentProtocol.Answered(ask.request(), ask.device(), answer);
    context.pipeToSelf(
        log.submit(List.of(entry)),
        (written, failure) ->
            failure == null ? new Answer(done.to(), reply) : new LogLost(failure));
    return Behaviors.same();
  }

  /** Sends a card's proof once the log says that it was given (I7). */
  Behavior<Message> onRehearse(String from, Question question) {
    Optional<ApproverCard> card =
        hosted.stream()
            .map(HostedAgent::card)
            .filter(one -> one.name().equals(question.party()))
            .findFirst();
    boolean isAnswerable = card.isPresent() && question.wellFormed();
    if (!isAnswerable) {
      return Behaviors.same();
    }
    boolean isBusy = rehearsing.getAndSet(true);
    if (isBusy) {
      return Behaviors.same();
    }
    LogEntry entry =
        LogEntry.of(
            "node-rehearsed", question.challenge().hex(), Map.of("agent", question.party()));
    context.pipeToSelf(
        signers
            .run(() -> CardAnswers.rehearse(setup.ring(), card.get(), question))
            .exceptionally(failure ->
                question.unproved(
                    FAILED,
                    String.valueOf(
                        Objects.requireNonNullElse(failure.getCause(), failure).getMessage())))
            .thenCompose(answer -> log.submit(List.of(entry)).thenApply(written -> answer))
            .whenComplete((answer, failure) -> rehearsing.set(false)),
        (answer, failure) ->
            failure == null
                ? new Answer(from, new AgentProtocol.CardRehearsed(answer))
                : new LogLost(Objects.requireNonNullElse(failure.getCause(), failure)));
    return Behaviors.same();
  }
}
