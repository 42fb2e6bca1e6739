package io.countersign.device;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.device.CoreMessage.Asked;
import io.countersign.device.CoreMessage.Gathered;
import io.countersign.device.CoreMessage.Happened;
import io.countersign.device.CoreMessage.OpenedAgain;
import io.countersign.device.CoreMessage.Prepared;
import io.countersign.device.CoreMessage.RecordKept;
import io.countersign.device.CoreMessage.RecordTold;
import io.countersign.device.CoreMessage.Synced;
import io.countersign.device.CoreMessage.Ticked;
import io.countersign.device.CoreMessage.Unwritable;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.log.Halt;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.OwnHead;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A signing device as an actor: feeds the {@link DeviceCore} and carries out its effects, each
 * after what it rests on is durable (I7).
 *
 * <pre>
 *   Happened, Asked     step, effects into the queue
 *   Gathered            what waits in the queue is written, as one batch
 *   Synced              the effects behind that batch are carried out
 *   Unwritable          nothing is done any more: see HaltedDevice
 *   Ticked              step
 *   RecordTold          checked, kept on disk
 *   RecordKept          step; in force when that is in the log
 *   OpenedAgain         the shares of another record are taken over
 * </pre>
 *
 * <p>What takes long runs apart from the default dispatcher, so that a busy device does not look
 * dead to the cluster: computations on the compute dispatcher, writing on the log's thread. This
 * actor and the {@link DeviceFront}, whose steps take a millisecond or less, share the default one
 * with the transport: a change of pools wakes a thread each time.
 */
public final class SigningDevice {
  static final String CORE_DISPATCHER = "countersign.device.core-dispatcher";
  static final String COMPUTE_DISPATCHER = "countersign.device.compute-dispatcher";

  private final ActorContext<CoreMessage> context;
  private final DeviceSetup setup;
  private final ActorRef<DeviceFront.FromCore> front;
  private final DeviceCore core;
  private final JobRunner jobs;
  private final Executor compute;
  private final RecordTaker records;
  private final HeadSpeaker speaker;
  private final EffectQueue effects = new EffectQueue();
  private CoreState state = CoreState.EMPTY;
  private LogHead head;

  /** Whether {@link Gathered} is on its way. */
  private boolean gathering;

  private SigningDevice(
      ActorContext<CoreMessage> context, DeviceSetup setup, ActorRef<DeviceFront.FromCore> front) {
    this.context = context;
    this.setup = setup;
    this.front = front;
    this.core =
        new DeviceCore(
            setup.ring(),
            setup.self(),
            Holdings.of(setup.vault(), setup.shares()),
            octets -> Octets.of(setup.identity().sign(octets.toByteArray())),
            setup.limits());
    this.compute =
        context.getSystem().dispatchers().lookup(DispatcherSelector.fromConfig(COMPUTE_DISPATCHER));
    this.jobs = new JobRunner(context, setup, compute);
    this.records = new RecordTaker(setup.ring(), setup.records(), compute);
    this.head = setup.log().head();
    this.speaker =
        new HeadSpeaker(
            new NodeIdentity(setup.name(), setup.identity().publicKey().serial()),
            setup.identity()::sign);
  }

  /**
   * The whole device. While its log cannot be written it does nothing and says so; it fails with
   * {@link DeviceHalted} once it can, to begin anew, and with {@link OwnHead.RolledBack} when that
   * is not the log that it had. It closes vault and log when it stops, after what it was doing.
   */
  public static Behavior<SealedEnvelope> create(DeviceSetup setup) {
    return DeviceFront.create(setup);
  }

  /** The device behind its front. */
  static Behavior<CoreMessage> core(DeviceSetup setup, ActorRef<DeviceFront.FromCore> front) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new SigningDevice(context, setup, front).begin(timers)));
  }

  private Behavior<CoreMessage> begin(TimerScheduler<CoreMessage> timers) {
    timers.startTimerWithFixedDelay(new Ticked(), setup.limits().tick());
    state = state.with(setup.log().handOverLedger()).with(setup.log().heads());
    setup.vault().problems().forEach(problem -> context.getLog().warn("{}", problem));
    step(
        new Input.Began(
            new DeviceRecord.Started(
                setup.vault().engine().name(),
                setup.vault().engine().eraseGuarantee(),
                setup.vault().ready(),
                setup.vault().problems(),
                setup.ring().hash()),
            now()));
    return Behaviors.receive(CoreMessage.class)
        .onMessage(Happened.class, this::onHappened)
        .onMessage(Asked.class, this::onAsked)
        .onMessage(Gathered.class, message -> onGathered())
        .onMessage(Synced.class, message -> onSynced())
        .onMessage(RecordTold.class, this::onRecordTold)
        .onMessage(RecordKept.class, this::onRecordKept)
        .onMessage(OpenedAgain.class, this::onOpenedAgain)
        .onMessage(Unwritable.class, this::onUnwritable)
        .onMessage(Ticked.class, message -> onTicked())
        .onMessage(Prepared.class, this::onPrepared)
        .onSignal(PostStop.class, signal -> onStopped())
        .build();
  }

  private Behavior<CoreMessage> onHappened(Happened happened) {
    Behavior<CoreMessage> next = step(happened.input());
    if (happened.input() instanceof Input.Computed) {
      jobs.ended();
    }
    return next;
  }

  private Behavior<CoreMessage> onTicked() {
    if (state.clock().isTrusted() && state.ledger().hasForgottenTooMuch(now())) {
      throw new DeviceHalted(
          setup.name()
              + " begins anew: its clock was ahead and is not any more, and it had forgotten"
              + " requests that are valid yet");
    }
    jobs.tick();
    return step(new Input.Tick(now(), monotonic()));
  }

  private Behavior<CoreMessage> onPrepared(Prepared prepared) {
    jobs.prepared(prepared);
    return Behaviors.same();
  }

  /** No state and no effect holds a document, so its octets are free once it was judged. */
  private Behavior<CoreMessage> onAsked(Asked asked) {
    front.tell(new DeviceFront.Taken(asked.from(), asked.octets()));
    if (asked.message() instanceof DeviceProtocol.Heads told) {
      setup.log().requireOwnHead(asked.from(), told.heads(), setup.self());
    }
    return step(
        new Input.Received(
            asked.from(), asked.message(), asked.now(), setup.gate().refusal(setup.name())));
  }

  private Behavior<CoreMessage> onRecordTold(RecordTold told) {
    try {
      records.begin(told.record()).ifPresent(kept -> context.pipeToSelf(kept, RecordKept::new));
      front.tell(new DeviceFront.RecordJudged(told.from(), Optional.empty()));
    } catch (EvidenceException e) {
      front.tell(new DeviceFront.RecordJudged(told.from(), Optional.of(e.check())));
      return step(
          new Input.Unreadable(
              e.check(), told.from() + " told a record of the ring: " + e.getMessage(), now()));
    }
    return Behaviors.same();
  }

  private Behavior<CoreMessage> onRecordKept(RecordKept kept) {
    return records
        .kept(kept.next(), kept.failure())
        .map(next -> step(new Input.RecordKept(next, now())))
        .orElse(Behaviors.same());
  }

  private Behavior<CoreMessage> step(Input input) {
    Step step = core.step(state, input);
    state = step.state();
    effects.add(step.effects());
    return pump();
  }

  private Behavior<CoreMessage> onSynced() {
    head = setup.log().head();
    effects.synced();
    return pump();
  }

  private Behavior<CoreMessage> pump() {
    effects.release().forEach(this::carryOut);
    if (!gathering && effects.wantsWriting()) {
      gathering = true;
      // By way of the dispatcher, so that the front hands on what it has before.
      ActorRef<CoreMessage> self = context.getSelf();
      context.getExecutionContext().execute(() -> self.tell(new Gathered()));
    }
    return Behaviors.same();
  }

  private Behavior<CoreMessage> onGathered() {
    gathering = false;
    List<LogEntry> batch = effects.nextBatch();
    if (!batch.isEmpty()) {
      setup.log().know(state.ledger());
      context.pipeToSelf(
          setup.log().append(batch),
          (records, failure) -> failure == null ? new Synced() : new Unwritable(failure));
    }
    return Behaviors.same();
  }

  private void carryOut(Effect effect) {
    if (effect instanceof Effect.Send send) {
      front.tell(new DeviceFront.Answer(send.to(), send.message()));
    } else if (effect instanceof Effect.Compute compute) {
      jobs.start(compute.job());
    } else if (effect instanceof Effect.ExpectProof expected) {
      jobs.workAhead(expected);
    } else if (effect instanceof Effect.Report report) {
      front.tell(new DeviceFront.Answer(report.to(), report(report)));
    } else if (effect instanceof Effect.TellHead tell) {
      DeviceProtocol told = new DeviceProtocol.HeadTold(speaker.state(head, monotonic()));
      front.tell(new DeviceFront.Answer(tell.to(), told));
    } else if (effect instanceof Effect.Fault fault) {
      front.tell(new DeviceFront.Faulted(fault.of()));
    } else if (effect instanceof Effect.Obey obey) {
      records.obey(obey.next());
      openAgain();
    } else if (effect instanceof Effect.Note note) {
      log(note);
    }
  }

  /** The ring has got or lost a key of this device (M26); where there is a guard, it does this. */
  private void openAgain() {
    if (!setup.gate().isOfGuard() && !setup.vault().isOf(setup.ring(), setup.name())) {
      context.pipeToSelf(
          CompletableFuture.runAsync(() -> setup.vault().arm(setup.shares().open()), compute),
          (done, failure) -> new OpenedAgain(failure));
    }
  }

  private Behavior<CoreMessage> onOpenedAgain(OpenedAgain opened) {
    if (opened.failure() != null) {
      context.getLog().error("the shares were not opened again, start it anew", opened.failure());
      return Behaviors.same();
    }
    setup.vault().problems().forEach(problem -> context.getLog().error("{}", problem));
    context.getLog().info("{} holds {}", setup.name(), setup.vault().ready());
    openAgain(); // If another record came into force meanwhile.
    return Behaviors.same();
  }

  private void log(Effect.Note note) {
    if (note.warn()) {
      context.getLog().warn("{}", note.text());
    } else {
      context.getLog().info("{}", note.text());
    }
  }

  private DeviceProtocol report(Effect.Report report) {
    return new DeviceProtocol.DeviceState(
        report.id(),
        setup.name(),
        setup.vault().ready(),
        setup.vault().engine().name(),
        setup.vault().engine().eraseGuarantee(),
        setup.ring().sequence(),
        setup.ring().hash(),
        head.n(),
        Octets.ofHex(head.hash()),
        report.inFlight(),
        setup.limits().computations(),
        ResidentMemory.octets(),
        setup.gate().silentMillis(),
        List.of(),
        setup.gate().raised());
  }

  /** I7: what cannot be recorded is not done, and neither is anything after it. */
  private Behavior<CoreMessage> onUnwritable(Unwritable failed) {
    setup.gate().halted(setup.name());
    return Halt.of(failed.cause(), now())
        .map(
            halt ->
                new HaltedDevice(context, setup, front, speaker, halt)
                    .begin(effects.giveUp(), this::close))
        .orElseThrow(() -> DeviceHalted.by(setup.name(), failed.cause()));
  }

  private Behavior<CoreMessage> onStopped() {
    close();
    return Behaviors.same();
  }

  private void close() {
    setup.vault().close();
    try {
      setup.log().close();
    } catch (IOException e) {
      context.getLog().warn("the log of {} was not closed: {}", setup.name(), e.getMessage());
    }
  }

  private Duration monotonic() {
    return NodeClock.monotonic(setup.clock());
  }

  private Instant now() {
    return setup.clock().instant();
  }
}
