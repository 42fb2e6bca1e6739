package io.countersign.coordinator.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.internal.custody.CustodyDriver;
import io.countersign.coordinator.internal.custody.CustodyEffect;
import io.countersign.coordinator.internal.custody.CustodyInput;
import io.countersign.coordinator.internal.custody.RecordProgress;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.coordinator.internal.request.ConsentBook;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The actor around the {@link CustodyDriver}. It carries out the driver's effects in order, so that
 * none overtakes an audit entry (I7).
 */
public final class CustodyActor extends AbstractBehavior<CustodyActor.Message> {
  private static final String CHECKING = "countersign.coordinator.resharing-dispatcher";

  public sealed interface Message {}

  /** An input for the driver. */
  public record Take(CustodyInput input) implements Message {}

  /** Asks for the view. */
  public record Show(ActorRef<CoordinatorCommand.Reply> replyTo) implements Message {}

  /** Asks for the devices' statements. */
  public record ShowProgress(ActorRef<CoordinatorCommand.Reply> replyTo) implements Message {}

  private record Logged(@Nullable Throwable failure) implements Message {}

  /** An outcome that the parent must act on. */
  public sealed interface Notice {}

  /** The request for an automatic record must be submitted. It may be a repetition. */
  public record Submit(SignedRequest request, Octets content) implements Notice {}

  /** The audit log could not be written. */
  public record LogFailed(Throwable cause) implements Notice {}

  /** The actor's collaborators. */
  public record Parts(
      ConsentBook consents,
      InstantSource monotonicClock,
      HealthBoard board,
      GroupCommitter log,
      ActorRef<SecureChannel.Message> channel,
      ActorRef<ConfigDistributor.Message> distributor,
      ActorRef<AuditWriter.Message> auditWriter,
      ActorRef<Notice> parent) {}

  private final CoordinatorSetup setup;
  private final Parts parts;
  private final CustodyDriver driver;
  private final Executor checking;
  private final Deque<CustodyEffect> queued = new ArrayDeque<>();

  /** True while an audit entry is being written, and for good once that has failed. */
  private boolean writing;

  private CustodyActor(ActorContext<Message> context, CoordinatorSetup setup, Parts parts) {
    super(context);
    this.setup = setup;
    this.parts = parts;
    this.driver = new CustodyDriver(setup.name(), setup.identity()::sign);
    this.checking =
        context.getSystem().dispatchers().lookup(DispatcherSelector.fromConfig(CHECKING));
  }

  public static Behavior<Message> create(CoordinatorSetup setup, Parts parts) {
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(new Take(new CustodyInput.Tick()), CustodyDriver.TICK);
      // A restart would forget the journal's automatic record, so a failed step is skipped.
      return Behaviors.supervise(
              Behaviors.<Message>setup(context -> new CustodyActor(context, setup, parts)))
          .onFailure(SupervisorStrategy.resume());
    });
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Take.class, this::onTake)
        .onMessage(Show.class, this::onShow)
        .onMessage(ShowProgress.class, this::onShowProgress)
        .onMessage(Logged.class, this::onLogged)
        .build();
  }

  private CustodyDriver.Context now() {
    return new CustodyDriver.Context(
        setup.ring().snapshot(),
        parts.board().latest(),
        setup.clock().instant(),
        parts.monotonicClock().instant());
  }

  private Behavior<Message> onTake(Take message) {
    CustodyDriver.Context now = now();
    queued.addAll(driver.step(message.input(), now));
    if (message.input() instanceof CustodyInput.FromDevice) {
      parts
          .consents()
          .promised(
              driver.progress(now).promised().stream()
                  .map(RecordProgress.Promise::document)
                  .toList());
    }
    return proceed();
  }

  private Behavior<Message> onShow(Show message) {
    CustodyDriver.Context now = now();
    queued.addAll(driver.step(new CustodyInput.Tick(), now));
    message.replyTo().tell(new CoordinatorCommand.Shares(driver.view(now)));
    return proceed();
  }

  private Behavior<Message> onShowProgress(ShowProgress message) {
    CustodyDriver.Context now = now();
    queued.addAll(driver.step(new CustodyInput.Tick(), now));
    message.replyTo().tell(new CoordinatorCommand.Progress(driver.progress(now)));
    return proceed();
  }

  private Behavior<Message> onLogged(Logged message) {
    if (message.failure() != null) {
      parts.parent().tell(new LogFailed(message.failure()));
      return this;
    }
    writing = false;
    return proceed();
  }

  private Behavior<Message> proceed() {
    while (!writing && !queued.isEmpty()) {
      carryOut(queued.remove());
    }
    return this;
  }

  private void carryOut(CustodyEffect effect) {
    switch (effect) {
      case CustodyEffect.Log e -> {
        writing = true;
        getContext()
            .pipeToSelf(
                parts.log().submit(List.of(e.entry())), (records, failure) -> new Logged(failure));
      }
      case CustodyEffect.Unreadable e ->
          parts.auditWriter().tell(new AuditWriter.Unreadable(e.check(), e.detail()));
      case CustodyEffect.Send e ->
          parts.channel().tell(new SecureChannel.Send(e.device(), e.message()));
      case CustodyEffect.Compute e -> check(e);
      case CustodyEffect.Submit e -> parts.parent().tell(new Submit(e.request(), e.content()));
      case CustodyEffect.Apply e -> {
        var offer = new ConfigDistributor.Offer(e.record(), getContext().getSystem().ignoreRef());
        parts.distributor().tell(offer);
      }
      default -> throw new IllegalStateException("no handler for " + effect.getClass());
    }
  }

  /** If the job fails, its run ends at its deadline. */
  private void check(CustodyEffect.Compute effect) {
    var logger = getContext().getLog();
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(effect.job(), checking),
            (result, failure) -> {
              if (failure == null) {
                return new Take(result);
              }
              logger.error("a step of a resharing could not be verified", failure);
              return new Take(new CustodyInput.Tick());
            });
  }
}
