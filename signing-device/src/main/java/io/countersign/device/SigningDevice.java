package io.countersign.device;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.device.CoreMessage.Asked;
import io.countersign.device.CoreMessage.Flush;
import io.countersign.device.CoreMessage.Happened;
import io.countersign.device.CoreMessage.Prepared;
import io.countersign.device.CoreMessage.RecordApplied;
import io.countersign.device.CoreMessage.RecordKept;
import io.countersign.device.CoreMessage.RecordReceived;
import io.countersign.device.CoreMessage.RecordsReceived;
import io.countersign.device.CoreMessage.Reshared;
import io.countersign.device.CoreMessage.SharesReloaded;
import io.countersign.device.CoreMessage.Synced;
import io.countersign.device.CoreMessage.Ticked;
import io.countersign.device.CoreMessage.UnlockRefused;
import io.countersign.device.CoreMessage.Unwritable;
import io.countersign.device.internal.check.ShareInventory;
import io.countersign.device.internal.core.CoreState;
import io.countersign.device.internal.core.DeviceCore;
import io.countersign.device.internal.core.Effect;
import io.countersign.device.internal.core.EffectQueue;
import io.countersign.device.internal.core.Input;
import io.countersign.device.internal.core.Step;
import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.log.CertificateCopies;
import io.countersign.protocol.engine.internal.token.TokenException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.internal.node.ExcerptMessage;
import io.countersign.protocol.internal.node.RecordBacklog;
import io.countersign.protocol.internal.node.RecordRange;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.x509.CopyMessage;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.OwnHead;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The actor of a signing device. It feeds inputs to the {@link DeviceCore} and carries out each
 * effect once the log entries before it are durable (I7).
 *
 * <pre>
 *   Happened, Asked, Ticked   step the core, queue its effects
 *   Flush                     write the queued log entries as one batch
 *   Synced                    carry out the effects that waited for that batch
 *   Unwritable                halt: see HaltedDevice
 *   RecordReceived            verify the next configuration record, store it on disk
 *   RecordsReceived           the same for the first of several; the others wait in the backlog
 *   RecordApplied             the same for the next record of the backlog
 *   RecordKept                step the core, which logs the record and then applies it
 *   SharesReloaded            report the shares reloaded after a configuration change
 *   Reshared                  send the reply of the ReshareRunner, which gets all resharing messages
 * </pre>
 *
 * <p>Exponentiations run on the compute dispatcher and writes on the log's thread, so that a busy
 * device does not look dead to the cluster. This actor and the {@link DeviceFront} need at most a
 * millisecond per message. They share the default dispatcher with the transport, because each
 * switch between pools wakes a thread.
 */
public final class SigningDevice {
  static final String CORE_DISPATCHER = "countersign.device.core-dispatcher";
  static final String COMPUTE_DISPATCHER = "countersign.device.compute-dispatcher";

  private final ActorContext<CoreMessage> context;
  private final DeviceSetup setup;
  private final ActorRef<DeviceFront.FromCore> front;
  private final ShareInventory inventory;
  private final ShareLocks locks;
  private final NonceBook nonces;
  private final Optional<PauseFileWatch> pauseWatch;
  private final UnlockHandler unlocking;
  private final JobRunner jobs;
  private final ReshareRunner resharing;
  private final ShareRehearsal rehearsal;
  private final DeviceConditions conditions;
  private final CertificateCopies copies;
  private final ExcerptServer excerpts;
  private final Executor compute;
  private final RecordTaker records;
  private final RecordBacklog backlog;
  private final HeadSpeaker speaker;
  private final EffectQueue effects = new EffectQueue();
  private CoreState state = CoreState.EMPTY;
  private LogHead head;

  /** True while a {@link Flush} message is pending. */
  private boolean flushPending;

  /** True while a reload of the shares is to be repeated, because the token failed. */
  private boolean awaitsToken;

  private SigningDevice(
      ActorContext<CoreMessage> context, DeviceSetup setup, ActorRef<DeviceFront.FromCore> front) {
    this.context = context;
    this.setup = setup;
    this.front = front;
    ActorRef<CoreMessage> self = context.getSelf();
    LockSetup lockSetup = LockSetup.of(setup, () -> self.tell(new SharesReloaded(null)));
    this.locks = new ShareLocks(lockSetup);
    this.nonces =
        new NonceBook(setup.vault().engine(), setup.random(), setup.identity(), this::monotonic);
    this.inventory = new DeviceInventory(locks, setup.shares(), setup.log(), nonces);
    this.pauseWatch =
        setup.shares().pauseFile().map(file -> new PauseFileWatch(file, setup.log()::append));
    this.compute =
        context.getSystem().dispatchers().lookup(DispatcherSelector.fromConfig(COMPUTE_DISPATCHER));
    this.unlocking = new UnlockHandler(lockSetup, locks, compute, setup.limits().approvals());
    this.jobs = new JobRunner(context, setup, locks, nonces, compute);
    this.resharing = new ReshareRunner(context, setup, locks);
    this.rehearsal = new ShareRehearsal(setup, locks, resharing.thread());
    this.conditions =
        new DeviceConditions(
            setup, locks, new StoredShares(setup.shares().folder(), setup.vault(), locks));
    this.excerpts =
        new ExcerptServer(
            setup,
            context
                .getSystem()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig(ExcerptServer.DISPATCHER)));
    this.copies = new CertificateCopies(setup.ring(), setup.shares().copies());
    this.records = new RecordTaker(setup.ring(), setup.records(), compute);
    this.backlog = new RecordBacklog(setup.ring());
    this.head = setup.log().head();
    this.speaker = HeadSpeaker.of(setup.name(), setup.identity());
  }

  /**
   * Creates a device without a guard. While its log is unwritable it refuses all work; once the log
   * is writable again it fails with {@link DeviceHalted}, to be restarted. It fails with {@link
   * OwnHead.RolledBack} if its log turns out to be an older copy. When it stops, it finishes
   * running work and closes vault and log.
   */
  public static Behavior<SealedEnvelope> create(DeviceSetup setup) {
    return DeviceFront.create(setup);
  }

  /** Creates the core actor, which the front spawns. */
  static Behavior<CoreMessage> core(DeviceSetup setup, ActorRef<DeviceFront.FromCore> front) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new SigningDevice(context, setup, front).begin(timers)));
  }

  private Behavior<CoreMessage> begin(TimerScheduler<CoreMessage> timers) {
    timers.startTimerWithFixedDelay(new Ticked(), setup.limits().tick());
    unlocking.settle();
    state = state.with(setup.log().handOverLedger()).with(setup.log().heads());
    setup.vault().problems().forEach(problem -> context.getLog().warn("{}", problem));
    step(
        new Input.Startup(
            new DeviceEvent.Started(
                setup.vault().engine().name(),
                setup.vault().engine().eraseGuarantee(),
                setup.vault().ready(),
                setup.vault().problems(),
                setup.ring().hash()),
            now()));
    return Behaviors.receive(CoreMessage.class)
        .onMessage(Happened.class, this::onHappened)
        .onMessage(Asked.class, this::onAsked)
        .onMessage(Flush.class, message -> onFlush())
        .onMessage(Synced.class, message -> onSynced())
        .onMessage(RecordReceived.class, this::onRecordReceived)
        .onMessage(RecordsReceived.class, this::onRecordsReceived)
        .onMessage(RecordApplied.class, message -> onRecordApplied())
        .onMessage(RecordKept.class, this::onRecordKept)
        .onMessage(SharesReloaded.class, this::onSharesReloaded)
        .onMessage(Reshared.class, this::onReshared)
        .onMessage(UnlockRefused.class, this::onUnlockRefused)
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
    if (state.clock().isTrusted() && state.ledger().lacksValidRequests(now())) {
      throw new DeviceHalted(
          setup.name()
              + " restarts to reload its log: while its clock was ahead, it dropped"
              + " requests that are still valid");
    }
    jobs.tick();
    if (awaitsToken) {
      awaitsToken = false;
      reloadShares();
    }
    nonces.expire();
    pauseWatch.ifPresent(PauseFileWatch::tick);
    unlocking.settle();
    resharing.tick();
    return step(new Input.Tick(now(), monotonic()));
  }

  private Behavior<CoreMessage> onPrepared(Prepared prepared) {
    jobs.prepared(prepared);
    return Behaviors.same();
  }

  /**
   * Handles a request. Its bytes are freed at once, because no state or effect retains a document.
   */
  private Behavior<CoreMessage> onAsked(Asked asked) {
    front.tell(new DeviceFront.Taken(asked.from(), asked.bytes()));
    if (asked.message() instanceof DeviceProtocol.Reshare carrier) {
      resharing.ask(
          asked.from(), carrier, state.ledger().promise(), state.ledger().pauses().inForce());
      return Behaviors.same();
    }
    if (asked.message() instanceof DeviceProtocol.Rehearse rehearse) {
      rehearsal.ask(
          rehearse.question(),
          answer ->
              front.tell(
                  new DeviceFront.Answer(asked.from(), new DeviceProtocol.Rehearsed(answer))));
      return Behaviors.same();
    }
    if (asked.message() instanceof DeviceProtocol.AskRecord ask) {
      return answerFromRecords(asked.from(), ask.sequence(), /* range= */ false);
    }
    if (DeviceProtocol.enclosed(asked.message(), RecordRange.class).orElse(null)
        instanceof RecordRange.AskRecords ask) {
      return answerFromRecords(asked.from(), ask.first(), /* range= */ true);
    }
    if (DeviceProtocol.enclosed(asked.message(), ExcerptMessage.class).orElse(null)
        instanceof ExcerptMessage.AskExcerpt ask) {
      excerpts.ask(ask, reply -> front.tell(new DeviceFront.Answer(asked.from(), reply)));
      return Behaviors.same();
    }
    CopyMessage copying = DeviceProtocol.enclosed(asked.message(), CopyMessage.class).orElse(null);
    if (copying instanceof CopyMessage.KeepCopies keep) {
      answerFromCopies(asked.from(), () -> copies.keep(keep));
      return Behaviors.same();
    }
    if (copying instanceof CopyMessage.AskCopies ask) {
      answerFromCopies(asked.from(), () -> copies.read(ask));
      return Behaviors.same();
    }
    if (asked.message() instanceof DeviceProtocol.AskSources) {
      front.tell(
          new DeviceFront.Answer(asked.from(), new DeviceProtocol.Sources(setup.gate().sources())));
      return Behaviors.same();
    }
    ActorRef<CoreMessage> self = context.getSelf();
    if (unlocking.answer(
        asked.message(),
        state.ledger(),
        reply -> {
          if (reply instanceof DeviceProtocol.Unlocking state && !state.problem().isEmpty()) {
            self.tell(new UnlockRefused(asked.from(), state.request().hex(), state.problem()));
          }
          front.tell(new DeviceFront.Answer(asked.from(), reply));
        })) {
      return Behaviors.same();
    }
    if (DeviceProtocol.enclosed(asked.message(), PauseMessage.class).orElse(null)
        instanceof PauseMessage.Hold hold) {
      resharing.noteReceipt(hold.voucher(), state.ledger().pauses().inForce());
    }
    if (asked.message() instanceof DeviceProtocol.Heads told) {
      setup.log().requireOwnHead(asked.from(), told.heads(), setup.self());
    }
    return step(
        new Input.Received(
            asked.from(), asked.message(), asked.now(), setup.gate().refusal(setup.name())));
  }

  private void answerFromCopies(String to, Supplier<CopyMessage> work) {
    resharing
        .thread()
        .execute(() -> front.tell(new DeviceFront.Answer(to, DeviceProtocol.enclose(work.get()))));
  }

  private Behavior<CoreMessage> answerFromRecords(String to, long first, boolean range) {
    compute.execute(() -> front.tell(new DeviceFront.Answer(to, storedRecords(first, range))));
    return Behaviors.same();
  }

  /** Reads records that this device has applied. It blocks, and may run on any thread. */
  private DeviceProtocol storedRecords(long sequence, boolean range) {
    String problem = "has no record " + sequence;
    long current = setup.ring().sequence();
    try {
      if (sequence >= 1 && sequence <= current) {
        List<String> texts =
            RecordRange.read(setup.records(), sequence, range ? current : sequence);
        if (!texts.isEmpty()) {
          return range
              ? new DeviceProtocol.NextRecords(sequence, texts)
              : new DeviceProtocol.NextRecord(texts.get(0));
        }
      }
    } catch (IOException | EvidenceException e) {
      problem = "cannot read record " + sequence;
    }
    Refusal none =
        Refusal.of(Refusal.Code.NOT_READY, "ring-record:sequence", setup.name() + " " + problem);
    return new DeviceProtocol.Refused(Octets.EMPTY, 0, setup.name(), none);
  }

  private Behavior<CoreMessage> onUnlockRefused(UnlockRefused refused) {
    String detail =
        "request " + refused.request() + " from " + refused.from() + ": " + refused.problem();
    return step(new Input.Unreadable("unlock:request", detail, now()));
  }

  /** Sends a reply whose acts are already logged. A refusal is noted, unless it is routine. */
  private Behavior<CoreMessage> onReshared(Reshared done) {
    front.tell(new DeviceFront.Answer(done.to(), done.reply().wire()));
    if (!(done.reply() instanceof ReshareMessage.Declined declined)) {
      return Behaviors.same();
    }
    Refusal refusal = declined.refusal();
    if (refusal.code() == Refusal.Code.BAD_REQUEST) {
      front.tell(new DeviceFront.Faulted(done.to()));
    } else if (refusal.code() != Refusal.Code.BAD_CONTRIBUTION
        && !refusal.check().equals("reshare:storage")) {
      return Behaviors.same();
    }
    String detail = declined.step() + " from " + done.to() + ": " + refusal.detail();
    return step(new Input.Unreadable(refusal.check(), detail, now()));
  }

  private Behavior<CoreMessage> onRecordReceived(RecordReceived told) {
    front.tell(new DeviceFront.RecordJudged(told.from(), take(told.from(), told.record())));
    return Behaviors.same();
  }

  private Behavior<CoreMessage> onRecordsReceived(RecordsReceived told) {
    backlog.replace(told.from(), told.range().first(), told.range().records());
    Optional<String> wrong = backlog.next().flatMap(next -> take(next.from(), next.record()));
    front.tell(new DeviceFront.RecordJudged(told.from(), wrong));
    return Behaviors.same();
  }

  private Behavior<CoreMessage> onRecordApplied() {
    backlog
        .next()
        .map(next -> new DeviceFront.RecordJudged(next.from(), take(next.from(), next.record())))
        .filter(judged -> judged.wrong().isPresent())
        .ifPresent(front::tell);
    return Behaviors.same();
  }

  /** Starts applying a configuration record. Returns the failed check if it is invalid. */
  private Optional<String> take(String from, String record) {
    try {
      records.begin(record).ifPresent(kept -> context.pipeToSelf(kept, RecordKept::new));
      return Optional.empty();
    } catch (EvidenceException e) {
      String detail = from + " sent an invalid configuration record: " + e.getMessage();
      step(new Input.Unreadable(e.check(), detail, now()));
      return Optional.of(e.check());
    }
  }

  private Behavior<CoreMessage> onRecordKept(RecordKept kept) {
    return records
        .kept(kept.next(), kept.failure())
        .map(next -> step(new Input.RecordKept(next, now())))
        .orElse(Behaviors.same());
  }

  private Behavior<CoreMessage> step(Input input) {
    DeviceCore core =
        new DeviceCore(
            setup.ring(),
            setup.self(),
            inventory,
            octets -> Octets.of(setup.identity().sign(octets.toByteArray())),
            setup.limits());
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
    if (!flushPending && effects.wantsWriting()) {
      flushPending = true;
      // Go through the dispatcher, so that the front can first deliver more requests for this
      // batch.
      ActorRef<CoreMessage> self = context.getSelf();
      context.getExecutionContext().execute(() -> self.tell(new Flush()));
    }
    return Behaviors.same();
  }

  private Behavior<CoreMessage> onFlush() {
    flushPending = false;
    List<LogEntry> batch = effects.nextBatch();
    if (!batch.isEmpty()) {
      setup.log().setLedger(state.ledger());
      context.pipeToSelf(
          setup.log().append(batch),
          (records, failure) -> failure == null ? new Synced() : new Unwritable(failure));
    }
    return Behaviors.same();
  }

  private void carryOut(Effect effect) {
    switch (effect) {
      case Effect.Send send -> front.tell(new DeviceFront.Answer(send.to(), send.message()));
      case Effect.Compute compute -> jobs.start(compute.job());
      case Effect.ExpectProof expected -> jobs.workAhead(expected);
      case Effect.Report report -> front.tell(new DeviceFront.Answer(report.to(), report(report)));
      case Effect.TellHead tell -> {
        DeviceProtocol told = new DeviceProtocol.HeadTold(speaker.state(head, monotonic()));
        front.tell(new DeviceFront.Answer(tell.to(), told));
      }
      case Effect.Fault fault -> front.tell(new DeviceFront.Faulted(fault.of()));
      case Effect.ApplyConfig obey -> {
        records.obey(obey.next());
        reloadShares();
        unlocking.settle();
        resharing.tick();
        if (backlog.next().isPresent()) {
          context.getSelf().tell(new RecordApplied());
        }
      }
      case Effect.Note note -> log(note);
      default -> throw new IllegalStateException("no handler for " + effect.getClass().getName());
    }
  }

  /**
   * Reloads the shares if the device's keys changed, or drops them if the record does not name its
   * build. On a guarded device the guard does this.
   */
  private void reloadShares() {
    if (setup.gate().isOfGuard()) {
      return;
    }
    if (!setup.gate().allowsBuild()) {
      setup.vault().disarm();
      context.getLog().warn("{}", setup.gate().shut(setup.name()).detail());
    } else if (!setup.vault().isOf(setup.ring(), setup.name())) {
      context.pipeToSelf(
          CompletableFuture.runAsync(() -> setup.vault().arm(setup.shares().open()), compute),
          (done, failure) -> new SharesReloaded(failure));
    }
  }

  private Behavior<CoreMessage> onSharesReloaded(SharesReloaded opened) {
    awaitsToken = TokenException.caused(opened.failure());
    if (awaitsToken) {
      return Behaviors.same();
    }
    if (opened.failure() != null) {
      context
          .getLog()
          .error("the shares could not be reloaded: restart the device", opened.failure());
      return Behaviors.same();
    }
    setup.vault().problems().forEach(problem -> context.getLog().error("{}", problem));
    context.getLog().info("{} holds {}", setup.name(), setup.vault().ready());
    reloadShares(); // The configuration may have changed again meanwhile.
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
    pauseWatch.ifPresent(PauseFileWatch::tick);
    List<String> ready = locks.ready();
    List<DeviceProtocol.AlarmCount> alarms = new ArrayList<>(setup.gate().raised());
    conditions.find(ready).forEach(one -> alarms.add(one.alarm()));
    setup
        .shares()
        .token()
        .ifPresent(token -> alarms.addAll(DeviceToken.of(setup.name(), token).alarms()));
    return new DeviceProtocol.DeviceState(
        report.id(),
        setup.name(),
        ready,
        setup.vault().engine().name(),
        setup.vault().engine().eraseGuarantee(),
        setup.ring().sequence(),
        setup.ring().hash(),
        head.n(),
        Octets.ofHex(head.hash()),
        report.inFlight(),
        setup.limits().computations(),
        ResidentMemory.bytes(),
        setup.gate().silentMillis(),
        List.of(),
        alarms);
  }

  /** Halts the device: nothing may happen without a log entry (I7). */
  private Behavior<CoreMessage> onUnwritable(Unwritable failed) {
    setup.gate().halted(setup.name());
    resharing.close();
    return new HaltedDevice(context, setup, front, speaker, failed.cause())
        .begin(effects.discardAll(), this::close);
  }

  private Behavior<CoreMessage> onStopped() {
    nonces.close();
    close();
    return Behaviors.same();
  }

  private void close() {
    resharing.close();
    setup.vault().close();
    try {
      setup.log().close();
    } catch (IOException e) {
      context.getLog().warn("the log of {} was not closed: {}", setup.name(), Causes.of(e));
    }
  }

  private Duration monotonic() {
    return NodeClock.monotonic(setup.clock());
  }

  private Instant now() {
    return setup.clock().instant();
  }
}
