package io.countersign.device;

import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import io.countersign.device.internal.guard.Erasure;
import io.countersign.device.internal.guard.GuardGate;
import io.countersign.device.internal.guard.GuardMessage;
import io.countersign.device.internal.guard.GuardMessage.Logged;
import io.countersign.device.internal.guard.GuardMessage.MarkWritten;
import io.countersign.device.internal.guard.GuardMessage.Opened;
import io.countersign.device.internal.guard.HeartbeatMonitor;
import io.countersign.device.internal.guard.MarkWriter;
import io.countersign.device.internal.guard.SatellitePoller;
import io.countersign.device.internal.log.EventWriter;
import io.countersign.protocol.engine.internal.token.TokenException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.log.LogEntry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Carries out the guard's decisions on the share vault and the gate (I5). The mark is the guard's
 * saved state.
 *
 * <pre>
 *   arm      sync the log entry, load the shares, open the gate; again if a key is added or deleted
 *   disarm   close the gate, erase the shares from memory, save the mark, log
 *   erase    close the gate, erase the shares from memory, save the mark, destroy the files
 *            (with retries), log, then fail with DeviceErased even if logging failed
 * </pre>
 *
 * <p>The gate is also closed while the mark cannot be saved in time. Closing never waits for the
 * disk; opening always does (I7). Confined to the guard actor, which passes on the results of
 * asynchronous writes and loads.
 */
final class VaultController {
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final ActorContext<GuardMessage> context;
  private final GuardSetup setup;
  private final GuardGate gate;
  private final HeartbeatMonitor heartbeat;
  private final SatellitePoller satellites;
  private final MarkWriter marks;
  private final Erasure erasure;
  private final Executor compute;

  /** Number of the current arming. Results of earlier armings are discarded. */
  private long arming = Logged.OF_NONE;

  private boolean open;
  private Duration nextTry = Duration.ZERO;

  /** Boot-clock time until which a threat rule keeps the device disarmed. */
  private Duration heldUntil = Duration.ZERO;

  /** The objection to the device's build that was logged last. */
  private Optional<String> reported = Optional.empty();

  VaultController(
      ActorContext<GuardMessage> context,
      GuardSetup setup,
      GuardGate gate,
      HeartbeatMonitor heartbeat,
      SatellitePoller satellites,
      MarkWriter marks) {
    this.context = context;
    this.setup = setup;
    this.gate = gate;
    this.heartbeat = heartbeat;
    this.satellites = satellites;
    this.marks = marks;
    this.erasure = new Erasure(setup.device(), setup.destroy(), context.getLog());
    this.compute =
        context
            .getSystem()
            .dispatchers()
            .lookup(DispatcherSelector.fromConfig(SigningDevice.COMPUTE_DISPATCHER));
  }

  boolean isOpen() {
    return open;
  }

  /** Arms again if the vault lacks shares, and saves the mark if it is due. */
  void tick(Ring ring, Reading now) {
    Optional<String> wrong = wrongBuild(now.boot());
    if (wrong.isPresent() && open) {
      disarm(wrong.get());
    } else if (wrong.isPresent() && heartbeat.isArmed() && !wrong.equals(reported)) {
      context.getLog().warn("{} stays disarmed: {}", setup.device(), wrong.get());
    }
    reported = heartbeat.isArmed() ? wrong : Optional.empty();
    boolean hasAll = setup.vault().isClosed() || (open && setup.vault().isOf(ring, setup.device()));
    if (heartbeat.isArmed() && !hasAll && now.boot().compareTo(nextTry) >= 0) {
      arm();
    }
    if (!heartbeat.isErased() && marks.isDue(now.boot())) {
      saveMark(now);
    }
  }

  /** Returns why the device's build may not use the shares, if it may not. */
  private Optional<String> wrongBuild(Duration now) {
    if (!gate.allowsBuild()) {
      return Optional.of("the ring's record does not name its build (guard:software)");
    }
    return heartbeat.isExpected(now)
        ? Optional.empty()
        : Optional.of("too few heartbeat sources expect its build; they or it may lack a record");
  }

  private boolean mayArm(Duration now) {
    return satellites.allow(now) && wrongBuild(now).isEmpty();
  }

  /** Updates the gate from the heartbeat state, the vault and the mark. */
  void setGate() {
    heartbeat.heardAt().ifPresent(gate::heard);
    gate.heardEach(satellites.lastHeard(heartbeat.lastHeard()));
    gate.marked(marks.isSaved());
    Optional<Duration> until =
        heartbeat.armedUntil().map(end -> Collections.min(List.of(end, heartbeat.expectedUntil())));
    gate.openUntil(open && marks.isSaved() ? until : Optional.empty());
  }

  /** Starts arming, unless a threat rule, the satellites or its build forbid it. */
  void arm() {
    Duration now = setup.clock().get().boot();
    if (now.compareTo(heldUntil) < 0) {
      nextTry = heldUntil;
      return;
    }
    if (!mayArm(now)) {
      nextTry = now;
      return;
    }
    arming++;
    nextTry = now.plus(RETRY).plus(RETRY);
    context.getLog().info("{} hears enough heartbeat sources and is arming", setup.device());
    append(EventWriter.ARMED, arming);
  }

  /** Starts loading the shares once the log entry of the current arming is durable. */
  void logged(Logged message) {
    boolean waitsForIt = message.arming() != Logged.OF_NONE && message.arming() == arming;
    if (!waitsForIt || !heartbeat.isArmed()) {
      return;
    }
    if (!message.durable()) {
      context.getLog().warn("{} stays disarmed: its log cannot be written", setup.device());
      return;
    }
    nextTry = Duration.ofSeconds(Long.MAX_VALUE);
    context.pipeToSelf(
        CompletableFuture.supplyAsync(setup.opening(), compute),
        (vault, failure) -> new Opened(message.arming(), vault, failure));
  }

  /** Installs the loaded shares and opens the gate, if arming is still permitted. */
  void opened(Opened message) {
    ShareVault opened = message.vault();
    if (TokenException.caused(message.failure())) {
      // The same arming goes on, so that waiting for the token does not fill the audit log.
      context.scheduleOnce(
          RETRY, context.getSelf(), new Logged(message.arming(), /* durable= */ true));
      return;
    }
    if (opened == null) {
      context.getLog().error("the shares cannot be opened", message.failure());
      if (message.arming() == arming) {
        nextTry = setup.clock().get().boot().plus(RETRY);
      }
      return;
    }
    boolean allowed = mayArm(setup.clock().get().boot());
    if (message.arming() != arming || !heartbeat.isArmed() || !allowed) {
      nextTry = allowed ? nextTry : Duration.ZERO;
      opened.close();
      return;
    }
    setup.vault().arm(opened);
    open = true;
    nextTry = setup.clock().get().boot().plus(RETRY);
    setGate();
    setup.vault().problems().forEach(problem -> context.getLog().error("{}", problem));
    context.getLog().info("{} is armed with {}", setup.device(), setup.vault().ready());
  }

  /** Closes the gate and erases the shares from memory, without waiting for the disk. */
  void shut() {
    arming++;
    gate.openUntil(Optional.empty());
    open = false;
    setup.vault().disarm();
  }

  void disarm(String why) {
    shut();
    nextTry = Duration.ZERO;
    saveMark(setup.clock().get());
    append("node-guard-disarmed", Logged.OF_NONE);
    context.getLog().warn("{} is disarmed: {}", setup.device(), why);
  }

  /** Forbids arming before the given boot-clock time. */
  void hold(Duration until) {
    heldUntil = until.compareTo(heldUntil) > 0 ? until : heldUntil;
  }

  void erase(String why) {
    shut();
    setup.opener().close();
    satellites.close();
    destroy();
    context.getLog().error("{} destroys its shares: {}", setup.device(), why);
  }

  /**
   * Retries the destruction of an erased device's files.
   *
   * @throws DeviceErased if they are gone and the wait for the log entry has timed out
   */
  void retryDestruction() {
    if (erasure.logWaitTimedOut()) {
      throw new DeviceErased(setup.device());
    }
    destroy();
  }

  private void destroy() {
    if (erasure.isDone()) {
      return;
    }
    saveMark(setup.clock().get());
    erasure.tryAgain(marks);
    endIfDone();
  }

  /** Handles the result of saving a mark. */
  void marked(MarkWritten message) {
    marks.tried(message);
    setGate();
    endIfDone();
  }

  private void endIfDone() {
    if (erasure.becomesDone(marks)) {
      context.pipeToSelf(
          setup.log().append(List.of(erasure.described(entry(EventWriter.ERASED)))),
          (records, failure) -> new GuardMessage.ErasureFinished());
    }
  }

  private void saveMark(Reading now) {
    boolean before = marks.isSaved();
    marks.save(heartbeat.mark(now).heldFor(heldUntil.minus(now.boot())));
    if (before != marks.isSaved()) {
      setGate();
    }
  }

  /**
   * @param of number of the arming that waits for the entry, or {@link Logged#OF_NONE}
   */
  private void append(String kind, long of) {
    context.pipeToSelf(
        setup.log().append(List.of(entry(kind))),
        (records, failure) -> new Logged(of, failure == null));
  }

  private LogEntry entry(String kind) {
    Reading now = setup.clock().get();
    return satellites.described(heartbeat.entry(kind, now), now.boot());
  }
}
